package io.balsa.raft;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.network.peer.NettyGroupTransports;
import io.balsa.raft.node.RaftNode;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.sessions.GroupSessions;
import io.balsa.raft.sessions.SessionCommand;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides whether a group has sessions: once all members have announced that they know them, and from their first use on. So a rolling upgrade never
 * shows their commands to a member of an earlier version. Thread-safe.
 */
final class SessionSupport {
    /** A member that has just started may learn of a leader a moment before it hears from the other members. */
    private static final long GREETING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Log logger = Log.ofReplica(SessionSupport.class);
    private final GroupSessions sessions;
    private final RaftNode node;
    private final NettyGroupTransports transports;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    // Guarded by this.
    private boolean hasWaited;
    private long waitingSinceNanos;

    SessionSupport(GroupSessions sessions, RaftNode node, NettyGroupTransports transports) {
        this.sessions = sessions;
        this.node = node;
        this.transports = transports;
    }

    /** The response to {@link SessionCommand#support}, after a linearizable read at this index. */
    ClientResponse response(long appliedIndex) {
        List<NodeId> unable = node.members().members().stream()
                .filter(member -> transports.commandFormatOf(member) < SessionCommand.FORMAT)
                .toList();
        if (sessions.isUsed() || unable.isEmpty()) {
            return new ClientResponse.Answer(appliedIndex, SessionCommand.support());
        }
        boolean isCertain = unable.stream()
                .anyMatch(member -> transports.announcedFormatOf(member).isPresent());
        if (!isCertain && !hasWaitedEnough()) {
            return new ClientResponse.Unavailable("it has not heard from " + unable + " yet");
        }
        if (!hasWarned.getAndSet(true)) {
            logger.warn(
                    "node {}: commands are not retried, and may be reordered in a failover, because the members {} run an earlier version of"
                            + " Balsa or have never been reached. Start them with this version, or remove them",
                    node.id(),
                    unable);
        }
        return new ClientResponse.Answer(appliedIndex, new byte[0]);
    }

    private synchronized boolean hasWaitedEnough() {
        if (!hasWaited) {
            hasWaited = true;
            waitingSinceNanos = System.nanoTime();
        }
        return System.nanoTime() - waitingSinceNanos >= GREETING_NANOS;
    }
}
