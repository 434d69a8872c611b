package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * All effects of the inputs since the previous {@code Ready}. The driver must carry them out.
 *
 * <p>Their order matters:
 * <ul>
 * <li>{@code messages} may be sent at once, even while the disk is still writing.
 * <li>{@code hardState} must be durable before any of {@code messagesAfterHardState} is sent.
 * <li>{@code append} must be handed to the log in the order of its sequence numbers, and reported by {@link Input.Persisted}
 * when it is durable. That report then produces the acknowledgements that depend on it.
 * </ul>
 *
 * @param messages may be sent now
 * @param hardState must be durable before anything in {@code messagesAfterHardState} is sent
 * @param messagesAfterHardState must be sent once {@code hardState} (of this or an earlier {@code Ready}) is durable
 * @param append the entries for the log
 * @param committed entries to apply, in order; each one is given out once per run of the server
 * @param proposals the proposals that were accepted
 * @param reads the reads that are confirmed
 * @param refusals requests that certainly had no effect
 * @param outcomes the results of membership changes and leadership transfers
 * @param roleChange the new role, term and leader, when any of them changed
 * @param configuration the new configuration, when it changed
 * @param snapshots the work for snapshots. Do the part for the log before {@code append}, and the part for the state machine
 *     before {@code committed}
 */
public record Ready(
        List<Message> messages,
        Optional<HardState> hardState,
        List<Message> messagesAfterHardState,
        Optional<Append> append,
        List<LogEntry> committed,
        List<AcceptedProposals> proposals,
        List<ConfirmedRead> reads,
        List<Refusal> refusals,
        List<Outcome> outcomes,
        Optional<RoleChange> roleChange,
        Optional<Configuration> configuration,
        Snapshots snapshots) {

    /**
     * Entries for the log. They replace all entries from the index of the first one on.
     *
     * @param sequence grows by one with each append
     * @param entries consecutive, at least one
     */
    public record Append(long sequence, List<LogEntry> entries) {
        public Append {
            Invariant.check(!entries.isEmpty(), "an append has entries");
        }
    }

    /**
     * Proposals were appended to the leader's log, one after the other. Each is committed only if its entry is.
     *
     * @param firstRequestId the request id of the first proposal; each further one has the next number
     * @param term the term of all their entries
     * @param firstIndex the index of the first entry
     * @param count how many proposals, at least one
     */
    public record AcceptedProposals(long firstRequestId, long term, long firstIndex, int count) {}

    /** A read may be served from the state machine once it has applied {@code index}. */
    public record ConfirmedRead(long requestId, long index) {}

    /**
     * A request was refused and has no effect.
     *
     * @param detail the reason as text for people; empty if {@code reason} says everything
     */
    public record Refusal(long requestId, Reason reason, String detail) {
        /** Why a request was refused. */
        public enum Reason {
            /** This server is not the leader. {@link RaftCore#leader()} may know the leader. */
            NOT_LEADER,
            /** Too many bytes or reads are waiting, or the leadership is being transferred. Try again later. */
            BUSY,
            /** The request must wait for something else, such as an earlier change. Try again later. */
            NOT_YET,
            /** The request is not possible in this group. Trying again won't help. */
            INVALID
        }

        public Refusal {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(detail, "detail");
        }
    }

    /** The result of a membership change or a leadership transfer. */
    public record Outcome(long requestId, Result result) {
        /** The possible results. */
        public enum Result {
            /** The change is committed, or another server leads. */
            DONE,
            /** The target did not become leader in time. This server continues to lead. */
            TIMED_OUT,
            /**
             * This server lost its leadership before it knew the result. The next leader may or may not complete the change.
             */
            UNKNOWN
        }
    }

    /**
     * The work for snapshots.
     *
     * @param sends the followers that need the latest snapshot; report the end of each transfer by {@link
     *     Input.SnapshotSendEnded}
     * @param ended the followers that no longer need the snapshot; report the end of these transfers too
     * @param chunks parts of the current leader's snapshot; store them and report each one
     * @param responses responses of followers to parts of a snapshot, for the sender of that snapshot
     * @param installed a received snapshot that replaces the beginning of the log and the state of the state machine
     * @param compactBelow the log may delete the entries below this index; 0 for none
     */
    public record Snapshots(
            List<Send> sends,
            List<NodeId> ended,
            List<Message.InstallSnapshot> chunks,
            List<Message.InstallSnapshotResponse> responses,
            Optional<Installed> installed,
            long compactBelow) {
        /** No work. */
        public static final Snapshots NONE =
                new Snapshots(List.of(), List.of(), List.of(), List.of(), Optional.empty(), 0);
    }

    /** A follower lacks entries that are compacted away. It needs a snapshot that covers at least {@code minIndex}. */
    public record Send(NodeId peer, long term, long minIndex) {}

    /**
     * A received snapshot is in effect.
     *
     * @param resetLog whether the log must delete all entries and continue at {@code metadata.index() + 1}
     */
    public record Installed(SnapshotMetadata metadata, boolean resetLog) {}

    /** The server's role, term and leader after any of them has changed. */
    public record RoleChange(Role role, long term, Optional<NodeId> leader) {
        public RoleChange {
            Objects.requireNonNull(role, "role");
            Objects.requireNonNull(leader, "leader");
        }
    }
}
