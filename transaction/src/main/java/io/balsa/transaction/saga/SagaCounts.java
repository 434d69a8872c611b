package io.balsa.transaction.saga;

import io.balsa.transaction.internal.proto.SagaRecord;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a process has done with sagas since it started. Thread-safe. */
final class SagaCounts {
    private final Map<SagaState, LongAdder> ends = Stream.of(SagaState.DONE, SagaState.COMPENSATED, SagaState.WAITING)
            .collect(Collectors.toUnmodifiableMap(Function.identity(), state -> new LongAdder()));
    private final LongAdder failedAttempts = new LongAdder();
    private final LongAdder takenOver = new LongAdder();

    /** A record was written by the runner of this process. */
    void changed(SagaRecord record) {
        LongAdder count = ends.get(new SagaInfo(record).state());
        if (count != null) {
            count.increment();
        }
    }

    void failed() {
        failedAttempts.increment();
    }

    void tookOver() {
        takenOver.increment();
    }

    long ended(SagaState state) {
        return ends.get(state).sum();
    }

    long failedAttempts() {
        return failedAttempts.sum();
    }

    long takenOver() {
        return takenOver.sum();
    }
}
