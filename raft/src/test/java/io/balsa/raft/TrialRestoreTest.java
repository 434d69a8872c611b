package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Which states are warned that a trial has changed their data. */
class TrialRestoreTest {
    /** What a state writes beside its data. */
    enum Stamp {
        NONE,
        NANOS,
        MILLIS,
        TEXT,
        RANDOM;

        String now() {
            return switch (this) {
                case NONE -> "";
                case NANOS -> Long.toString(System.nanoTime());
                case MILLIS -> Long.toString(System.currentTimeMillis());
                case TEXT -> Instant.now().toString();
                case RANDOM -> UUID.randomUUID().toString();
            };
        }

        void awaitOtherThan(String earlier) {
            while (this != NONE && now().equals(earlier)) {
                Thread.onSpinWait();
            }
        }
    }

    /** Its {@code readState} adds to the store, and lasts until the stamp has changed. */
    private record Sum(AtomicInteger store, Stamp stamp, int bytesPerUnit) implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            store.incrementAndGet();
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeUTF(stamp.now());
            output.writeInt(store.get());
            output.write(new byte[store.get() * bytesPerUnit]);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            String written = input.readUTF();
            int units = input.readInt();
            input.readFully(new byte[units * bytesPerUnit]);
            store.addAndGet(units);
            stamp.awaitOtherThan(written);
        }
    }

    private static boolean isWarned(Supplier<Sum> state) throws IOException {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(TrialRestore.class);
        lines.start();
        logger.addAppender(lines);
        ReplicatedStateMachine<Sum> machine = new ReplicatedStateMachine<>(state);
        machine.apply(new LogEntry(1, 1, EntryType.COMMAND, 0, new byte[1]));
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            snapshot.writeTo(OutputStream.nullOutputStream());
        } finally {
            logger.detachAppender(lines);
        }
        return lines.list.toString().contains("Sum writes other bytes");
    }

    @ParameterizedTest
    @EnumSource
    void aCorrectStateIsNotWarned(Stamp stamp) throws IOException {
        assertThat(isWarned(() -> new Sum(new AtomicInteger(), stamp, 100))).isFalse();
    }

    /** The size stays, grows beside a timestamp, or exceeds that of a small snapshot. */
    @ParameterizedTest
    @CsvSource({"NONE, 0", "MILLIS, 100", "RANDOM, 100", "NANOS, 3000000"})
    void aSharedStoreIsWarned(Stamp stamp, int bytesPerUnit) throws IOException {
        AtomicInteger shared = new AtomicInteger();
        Supplier<Sum> later = () -> {
            // With the same stamp, the store would be recognized before the trial.
            stamp.awaitOtherThan(stamp.now());
            return new Sum(shared, stamp, bytesPerUnit);
        };
        assertThat(isWarned(later)).isTrue();
    }
}
