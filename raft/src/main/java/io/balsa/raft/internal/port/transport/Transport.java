package io.balsa.raft.internal.port.transport;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.port.Exclusion;
import java.util.Map;
import java.util.Optional;

/**
 * Carries messages between the servers of a group. Messages may be lost, repeated or reordered; Raft needs no better
 * network.
 */
public interface Transport extends AutoCloseable {
    /**
     * Starts to deliver messages. Called once, before the first {@link #send}.
     *
     * @throws java.io.UncheckedIOException if the transport can't listen on its address
     */
    void start(Receiver receiver);

    /**
     * Sends a message to {@link Message#to()}. Drops it if that server can't be reached or its queue is full. Never blocks.
     * May be called from any thread.
     */
    void send(Message message);

    /**
     * Sends a health report to the {@link Receiver#onReport receiver} of another server. It may be lost. Never blocks. Without reports, a leader
     * knows only the logs of its followers, and hands over only when it is stuck.
     *
     * @param report at most 64 KiB; must not be changed
     * @return false if it was not sent
     */
    default boolean sendReport(NodeId to, byte[] report) {
        return false;
    }

    /** Sends the messages that {@link #send} has held back in order to write several at once. Never blocks. */
    default void flush() {}

    /**
     * Tells the transport the members of the group. Called with the configuration with which a server starts, and with each
     * later one, even if a configuration was never committed and an older one is in effect again. The configuration
     * that removes a server comes only when it is known to be committed, since the group may need that server until then.
     *
     * <p>The transport reaches members at their addresses in the configuration, or at configured ones. It refuses removed
     * servers after a while. Until then they may still learn of their removal.
     *
     * <p>Never blocks. May be called from any thread. A transport with an {@link #identification} gets the first call before {@link #start}.
     */
    default void updateMembers(Configuration configuration) {}

    /** The address of a server, if the transport knows it. */
    default Optional<String> addressOf(NodeId server) {
        return Optional.empty();
    }

    /** Tells the data directories of peers apart. Empty if this transport can't, for example between nodes in one JVM. */
    default Optional<Identification> identification() {
        return Optional.empty();
    }

    /**
     * Why there is no connection to a peer. Empty while there is a connection, until the first attempt has ended, and for a
     * transport without connections.
     */
    default Optional<Obstacle> obstacle(NodeId peer) {
        return identification().flatMap(peers -> peers.obstacle(peer));
    }

    /**
     * Members that have proved to have another address than the configuration says, with that address. A leader then
     * corrects the configuration.
     */
    default Map<NodeId, String> movedMembers() {
        return Map.of();
    }

    /**
     * Tries to reach a member at another address.
     *
     * @return empty once it answers there; until then, why it does not
     */
    default Optional<String> tryAddress(NodeId member, String address) {
        return Optional.empty();
    }

    /**
     * Connected servers that came back under their names without their earlier data, with their addresses. Some may be
     * members already.
     */
    default Map<NodeId, String> onNewDisks() {
        return Map.of();
    }

    /** Ends all connections and threads. Closing twice does nothing. */
    @Override
    void close();

    /**
     * Receives messages, and passes them on to a thread of its own. Called on threads of the transport. Between nodes in one
     * JVM, the thread that sends or closes calls it, within that call. So these methods must neither block nor send.
     */
    interface Receiver {
        /**
         * A message has arrived.
         *
         * @return false if the receiver has too much to do and has dropped the message
         */
        boolean onMessage(Message message);

        /** A report of {@link Transport#sendReport} has arrived. Unlike the other methods, this one may send a report in response. */
        default void onReport(NodeId peer, byte[] report) {}

        /**
         * Messages to or from a peer wait behind slow frames, and its process has just shown that it runs and receives.
         * Reported repeatedly while bytes move. It postpones elections for up to 30 seconds after the peer's last
         * message, and extends no lease. A transport on which no message delays another need not report it.
         */
        default void onSignOfLife(NodeId peer) {}

        /** A message can't be sent because its content was damaged in this server's memory. The server must halt. */
        default void onDamage(InvariantViolation damage) {}

        /**
         * A connection has broken, or messages were dropped. Reported once until messages get through again. Followers
         * replace a dead leader sooner if its broken connection is reported at once.
         */
        void onUnreachable(NodeId peer);

        /**
         * A peer refuses the connections of this server, and will do so until one of the two is changed. Reported at every
         * attempt.
         *
         * @param text the peer's explanation
         */
        default void onRefused(NodeId peer, Exclusion.Reason reason, String text) {}

        /** Like {@link #onRefused(NodeId, Exclusion.Reason, String)}, with all that is known about the refusal. */
        default void onRefused(NodeId peer, Refusal refusal) {
            onRefused(
                    peer,
                    refusal.kind().isOfDirectory() ? Exclusion.Reason.REFUSED : Exclusion.Reason.REMOVED,
                    refusal.text());
        }

        /** A peer accepts the connections of this server, perhaps after it refused them before. */
        default void onWelcome(NodeId peer) {}
    }
}
