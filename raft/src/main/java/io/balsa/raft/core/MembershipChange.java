package io.balsa.raft.core;

import io.balsa.raft.internal.core.ConfigurationCodec;
import java.util.Objects;

/**
 * A change of a group's {@link Configuration} (section 6 of the paper; thesis, chapter 4). Only one change may be under way.
 */
public sealed interface MembershipChange {
    /**
     * Adds a learner: a server that receives the log and does not vote yet.
     *
     * @param address where the other members reach it, as printable ASCII without spaces, at most 255 characters; empty if
     *     its address is configured elsewhere. The network transport takes only the form {@code host:port}
     */
    record AddLearner(NodeId id, String address) implements MembershipChange {
        public AddLearner {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(address, "address");
            if (!address.isEmpty() && !ConfigurationCodec.isAddress(address)) {
                throw new IllegalArgumentException("'" + address + "' is not a valid address of a member");
            }
        }
    }

    /** Makes a learner a voter. The learner must have caught up. */
    record Promote(NodeId id) implements MembershipChange {
        public Promote {
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Makes a voter a learner. It may be the leader. If the leader changes between the two log entries of this change, the next one removes the
     * voter instead.
     */
    record Demote(NodeId id) implements MembershipChange {
        public Demote {
            Objects.requireNonNull(id, "id");
        }
    }

    /** Removes a voter or a learner for ever. It may be the leader. */
    record Remove(NodeId id) implements MembershipChange {
        public Remove {
            Objects.requireNonNull(id, "id");
        }
    }

    /**
     * Gives a member another address. The driver must know that the member answers there.
     *
     * @param address as in {@link AddLearner}, but not empty
     */
    record Move(NodeId id, String address) implements MembershipChange {
        public Move {
            Objects.requireNonNull(id, "id");
            if (!ConfigurationCodec.isAddress(address)) {
                throw new IllegalArgumentException("'" + address + "' is not a valid address of a member");
            }
        }
    }

    /** Replaces a voter by a learner in one step. The learner must have caught up. */
    record Replace(NodeId voter, NodeId learner) implements MembershipChange {
        public Replace {
            Objects.requireNonNull(voter, "voter");
            Objects.requireNonNull(learner, "learner");
        }
    }
}
