package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.proto.SnapshotRecord;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Predicate;

/** Consecutive records of a snapshot, as they were at its cut. For the thread that writes the snapshot. */
public interface SnapshotSection {
    /** Takes the records of a state. */
    interface Sink {
        void write(SnapshotRecord record) throws IOException;
    }

    /** Whether any record meets a condition. Only before {@link #writeTo}. */
    boolean anyMatch(Predicate<SnapshotRecord> condition);

    /** Writes the records, and releases what was retained for them. Only once. */
    void writeTo(Sink writer) throws IOException;

    /** The heap that is in use only because of this section. Callable from any thread. */
    default long retainedBytes() {
        return 0;
    }

    /** Releases what was retained. */
    default void close() {}

    /** A section of rows that never change. */
    static <T> SnapshotSection of(Iterable<T> rows, Function<T, SnapshotRecord> encoder) {
        return new SnapshotSection() {
            @Override
            public boolean anyMatch(Predicate<SnapshotRecord> condition) {
                for (T row : rows) {
                    if (condition.test(encoder.apply(row))) {
                        return true;
                    }
                }
                return false;
            }

            @Override
            public void writeTo(Sink writer) throws IOException {
                for (T row : rows) {
                    writer.write(encoder.apply(row));
                }
            }
        };
    }
}
