package io.balsa.raft.internal.core;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** An event that {@link RaftCore#step} processes. */
public sealed interface Input {
    /**
     * Time has passed.
     *
     * @param millis whole milliseconds of the driver's monotonic clock since the last tick, at least 1
     * @param pausedMillis how many of them the driver was prevented from running; this server could not receive messages
     *     then, so the silence of other servers proves nothing
     */
    record Tick(long millis, long pausedMillis) implements Input {
        public Tick {
            Invariant.check(millis > 0, "time goes on by at least one millisecond");
            Invariant.check(pausedMillis >= 0 && pausedMillis <= millis, "a pause is a part of the time that went on");
        }

        /** Time has passed, and the driver was not prevented from running. */
        public Tick(long millis) {
            this(millis, 0);
        }
    }

    /**
     * The machine was suspended for a time that no tick counts. This server keeps its own promises for longer then, which is
     * safe. The promises of other servers may have ended. This must be the first input after the suspension.
     */
    record Suspended() implements Input {}

    /** A message arrived from another server. */
    record Receive(Message message) implements Input {
        public Receive {
            Objects.requireNonNull(message, "message");
        }
    }

    /**
     * Asks the leader to append entries.
     *
     * @param firstRequestId chosen by the driver for the first entry; each further entry has the next number. Returned in
     *     {@link Ready#proposals()} or {@link Ready#refusals()}
     * @param type any but {@link EntryType#CONFIGURATION}
     * @param payloads one for each entry
     * @param isUpkeep whether all entries only keep clients' sessions alive or release resources; these may exceed {@link
     *     CoreOptions#maxUncommittedBytes} by one eighth
     */
    record Propose(long firstRequestId, EntryType type, List<byte[]> payloads, boolean isUpkeep) implements Input {
        public Propose {
            Objects.requireNonNull(type, "type");
            Objects.requireNonNull(payloads, "payloads");
        }

        /** Asks for ordinary entries. */
        public Propose(long firstRequestId, EntryType type, List<byte[]> payloads) {
            this(firstRequestId, type, payloads, false);
        }

        /** Asks for a single entry. */
        public Propose(long requestId, EntryType type, byte[] payload) {
            this(requestId, type, List.of(payload));
        }
    }

    /**
     * Asks for an index at which a linearizable read may be served (thesis, section 6.4). Several reads that arrived
     * together may share one request. A follower asks its leader.
     *
     * @param requestId chosen by the driver; returned in {@link Ready#reads()} or {@link Ready#refusals()}
     */
    record ReadIndex(long requestId) implements Input {}

    /**
     * Like {@link ReadIndex}, but while this leader holds its lease, no other server needs to confirm the read (thesis,
     * section 6.4.1). The driver must have ticked after the request arrived. A follower, or a leader without a lease,
     * processes it as a {@link ReadIndex}.
     */
    record LeaseRead(long requestId) implements Input {}

    /**
     * Asks the leader to change the members of the group. Only one change may be under way.
     *
     * @param requestId returned in {@link Ready#outcomes()} or {@link Ready#refusals()}
     */
    record ChangeMembership(long requestId, MembershipChange change) implements Input {
        public ChangeMembership {
            Objects.requireNonNull(change, "change");
        }
    }

    /**
     * Members have other addresses than the configuration says. A leader corrects the configuration if no other change is
     * under way. The driver must repeat this input until the configuration is correct.
     *
     * @param addresses the present addresses
     */
    record MembersMoved(Map<NodeId, String> addresses) implements Input {
        public MembersMoved {
            addresses = Map.copyOf(addresses);
        }
    }

    /**
     * Asks the leader to transfer its leadership (thesis, section 3.10). The transfer is abandoned after an election
     * timeout.
     *
     * @param requestId returned in {@link Ready#outcomes()} or {@link Ready#refusals()}
     * @param target the voter that shall lead; empty for the most up-to-date one
     */
    record TransferLeadership(long requestId, Optional<NodeId> target) implements Input {
        public TransferLeadership {
            Objects.requireNonNull(target, "target");
        }
    }

    /**
     * A snapshot of this server's state machine is durable.
     *
     * @param compactBelow slow followers do not need the entries below this index either; at most {@code metadata.index() +
     *     1}
     * @param isEarly whether the log may grow further. Then a leader also keeps the entries that an answering follower lacks,
     *     as far as they are in memory
     */
    record SnapshotTaken(SnapshotMetadata metadata, long compactBelow, boolean isEarly) implements Input {
        public SnapshotTaken {
            Objects.requireNonNull(metadata, "metadata");
        }
    }

    /** A part of a leader's snapshot was stored, or was not needed. The leader must continue at {@code nextOffset}. */
    record SnapshotChunkStored(NodeId leader, long term, long snapshotIndex, long nextOffset) implements Input {
        public SnapshotChunkStored {
            Objects.requireNonNull(leader, "leader");
        }
    }

    /** The last part of a leader's snapshot has arrived. The whole snapshot is verified and durable. */
    record SnapshotReceived(SnapshotMetadata metadata) implements Input {
        public SnapshotReceived {
            Objects.requireNonNull(metadata, "metadata");
        }
    }

    /** Sending a snapshot that {@link Ready.Snapshots#sends()} asked for has ended, successfully or not. */
    record SnapshotSendEnded(NodeId peer) implements Input {
        public SnapshotSendEnded {
            Objects.requireNonNull(peer, "peer");
        }
    }

    /**
     * All appends up to this one are durable.
     *
     * @param appendSequence the {@link Ready.Append#sequence()} of the last durable append
     */
    record Persisted(long appendSequence) implements Input {}

    /**
     * The state machine has applied all entries up to this one. The core limits the bytes of committed entries that are
     * given out and not yet applied.
     */
    record Applied(long index) implements Input {}

    /**
     * Says whether this server is barred from its group. The reason is a data directory that is not the one with which this
     * server made its earlier promises. A barred server does not vote, campaign, lead or acknowledge, and ignores all
     * messages. A server that starts is not barred.
     */
    record Bar(boolean barred) implements Input {}

    /**
     * The connection to a server has closed, or the transport could not deliver messages to it. They are probably lost. If
     * the server is the leader, a follower campaigns soon after its promise has ended, unless it hears the leader again.
     */
    record Unreachable(NodeId peer) implements Input {
        public Unreachable {
            Objects.requireNonNull(peer, "peer");
        }
    }
}
