package io.balsa.raft.internal.network.client;

import io.balsa.raft.port.ClientResponse;

/**
 * One connection of a {@link ServerLink}: a TCP connection, or a simulated one. It delivers frames in order in both directions, and is not
 * reopened. All methods and events run on the loop of the link, and no event runs within a method.
 */
public interface LinkConnection {
    /** Writes a request. It may wait for {@link #flush}, which the link calls before it uses another connection. */
    void send(PendingRequest request);

    /**
     * Writes a ping, like {@link #send}. Servers of every version respond to each ping as soon as they read it.
     *
     * @param endedWatch the id of a watch that the server shall forget; 0 for none
     */
    void ping(long endedWatch);

    void flush();

    void close();

    /** Whether two open connections of a link end at one server. Behind a load balancer they may not. */
    boolean hasServerOf(LinkConnection other);

    /** Opens connections to one server. */
    @FunctionalInterface
    interface Factory {
        /**
         * Begins to connect.
         *
         * @param isSpare whether the link has another connection, so that a failure of this one is no news
         */
        LinkConnection dial(Events events, boolean isSpare);

        /** Notes a response, and returns whether another connection may reach a more useful server. */
        default boolean wantsReconnectAfter(ClientResponse response) {
            return false;
        }
    }

    /** What happens to a connection. */
    interface Events {
        /** The server has accepted the handshake. */
        void opened();

        /** Bytes have arrived, perhaps only a part of a frame. */
        void received(int bytes);

        /** The response to the oldest ping has arrived. */
        void pong();

        void responded(long id, ClientResponse response);

        /**
         * The connection has broken, or could not be opened.
         *
         * @param retryMillis for how long no other one should be tried
         * @param isDenied whether the server does not know the user
         */
        void failed(String reason, long retryMillis, boolean isDenied);
    }
}
