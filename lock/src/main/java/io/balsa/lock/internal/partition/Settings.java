package io.balsa.lock.internal.partition;

import io.balsa.lock.Partition;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The validated options of an instance; see {@link io.balsa.lock.Partitions.Builder}. */
public record Settings(
        GroupKeys keys,
        int count,
        Optional<String> id,
        Duration restartWait,
        Duration revocationTimeout,
        BiConsumer<Partition, Throwable> onFailure) {}
