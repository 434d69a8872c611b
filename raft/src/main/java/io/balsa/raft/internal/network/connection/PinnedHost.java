package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.peers.HostAndPort;
import io.netty.util.NetUtil;
import java.net.InetAddress;

/** A host of the form {@code name@ip}: one of a name's several addresses. Connections go to the address, and TLS verifies the name. */
public final class PinnedHost {
    private static final char SEPARATOR = '@';

    private PinnedHost() {}

    /** The server at one of the addresses of a name. */
    public static HostAndPort of(HostAndPort named, InetAddress address) {
        return new HostAndPort(named.host() + SEPARATOR + NetUtil.toAddressString(address), named.port());
    }

    /** What the certificate of a host must name, whether the host is pinned or not. */
    static String nameOf(String host) {
        int end = host.indexOf(SEPARATOR);
        return end < 0 ? host : host.substring(0, end);
    }

    /** The IP address of a host that is pinned or a literal; null if it needs a lookup. */
    public static byte[] literalOf(String host) {
        return NetUtil.createByteArrayFromIpAddressString(host.substring(host.indexOf(SEPARATOR) + 1));
    }
}
