package io.balsa.raft.port;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Where a node is in its life cycle, and when it has last seen each member. Immutable.
 *
 * @param members the voters and learners, ordered by ID; this node too, if it is one
 */
public record NodeState(Status status, Map<NodeId, Member> members) {
    public NodeState {
        Objects.requireNonNull(status, "status");
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /** Another member is either {@link #RUNNING} or {@link #UNKNOWN}. */
    public enum Status {
        /** It has not known a leader yet. */
        STARTING,
        /** It has joined its group. {@link Health} says how well it works. */
        RUNNING,
        /** It is being closed. */
        STOPPING,
        /** It was closed. */
        STOPPED,
        /** It has halted, even if it was closed afterwards. */
        FAILED,
        /** It is down or cut off, or there is no leader that could say. */
        UNKNOWN
    }

    /**
     * One member.
     *
     * @param lastSeen how long ago it was last in contact with this node's leader, to about a second: zero while it is, and empty if it has not been since
     *     this node started
     */
    public record Member(Status status, Optional<Duration> lastSeen) {
        public Member {
            Objects.requireNonNull(status, "status");
            Objects.requireNonNull(lastSeen, "lastSeen");
        }
    }
}
