package io.balsa.raft.internal.port;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A request of a client to one server. */
public sealed interface ClientRequest {
    /** Whether the request may have changed something if its answer is lost. */
    default boolean isChange() {
        return true;
    }

    /**
     * Replicate and apply a command.
     *
     * @param isUpkeep whether it only keeps a session or a lock alive, or releases something. Such a command is small. Where
     *     ordinary commands are refused because there are too many, it is still accepted, up to a limit of its own
     * @param trace the span in which it was sent
     * @param timeoutMillis for how much longer its client waits, up to a day; 0 if that is unknown
     * @param isTimeoutLocal whether the command has crossed no link, which might have stopped its client's clock
     */
    record Propose(byte[] command, boolean isUpkeep, RequestTrace trace, long timeoutMillis, boolean isTimeoutLocal)
            implements ClientRequest {
        private static final long MAX_TIMEOUT_MILLIS = TimeUnit.DAYS.toMillis(1);

        public Propose {
            Objects.requireNonNull(command, "command");
            Objects.requireNonNull(trace, "trace");
            timeoutMillis = Math.max(0, Math.min(timeoutMillis, MAX_TIMEOUT_MILLIS));
        }

        /** A command that names no timeout. */
        public Propose(byte[] command, boolean isUpkeep, RequestTrace trace) {
            this(command, isUpkeep, trace, 0, false);
        }

        /** A command that is not traced. */
        public Propose(byte[] command, boolean isUpkeep) {
            this(command, isUpkeep, RequestTrace.NONE);
        }

        /** An ordinary command. */
        public Propose(byte[] command) {
            this(command, false);
        }

        /** Another command with the same timeout. */
        public Propose with(byte[] newCommand, boolean newIsUpkeep, RequestTrace newTrace) {
            return new Propose(newCommand, newIsUpkeep, newTrace, timeoutMillis, isTimeoutLocal);
        }
    }

    /**
     * Read from the state machine.
     *
     * @param consistency how recent the answer must be
     * @param minIndex for {@link ReadConsistency#SESSION}: the server must have applied at least this index
     * @param query the query for the state machine
     * @param timeoutMillis the longest time for which the server keeps the read, even if the state machine parks it;
     *     positive
     * @param trace the span in which it was sent
     * @param watcher gets the present answer and later ones, if the state machine can keep the query. The time begins anew with each of them.
     *     The response comes last. If it is an answer too, it is newer than the others, and the server has forgotten the query
     * @param isBarrier whether it only waits until the server has caught up. Its result is discarded, so a server
     *     whose state has diverged serves it too. This never leaves the process
     */
    record Read(
            ReadConsistency consistency,
            long minIndex,
            byte[] query,
            long timeoutMillis,
            RequestTrace trace,
            Watcher watcher,
            boolean isBarrier)
            implements ClientRequest {
        public Read {
            Objects.requireNonNull(consistency, "consistency");
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(trace, "trace");
            Objects.requireNonNull(watcher, "watcher");
            if (timeoutMillis <= 0) {
                throw new IllegalArgumentException("timeoutMillis must be positive, not " + timeoutMillis);
            }
        }

        /** A read that is no barrier. */
        public Read(
                ReadConsistency consistency,
                long minIndex,
                byte[] query,
                long timeoutMillis,
                RequestTrace trace,
                Watcher watcher) {
            this(consistency, minIndex, query, timeoutMillis, trace, watcher, false);
        }

        /** A read with one answer. */
        public Read(ReadConsistency consistency, long minIndex, byte[] query, long timeoutMillis, RequestTrace trace) {
            this(consistency, minIndex, query, timeoutMillis, trace, Watcher.NONE);
        }

        /** A read with one answer that is not traced. */
        public Read(ReadConsistency consistency, long minIndex, byte[] query, long timeoutMillis) {
            this(consistency, minIndex, query, timeoutMillis, RequestTrace.NONE);
        }

        /** The same read for another watcher. */
        public Read watchedBy(Watcher other) {
            return new Read(consistency, minIndex, query, timeoutMillis, trace, other, isBarrier);
        }

        /** Whether it may have more than one answer. */
        public boolean isWatched() {
            return watcher != Watcher.NONE;
        }

        @Override
        public boolean isChange() {
            return false;
        }
    }

    /**
     * Ask another part of the server than Raft, such as the maps that need no quorum. The answer is a {@link ClientResponse.Answer}. A
     * server without this part answers {@link ClientResponse.Invalid}.
     *
     * @param part the name of the part
     * @param content in the form that the part defines
     * @param isChange whether the part changes something. Then it must not get the request twice
     * @param timeoutMillis the longest time for which the server keeps the request; positive
     */
    record ForPart(String part, byte[] content, boolean isChange, long timeoutMillis) implements ClientRequest {
        public ForPart {
            Objects.requireNonNull(part, "part");
            Objects.requireNonNull(content, "content");
            if (timeoutMillis <= 0) {
                throw new IllegalArgumentException("timeoutMillis must be positive, not " + timeoutMillis);
            }
        }
    }

    /** Change the members of the group. Only one change may be under way. */
    record ChangeMembership(MembershipChange change) implements ClientRequest {
        public ChangeMembership {
            Objects.requireNonNull(change, "change");
        }
    }

    /**
     * Transfer the leadership to another server.
     *
     * @param target the voter that shall lead; empty for the most up-to-date one
     */
    record TransferLeadership(Optional<NodeId> target) implements ClientRequest {
        public TransferLeadership {
            Objects.requireNonNull(target, "target");
        }
    }

    /**
     * Ask a follower to forward a request to its leader, and to return the leader's response. A server that leads, knows no leader or
     * {@linkplain LeaderHint#canForward can't forward} responds as it does to the request itself.
     *
     * @param request a command, an administrator's request, or {@link Status}. Followers serve all other requests themselves
     */
    record Forward(ClientRequest request) implements ClientRequest {
        public Forward {
            if (!allows(request)) {
                throw new IllegalArgumentException(
                        "a request of the kind " + request.getClass().getSimpleName() + " is not forwarded");
            }
        }

        /** Whether such a request can be forwarded. */
        public static boolean allows(ClientRequest request) {
            return request instanceof Propose
                    || request instanceof ChangeMembership
                    || request instanceof TransferLeadership
                    || request instanceof Status;
        }

        @Override
        public boolean isChange() {
            return request.isChange();
        }
    }

    /** Ask for the server's {@link NodeStatus}. */
    record Status() implements ClientRequest {
        @Override
        public boolean isChange() {
            return false;
        }
    }

    /**
     * Read a part of a snapshot, to save it as a backup. The response is a {@link ClientResponse.SnapshotPart}. A server that does not know
     * this request answers with its status.
     *
     * @param index the index in the response to the first part; 0 for the first part. The snapshot then has all commands that were
     *     acknowledged before the request
     * @param offset of the part in the snapshot
     */
    record SnapshotPart(long index, long offset) implements ClientRequest {
        /** The first part of a new snapshot. */
        public static final SnapshotPart FIRST = new SnapshotPart(0, 0);

        public SnapshotPart {
            if (index < 0 || offset < 0 || (index == 0 && offset > 0)) {
                throw new IllegalArgumentException("no part of a snapshot: index " + index + ", offset " + offset);
            }
        }

        @Override
        public boolean isChange() {
            return false;
        }
    }
}
