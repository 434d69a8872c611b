package io.balsa.simulation.internal.cluster;

import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.group.layer.LayerMember;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.port.ClientResponse;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Stands in for a typed state. Its one command adds an amount to a {@link Journal}, is rejected, or throws. */
final class JournalLayer implements StateLayer {
    /** Amounts are below this. */
    static final int AMOUNTS = 100;

    /** The code of the application. Each other build treats a few amounts unlike the first. */
    enum Build {
        FIRST,
        STRICTER_RULE,
        OTHER_ARITHMETIC,
        FIXED_BUG;

        boolean rejects(int amount) {
            return amount >= (this == STRICTER_RULE ? 85 : 90);
        }

        boolean throwsOn(int amount) {
            return amount < (this == FIXED_BUG ? 3 : 8);
        }

        int round(int amount) {
            return this == OTHER_ARITHMETIC && amount % 20 == 10 ? amount + 1 : amount;
        }
    }

    /** What a caller is told: the entry of its command, and the hash of the journal after it. */
    record Result(long index, long hash) {
        static Result decode(byte[] bytes) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new Result(buffer.getLong(), buffer.getLong());
        }

        byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(index)
                    .putLong(hash)
                    .array();
        }
    }

    private final Map<Long, Journal> journals;
    private final Supplier<Build> build;

    /** @param journals those of all members of a run, by their hashes */
    JournalLayer(Map<Long, Journal> journals, Supplier<Build> build) {
        this.journals = journals;
        this.build = build;
    }

    static byte[] add(int amount) {
        return new byte[] {(byte) amount};
    }

    @Override
    public State get() {
        return new State();
    }

    @Override
    public int digestVersion() {
        return 1;
    }

    @Override
    public void begin(LayerMember member) {}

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

    /** One object of the state. An undo, a repair and a received snapshot replace it. */
    final class State implements LayeredState {
        Journal journal = Journal.EMPTY;

        /** The last entry in the state. */
        long index;

        /** Whether it is more than its snapshot. */
        boolean hasRunCommands;

        @Override
        public Journal value() {
            return journal;
        }

        @Override
        public void advance(long entryIndex, long timeMillis) {
            index = entryIndex;
        }

        @Override
        public Execution execute(byte[] command) {
            hasRunCommands = true;
            int amount = command[0];
            Build code = build.get();
            byte[] refusal = new Result(index, journal.hash).encode();
            if (code.rejects(amount)) {
                return new Execution("Add", Execution.Outcome.REFUSED, refusal);
            }
            Journal changed = journal.with(index, code.round(amount), code.throwsOn(amount));
            journal = journals.computeIfAbsent(changed.hash, _ -> changed);
            if (code.throwsOn(amount)) {
                throw new CommandThrewException("Add", refusal, new ArithmeticException());
            }
            return new Execution("Add", Execution.Outcome.DONE, new Result(index, journal.hash).encode());
        }

        @Override
        public void skip(byte[] command) {}

        @Override
        public Map<String, Long> checksums() {
            return Map.of("journal", journal.hash);
        }

        @Override
        public byte[] query(byte[] query) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void digest(Digest digest) {
            digest.add(journal.hash);
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeLong(index);
            output.writeLong(journal.hash);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            index = input.readLong();
            journal = journals.getOrDefault(input.readLong(), Journal.EMPTY);
        }

        @Override
        public void restored() {}

        @Override
        public WrittenSnapshot writeSnapshot(OutputStream output) throws IOException {
            writeState(new DataOutputStream(output));
            return new Written(checksums());
        }
    }

    private record Written(Map<String, Long> checksums) implements WrittenSnapshot {
        @Override
        public long heapBytes() {
            return 0;
        }

        @Override
        public void readBack(InputStream snapshot) {
            throw new UnsupportedOperationException("a simulated member tries no snapshot");
        }
    }
}
