package io.balsa.backends.internal.redis;

import io.balsa.raft.internal.base.logging.Redacted;
import io.lettuce.core.RedisURI;
import java.util.regex.Pattern;

/** Reads the address of a Redis server, which may have a password. */
public final class RedisAddresses {
    /** Lettuce leaves the port in a host whose name has an underscore. */
    private static final Pattern HOST = Pattern.compile("\\[.*]|[^@:]+(:\\d+)?");

    private RedisAddresses() {}

    /**
     * Parses an address as Lettuce does.
     *
     * @throws IllegalArgumentException if it is malformed. It has no cause, since Lettuce's would quote the password
     */
    public static RedisURI parse(String address) {
        RedisURI uri;
        try {
            uri = RedisURI.create(address);
        } catch (IllegalArgumentException | IllegalStateException malformed) {
            throw invalid(address);
        }
        // With an unescaped # or ? in the password, Lettuce takes a part of it for the host, which messages name.
        if (address.contains("@")
                && uri.getHost() != null
                && !HOST.matcher(uri.getHost()).matches()) {
            throw invalid(address);
        }
        return uri;
    }

    private static IllegalArgumentException invalid(String address) {
        return new IllegalArgumentException("'" + Redacted.address(address)
                + "' is not the address of a Redis server; write redis://host:6379 or"
                + " redis://user:password@host:6379/0, and percent-encode the password, such as %5E for ^");
    }
}
