package io.balsa.cap.internal.availability;

import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.cap.availability.DegradedException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reads that are served otherwise while the node is degraded: see {@link DegradationStrategy}. Thread-safe.
 *
 * @param <Q> the questions; equal ones have one answer in the cache
 * @param <A> the answer
 */
public final class DegradableReads<Q, A> {
    /** More answers are not remembered. */
    public static final int MAX_ANSWERS = 10_000;

    private final DegradationStrategy strategy;
    private final BooleanSupplier isDegraded;
    private final Function<Q, CompletableFuture<A>> usual;
    private final Function<Q, CompletableFuture<A>> nearest;
    private final Optional<Function<Q, CompletableFuture<A>>> fallback;
    /** Guarded by itself. The answer that was not asked for longest goes first. */
    private final Map<Q, A> answers = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Q, A> eldest) {
            return size() > MAX_ANSWERS;
        }
    };

    /**
     * Describes how reads are served.
     *
     * @param usual as long as the node is not degraded
     * @param nearest from what the nearest node has
     * @param fallback from another backend
     * @throws IllegalArgumentException if the strategy is {@link DegradationStrategy#FALLBACK} and there is no other backend
     */
    public DegradableReads(
            DegradationStrategy strategy,
            BooleanSupplier isDegraded,
            Function<Q, CompletableFuture<A>> usual,
            Function<Q, CompletableFuture<A>> nearest,
            Optional<Function<Q, CompletableFuture<A>>> fallback) {
        if (strategy == DegradationStrategy.FALLBACK && fallback.isEmpty()) {
            throw new IllegalArgumentException(
                    "cap.availability.degradation.degradation_strategy is fallback, but no other backend was"
                            + " registered; register one, or use read_replica");
        }
        this.strategy = strategy;
        this.isDegraded = isDegraded;
        this.usual = usual;
        this.nearest = nearest;
        this.fallback = fallback;
    }

    /** Reads. The future fails with a {@link DegradedException} if only the cache is left, and has no answer. */
    public CompletableFuture<A> read(Q question) {
        if (!isDegraded.getAsBoolean()) {
            return strategy == DegradationStrategy.CACHE_ONLY
                    ? usual.apply(question).thenApply(answer -> remember(question, answer))
                    : usual.apply(question);
        }
        return switch (strategy) {
            case CACHE_ONLY -> fromCache(question);
            case READ_REPLICA -> nearest.apply(question);
            case FALLBACK -> fallback.orElseThrow().apply(question);
        };
    }

    private A remember(Q question, A answer) {
        synchronized (answers) {
            answers.put(question, answer);
        }
        return answer;
    }

    private CompletableFuture<A> fromCache(Q question) {
        synchronized (answers) {
            A answer = answers.get(question);
            return answer != null
                    ? CompletableFuture.completedFuture(answer)
                    : CompletableFuture.failedFuture(
                            new DegradedException("the node is degraded and reads only from its cache, which"
                                    + " does not have '" + question + "'; try again later"));
        }
    }
}
