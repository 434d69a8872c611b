package io.balsa.fuzz;

import com.sun.management.ThreadMXBean;
import io.balsa.cap.internal.service.CapMessageDecoder;
import io.balsa.raft.internal.core.ConfigurationDecoder;
import io.balsa.raft.internal.network.peer.HandshakeDecoder;
import io.balsa.raft.internal.network.wire.ClientFrameDecoder;
import io.balsa.raft.internal.network.wire.FramesDecoder;
import io.balsa.raft.internal.network.wire.PeerMessageDecoder;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.state.sessions.GroupSessionsDecoder;
import io.balsa.raft.internal.storage.log.DurableMarkDecoder;
import io.balsa.raft.internal.storage.log.GroupRecordDecoder;
import io.balsa.raft.internal.storage.log.LogRecordDecoder;
import io.balsa.raft.internal.storage.log.LogSegmentDecoder;
import io.balsa.raft.internal.storage.metadata.HardStateDecoder;
import io.balsa.raft.internal.storage.snapshot.SnapshotFileDecoder;
import io.balsa.simulation.internal.history.HistoryDecoder;
import io.balsa.statemachine.CommandDecoder;
import io.balsa.statemachine.DemandDecoder;
import io.balsa.statemachine.EnvelopeDecoder;
import io.balsa.statemachine.QueryDecoder;
import io.balsa.statemachine.SnapshotDecoder;
import io.balsa.statemachine.session.AnswerDecoder;
import io.balsa.typed.internal.state.TypedCallDecoder;
import java.lang.management.ManagementFactory;
import java.util.Map;

/** The decoders that are fuzzed. */
public enum Target {
    FRAMES,
    HANDSHAKE,
    PEER_MESSAGE,
    CONFIGURATION,
    CLIENT_FRAME,
    LOG_RECORD,
    LOG_SEGMENT,
    GROUP_RECORD,
    HARD_STATE,
    DURABLE_MARK,
    SNAPSHOT_FILE,
    GROUP_SESSIONS,
    COMMAND,
    DEMAND,
    ENVELOPE,
    QUERY,
    ANSWER,
    SNAPSHOT,
    HISTORY,
    CAP_MESSAGE,
    TYPED_CALL;

    /** The bytes that decoding may allocate for each byte of the input. Objects are larger than their encoded form. */
    private static final long BYTES_PER_INPUT_BYTE = 1000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final Map<Target, Decoder> DECODERS = Map.ofEntries(
            Map.entry(FRAMES, new FramesDecoder()),
            Map.entry(HANDSHAKE, new HandshakeDecoder()),
            Map.entry(PEER_MESSAGE, new PeerMessageDecoder()),
            Map.entry(CONFIGURATION, new ConfigurationDecoder()),
            Map.entry(CLIENT_FRAME, new ClientFrameDecoder()),
            Map.entry(LOG_RECORD, new LogRecordDecoder()),
            Map.entry(LOG_SEGMENT, new LogSegmentDecoder()),
            Map.entry(GROUP_RECORD, new GroupRecordDecoder()),
            Map.entry(HARD_STATE, new HardStateDecoder()),
            Map.entry(DURABLE_MARK, new DurableMarkDecoder()),
            Map.entry(SNAPSHOT_FILE, new SnapshotFileDecoder()),
            Map.entry(GROUP_SESSIONS, new GroupSessionsDecoder()),
            Map.entry(COMMAND, new CommandDecoder()),
            Map.entry(DEMAND, new DemandDecoder()),
            Map.entry(ENVELOPE, new EnvelopeDecoder()),
            Map.entry(QUERY, new QueryDecoder()),
            Map.entry(ANSWER, new AnswerDecoder()),
            Map.entry(SNAPSHOT, new SnapshotDecoder()),
            Map.entry(HISTORY, new HistoryDecoder()),
            Map.entry(CAP_MESSAGE, new CapMessageDecoder()),
            Map.entry(TYPED_CALL, new TypedCallDecoder()));

    public Decoder decoder() {
        return DECODERS.get(this);
    }

    /** Decodes an input, and also checks its allocations. */
    void run(byte[] input) throws Exception {
        long bound = decoder().fixedBytes() + BYTES_PER_INPUT_BYTE * input.length;
        if (allocatedBy(input) > bound) {
            // The first run may have loaded classes, so only the second one counts.
            long allocated = allocatedBy(input);
            Check.that(
                    allocated <= bound,
                    this + " allocated " + allocated + " bytes for an input of " + input.length + ", more than "
                            + bound);
        }
    }

    private long allocatedBy(byte[] input) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            decoder().decode(input.clone());
        } catch (NewerDataException rejected) {
            // Each decoder of stored data may reject a newer format in this way.
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
