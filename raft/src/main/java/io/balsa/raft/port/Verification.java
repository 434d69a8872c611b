package io.balsa.raft.port;

import io.balsa.raft.core.NodeId;
import java.util.List;

/**
 * The result of comparing the replicas of a group.
 *
 * @param index the log index at which the members computed their digests; 0 if none did
 * @param members all members, learners included
 */
public record Verification(long index, List<Member> members) {
    public Verification {
        members = List.copyOf(members);
    }

    /** What is known about one replica. */
    public enum Status {
        /** It has the state that a majority of the voters share. */
        AGREES,
        /** A majority of the voters share another state. */
        DIFFERS,
        /** The replicas differ, and no state has a majority of the voters. */
        NO_MAJORITY,
        /** It has no digest that can be compared, for example because it runs another version. */
        NOT_COMPARED,
        /** The leader has no connection to it, or it has stopped responding. */
        UNREACHABLE
    }

    /**
     * One replica.
     *
     * @param digest in hexadecimal; empty if it has none
     * @param detail the reason for the status; empty if it agrees
     */
    public record Member(NodeId id, Status status, String digest, String detail) {}

    /** Whether every member was compared, and all have the same state. */
    public boolean isConsistent() {
        return members.stream().allMatch(member -> member.status() == Status.AGREES);
    }

    /** The members that differ from the majority; if no state has one, all that were compared. Empty if no difference was found. */
    public List<NodeId> differing() {
        return members.stream()
                .filter(member -> member.status() == Status.DIFFERS || member.status() == Status.NO_MAJORITY)
                .map(Member::id)
                .toList();
    }
}
