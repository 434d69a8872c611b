package io.balsa.raft.internal.network.connection;

/** Connections without TLS, for the tests of other packages. */
public final class PlainConnections {
    /** Treats every address, also the loopback address, as that of another machine. */
    public static final Tls TO_OTHER_MACHINES = Tls.inPlainText(address -> false);

    private PlainConnections() {}
}
