package io.balsa.raft.port;

import java.util.Objects;
import java.util.Optional;

/**
 * The response to a request of a client. Its type says whether the request was applied, was certainly not applied, or
 * has an unknown outcome.
 */
public sealed interface ClientResponse {
    /**
     * Why a request was rejected. Decide by this, since the text of a reason is for people and may change. Later
     * versions may add constants.
     */
    enum Code {
        /** A reason that no client needs to tell from others. */
        OTHER,
        /** The leader is transferring its leadership. */
        HANDING_OVER,
        /** The command has waited too long for the leader's state. */
        OVERLOADED,
        /** The command has waited too long for the servers' links and disks. */
        CONGESTED,
        /** A retry of the command has taken this attempt's place in the leader's queue. */
        REPLACED,
        /** The client exceeds its rate limit. */
        RATE_LIMIT,
        /** The server is at its limit of client connections. */
        CONNECTION_LIMIT,
        /** The change would let a worker vote. */
        WORKER_PROMOTION,
        /** The server does not know the query, so it can't tell which permission that needs. */
        UNKNOWN_QUERY
    }

    /**
     * The command was applied.
     *
     * @param index the index of its log entry
     * @param result the result that the state machine returned
     */
    record Applied(long index, byte[] result) implements ClientResponse {
        public Applied {
            Objects.requireNonNull(result, "result");
        }
    }

    /**
     * The read was served.
     *
     * @param appliedIndex the last index that the server had applied at that time
     * @param hasMore whether further answers can follow, for the {@code Watcher} of the read
     */
    record Answer(long appliedIndex, byte[] answer, boolean hasMore) implements ClientResponse {
        public Answer {
            Objects.requireNonNull(answer, "answer");
        }

        /** The only answer, or the last one. */
        public Answer(long appliedIndex, byte[] answer) {
            this(appliedIndex, answer, false);
        }
    }

    /**
     * The response to {@code ClientRequest.Status}.
     *
     * @param encrypts whether the server encrypts its data at rest; empty if it does not say
     */
    record Status(NodeStatus status, Optional<Boolean> encrypts) implements ClientResponse {
        public Status(NodeStatus status) {
            this(status, Optional.empty());
        }
    }

    /**
     * The response to a {@code ClientRequest.SnapshotPart}.
     *
     * @param index the last index whose effect is in the snapshot
     * @param sizeBytes the size of the whole snapshot
     * @param data the bytes at the offset of the request; at least one, unless the offset is the size
     */
    record SnapshotPart(long index, long sizeBytes, byte[] data) implements ClientResponse {
        public SnapshotPart {
            Objects.requireNonNull(data, "data");
        }
    }

    /**
     * The leader's response to a {@code ClientRequest.ChangeMembership} or a {@code ClientRequest.TransferLeadership}.
     */
    sealed interface Administered extends ClientResponse {}

    /** The membership change is committed, or another server leads. */
    record Done() implements Administered {}

    /**
     * The change or transfer was refused and has no effect.
     *
     * @param tryAgain whether the same request may succeed later
     */
    record Refused(boolean tryAgain, String reason, Code code) implements Administered {
        public Refused {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(code, "code");
        }

        /** With {@link Code#OTHER}. */
        public Refused(boolean tryAgain, String reason) {
            this(tryAgain, reason, Code.OTHER);
        }
    }

    /** The target did not become leader in time. The leader continues to lead. */
    record TransferTimedOut() implements Administered {}

    /** A command or a linearizable read reached a server that is not the leader. It was certainly not applied. */
    record NotLeader(Optional<LeaderHint> leader) implements ClientResponse {}

    /**
     * The server has too many requests. This one was certainly not applied; try again a little later.
     *
     * @param reason which limit was met; empty if that is not known
     * @param ratePerSecond with {@link Code#RATE_LIMIT}, how many requests the client may send at most; otherwise 0
     */
    record Busy(String reason, Code code, int ratePerSecond) implements ClientResponse {
        public Busy {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(code, "code");
        }

        /** Without a rate. */
        public Busy(String reason, Code code) {
            this(reason, code, 0);
        }

        /** With {@link Code#OTHER}. */
        public Busy(String reason) {
            this(reason, Code.OTHER);
        }

        /** Without a reason. */
        public Busy() {
            this("");
        }
    }

    /** The server can't accept requests now, or could not be reached. The request was certainly not applied. */
    record Unavailable(String reason, Code code) implements ClientResponse {
        public Unavailable {
            Objects.requireNonNull(code, "code");
        }

        /** With {@link Code#OTHER}. */
        public Unavailable(String reason) {
            this(reason, Code.OTHER);
        }
    }

    /** The request itself is wrong, for example too large. It was certainly not applied, and trying again will not help. */
    record Invalid(String reason) implements ClientResponse {}

    /**
     * The replicated state has no room for the data that the command would add. The command was certainly not applied.
     * Trying again will not help until something has been deleted.
     */
    record NoRoom(String reason) implements ClientResponse {
        public NoRoom {
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** The user of the client has no right to do this. The request was certainly not applied. */
    record Denied(String reason, Code code) implements ClientResponse {
        public Denied {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(code, "code");
        }

        /** With {@link Code#OTHER}. */
        public Denied(String reason) {
            this(reason, Code.OTHER);
        }
    }

    /** A read was not served within its timeout. It had no effect. */
    record ReadTimedOut() implements ClientResponse {}

    /** The server can't tell whether a command or a membership change was applied. It may also be applied later. */
    record Unknown(String reason) implements ClientResponse {}
}
