package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.port.LinkObserver;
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

    /** Writes a ping that lets the server close the connection for lack of capacity, until the next request. */
    default void pingAsStandby() {
        ping(0);
    }

    void flush();

    void close();

    /** Whether two open connections of a link end at one server. Behind a load balancer they may not. */
    boolean hasServerOf(LinkConnection other);

    /** Why it could not be opened. Valid from {@link Events#failed} on. */
    default LinkObserver.Failure failure() {
        return LinkObserver.Failure.UNREACHABLE;
    }

    /** Whether the server has rejected it for its limit of connections. Valid from {@link Events#failed} on. */
    default boolean isServerFull() {
        return false;
    }

    /**
     * Whether an {@linkplain Events#overdue overdue} handshake may never end, and the client can't afford to find out.
     * The link then tries another connection beside it.
     */
    default boolean needsAlternative() {
        return true;
    }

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

        /** The number of IP addresses that attempts use in turn. */
        default int hosts() {
            return 1;
        }
    }

    /** What happens to a connection. */
    interface Events {
        /** The server has accepted the handshake. */
        void opened();

        /** The handshake takes longer than requests should wait. It goes on unless the link closes the connection. */
        void overdue(String reason);

        /** Whether the link keeps its connection only for a failover. */
        boolean isStandby();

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
