package io.balsa.raft;

import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.group.layer.LayerMember;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.port.ClientResponse;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A layer whose state is an {@link AtomicLong}, to which each command adds 1 and its first byte. A test decides how its
 * trials go.
 */
final class CountingLayer implements StateLayer {
    /** The first byte of a command that throws after it has changed the count. */
    static final byte THROWS = 99;

    /** The counts whose snapshots were read back. */
    final List<Long> tried = new CopyOnWriteArrayList<>();

    /** The counts that were restored into the live state. */
    final List<Long> restored = new CopyOnWriteArrayList<>();

    volatile Trial trial = (_, _) -> {};

    /** From this count on, no second copy fits in the heap. */
    volatile long tooLargeFrom = Long.MAX_VALUE;

    /** The estimate below that count. */
    volatile long heapBytes = 1;

    volatile int paddingBytes;
    volatile int digestVersion = 1;
    volatile LayerMember member;

    interface Trial {
        void read(long count, InputStream padding) throws IOException;
    }

    @Override
    public LayeredState get() {
        return new State();
    }

    @Override
    public int digestVersion() {
        return digestVersion;
    }

    @Override
    public void begin(LayerMember running) {
        member = running;
    }

    @Override
    public void validate(byte[] command) {}

    @Override
    public Optional<ClientResponse> admit(Supplier<byte[]> command) {
        return Optional.empty();
    }

    @Override
    public boolean admitsAll() {
        return true;
    }

    @Override
    public Optional<String> failure() {
        return Optional.empty();
    }

    @Override
    public void close() {}

    private final class State implements LayeredState {
        private final AtomicLong count = new AtomicLong();

        @Override
        public AtomicLong value() {
            return count;
        }

        @Override
        public Execution execute(byte[] command) {
            count.addAndGet(1 + command[0]);
            if (command[0] == THROWS) {
                throw new CommandThrewException("Count", new byte[0], new ArithmeticException("planted"));
            }
            return new Execution("Count", Execution.Outcome.DONE, new byte[0]);
        }

        @Override
        public void skip(byte[] command) {}

        @Override
        public Map<String, Long> checksums() {
            return Map.of("count", count.get());
        }

        @Override
        public byte[] query(byte[] query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void digest(Digest digest) {
            digest.add(digestVersion, count.get());
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeLong(count.get());
            output.write(new byte[paddingBytes]);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            count.set(input.readLong());
            input.readFully(new byte[paddingBytes]);
        }

        @Override
        public void restored() {
            restored.add(count.get());
        }

        @Override
        public WrittenSnapshot writeSnapshot(OutputStream output) throws IOException {
            writeState(new DataOutputStream(output));
            long estimate = count.get() < tooLargeFrom
                    ? heapBytes
                    : Runtime.getRuntime().maxMemory();
            Map<String, Long> checksums = checksums();
            return new WrittenSnapshot() {
                @Override
                public Map<String, Long> checksums() {
                    return checksums;
                }

                @Override
                public long heapBytes() {
                    return estimate;
                }

                @Override
                public void readBack(InputStream snapshot) throws IOException {
                    long read = new DataInputStream(snapshot).readLong();
                    tried.add(read);
                    trial.read(read, snapshot);
                }
            };
        }
    }
}
