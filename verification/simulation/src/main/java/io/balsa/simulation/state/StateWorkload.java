package io.balsa.simulation.state;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.Workload;
import io.balsa.simulation.WorkloadContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that send the commands and reads of a {@link StateSimulation}. A copy beside the cluster applies the log as soon as it is committed. Each
 * answer must be that of this copy, at an index that is not older than what was answered before the request began.
 */
final class StateWorkload<S> implements Workload {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int LONGEST_PAUSE_MILLIS = 200;

    private final WorkloadContext context;
    private final StateSimulation<S> simulation;
    private final Copy<S> copy;
    private final Notation notation;
    private final Map<Long, byte[]> results = new HashMap<>();
    private final Set<Reading> readings = new LinkedHashSet<>();
    private long appliedIndex;
    private long answeredIndex;
    private long succeeded;
    private boolean stopped;

    /** A read that is under way, and what the copy would have answered at each index since it began. */
    private final class Reading {
        private final int number;
        private final Map<Long, String> answers = new HashMap<>();

        Reading(int number) {
            this.number = number;
            note();
        }

        void note() {
            answers.put(appliedIndex, simulation.read(number, copy.state().get()));
        }
    }

    StateWorkload(WorkloadContext context, StateSimulation<S> simulation) {
        this.context = context;
        this.simulation = simulation;
        this.copy = simulation.newCopy();
        this.notation = simulation.notation();
    }

    @Override
    public void begin(ClientProcess process) {
        next(process, process.connect());
    }

    private void next(ClientProcess process, RaftClient client) {
        if (stopped) {
            return;
        }
        process.after(Duration.ofMillis(process.random().nextInt(LONGEST_PAUSE_MILLIS)), () -> {
            int number = process.random().nextInt(simulation.operations());
            CompletableFuture<?> done = number < simulation.commands()
                    ? command(client, simulation.draw(number, process.random()))
                    : read(client, number - simulation.commands());
            CompletableFuture<?> unused = done.whenComplete((any, failure) -> {
                succeeded += failure == null ? 1 : 0;
                process.note(
                        () -> simulation.name(number) + (failure == null ? "" : " fails: " + failure.getMessage()));
                next(process, client);
            });
        });
    }

    private CompletableFuture<?> command(RaftClient client, byte[] command) {
        long before = answeredIndex;
        return client.propose(command, TIMEOUT, false).thenAccept(applied -> {
            answeredIndex = Math.max(answeredIndex, applied.index());
            require(applied.index() > before, "a command was applied before one that was answered before it was sent");
            byte[] expected = results.get(applied.index());
            context.require(
                    Arrays.equals(expected, applied.result()),
                    "linearizability",
                    () -> notation.command(command) + " was answered with " + notation.result(command, applied.result())
                            + ", and a single copy gives "
                            + (expected == null ? "nothing" : notation.result(command, expected)));
        });
    }

    private CompletableFuture<?> read(RaftClient client, int number) {
        Reading reading = new Reading(number);
        readings.add(reading);
        byte[] query = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        return client.read(ReadConsistency.LINEARIZABLE, 0, query, TIMEOUT)
                .whenComplete((answer, failure) -> readings.remove(reading))
                .thenAccept(answer -> {
                    String read = new String(answer.answer(), StandardCharsets.UTF_8);
                    String expected = reading.answers.get(answer.appliedIndex());
                    context.require(
                            read.equals(expected),
                            "linearizability",
                            () -> "'" + simulation.name(simulation.commands() + number) + "' was answered with " + read
                                    + ", and a single copy gives " + (expected == null ? "a later state" : expected));
                });
    }

    private void require(boolean condition, String what) {
        context.require(condition, "linearizability", () -> what);
    }

    @Override
    public void applied(LogEntry entry, byte[] result) {
        Copy.Outcome outcome = copy.apply(entry);
        appliedIndex = entry.index();
        results.put(entry.index(), outcome.result());
        readings.forEach(Reading::note);
        byte[] there = result == null ? Copy.EMPTY : result;
        context.require(
                Arrays.equals(outcome.result(), there),
                "same-result",
                () -> "two copies give different results for the same commands: " + outcome.text(entry, notation)
                        + " and " + new Copy.Outcome(there, "", "").text(entry, notation));
        simulation
                .rules()
                .forEach((rule, holds) ->
                        context.require(holds.test(copy.state().get()), "rule", () -> "it does not hold that " + rule));
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public long succeeded() {
        return succeeded;
    }
}
