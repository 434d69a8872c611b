package io.balsa.lock.internal.partition;

import io.balsa.lock.PartitionListener;
import io.balsa.lock.PartitionWorker;
import java.util.Objects;
import java.util.Optional;

/**
 * The application's code, in either form.
 *
 * @param stop empty for a worker, whose {@code start} lasts as long as the work
 */
public record Work(PartitionWorker start, Optional<PartitionWorker> stop) {
    public static Work of(PartitionWorker worker) {
        return new Work(Objects.requireNonNull(worker, "worker"), Optional.empty());
    }

    public static Work of(PartitionListener listener) {
        Objects.requireNonNull(listener, "listener");
        return new Work(listener::onAssigned, Optional.of(listener::onRevoked));
    }

    boolean isWorker() {
        return stop.isEmpty();
    }
}
