package io.balsa.raft.internal.group.replica;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Reports the progress of the queries that a state machine executes for remote clients. Thread-safe. */
public final class RunningQueries {
    /** Starts the reports of each query that is on its way to the state machine. Arrays are compared by identity. */
    private final Map<Query, Supplier<RunningQuery>> reports = new ConcurrentHashMap<>();

    private record Query(byte[] bytes) {}

    /** Sends a query to the node, and reports its progress during {@link #runReporting}. */
    <R> CompletableFuture<R> reporting(byte[] query, Supplier<RunningQuery> start, Supplier<CompletableFuture<R>> ask) {
        Query key = new Query(query);
        reports.put(key, start);
        return ask.get().whenComplete((response, failure) -> reports.remove(key, start));
    }

    /** Lets the state machine execute such a query. Called by the node. */
    void runReporting(byte[] query, Runnable execution) {
        Optional<RunningQuery> running =
                Optional.ofNullable(reports.remove(new Query(query))).map(Supplier::get);
        try {
            execution.run();
        } finally {
            running.ifPresent(RunningQuery::finish);
        }
    }
}
