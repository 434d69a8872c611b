package io.balsa.server;

import java.security.Security;

/**
 * Shortens the DNS cache of a server's JVM. By default, a peer that returns under a new IP address, as each replaced
 * pod does, would be unreachable for 30 s.
 */
final class DnsCaching {
    private static final String TTL_SECONDS = "1";

    /** The value in the JDK's own {@code java.security}, which is therefore no operator's choice. */
    private static final String JDK_NEGATIVE_TTL_SECONDS = "10";

    private DnsCaching() {}

    /** Keeps the times that the operator has set. The JDK reads these properties once, at its first lookup. */
    static void shorten() {
        // The security property networkaddress.cache.ttl takes precedence, if it is set.
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", TTL_SECONDS);
        String negative = Security.getProperty("networkaddress.cache.negative.ttl");
        if (JDK_NEGATIVE_TTL_SECONDS.equals(negative)) {
            Security.setProperty(
                    "networkaddress.cache.negative.ttl",
                    System.getProperty("sun.net.inetaddr.negative.ttl", TTL_SECONDS));
        }
    }
}
