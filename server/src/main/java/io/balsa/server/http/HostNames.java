package io.balsa.server.http;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The hosts under which a request is meant for this port. Another site can point its own name at the port, so that a browser lets its pages
 * use it (DNS rebinding). It can't do that with an IP address, or with a name of the operator's. Thread-safe.
 */
final class HostNames {
    private static final Pattern ROOT_AND_PORT = Pattern.compile("\\.?(:\\d+)?$");

    private final Set<String> names = ConcurrentHashMap.newKeySet();

    HostNames() {
        names.add("localhost");
        try {
            // Debian resolves it to 127.0.1.1. InetAddress would need a lookup to tell it.
            add(Set.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()));
        } catch (IOException notLinux) {
            // The configuration can name it.
        }
    }

    void add(Collection<String> hosts) {
        hosts.forEach(host -> names.add(nameOf(host)));
    }

    /** @param host as in the header {@code Host}, with or without a port */
    boolean accepts(String host) {
        String name = nameOf(host);
        return names.contains(name)
                || NetUtil.isValidIpV4Address(name)
                || (name.startsWith("[") && NetUtil.isValidIpV6Address(name));
    }

    private static String nameOf(String host) {
        return ROOT_AND_PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
    }
}
