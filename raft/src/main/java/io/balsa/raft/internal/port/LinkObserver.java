package io.balsa.raft.internal.port;

/** Learns whether a client has a connection to one server. Called on a network thread, so no method may block. */
public interface LinkObserver {
    /** Ignores everything. */
    LinkObserver NONE = new LinkObserver() {
        @Override
        public void opened() {}

        @Override
        public void closed() {}

        @Override
        public void failed(Failure failure, int hosts) {}
    };

    /** Why an attempt has not led to a connection. */
    enum Failure {
        /** No server has responded, or it can't take the client at the moment. */
        UNREACHABLE,
        /** The server rejects the client's credentials, is at its limit, or belongs to another cluster. */
        REJECTED,
        /** The server keeps no standby connection, since it is too old or too full. It may accept an ordinary one. */
        NO_STANDBY
    }

    /** The client has logged in. */
    void opened();

    /** The connection has closed. */
    void closed();

    /**
     * An attempt to connect has failed.
     *
     * @param hosts the number of IP addresses of the server's name, which attempts use in turn
     */
    void failed(Failure failure, int hosts);
}
