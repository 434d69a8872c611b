package io.balsa.testing;

import io.balsa.raft.internal.local.LocalNodes;
import io.balsa.raft.internal.memory.MovableClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The time of the nodes and clients of a test. It passes for all of them together, in steps. After each step, everything happens that would have
 * happened by then: clients renew their sessions and locks, nodes end what is overdue and elect a leader. So nothing is lost that would not have
 * been lost in the same time of the real world. Thread-safe.
 */
final class TestTime {
    /** What is due may happen late by this time, as on a busy machine. Else each timer would need a step of its own. */
    private static final long SHORTEST_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Shorter than the timeout of a request. So a request that is under way during a step does not fail by it. */
    private static final long LONGEST_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is due leads to fewer requests one after the other, such as those for a new session and then for what belongs to it. */
    private static final int MOST_ROUNDS = 4;

    /** A task hands its work on to another thread fewer times. A busy application may start new tasks forever. */
    private static final int MAX_HANDOFFS = 8;

    private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(20);

    private final LocalNodes<?> nodes;
    private final Predicate<String> serves;
    private final LongConsumer passed;
    private final Set<TestMachine> clients = ConcurrentHashMap.newKeySet();

    /**
     * @param serves whether the node with this address for clients answers
     * @param passed gets the nanoseconds of each step
     */
    TestTime(LocalNodes<?> nodes, Predicate<String> serves, LongConsumer passed) {
        this.passed = passed;
        this.nodes = nodes;
        this.serves = serves;
    }

    /** Lets time pass for a client too, until it is closed. */
    void add(TestMachine client) {
        clients.removeIf(TestMachine::isClosed);
        clients.add(client);
    }

    /** Lets time pass while one machine stands still, which then goes on at the later time. */
    synchronized void passWithout(MovableClock paused, Duration duration) {
        paused.stop();
        try {
            pass(duration);
        } finally {
            paused.goOn(duration.toNanos());
            clients.forEach(TestMachine::clockMoved);
        }
    }

    /** Returns when the time has passed, and all that was due has happened. */
    synchronized void pass(Duration duration) {
        clients.removeIf(TestMachine::isClosed);
        settle();
        long rest = duration.toNanos();
        while (rest > 0) {
            long untilWork =
                    awake().mapToLong(TestMachine::nanosUntilWork).min().orElse(Long.MAX_VALUE);
            long step = Math.min(rest, Math.max(SHORTEST_STEP_NANOS, Math.min(untilWork, LONGEST_STEP_NANOS)));
            // None goes on with the former time when another has the new one. Else a client could rely on a lock
            // that the nodes have already given to the next holder.
            List<MovableClock> clocks = Stream.concat(
                            nodes.ids().stream().map(nodes::clock),
                            clients.stream().map(TestMachine::clock))
                    .filter(clock -> !clock.isStopped())
                    .toList();
            clocks.forEach(MovableClock::stop);
            passed.accept(step);
            clocks.forEach(clock -> clock.goOn(step));
            awake().forEach(TestMachine::clockMoved);
            rest -= step;
            settle();
        }
    }

    private Stream<TestMachine> awake() {
        return clients.stream().filter(client -> !client.clock().isStopped());
    }

    /** Waits until all have done what was due. Threads of the application may send requests all the time, so it does not wait for silence. */
    private void settle() {
        int rounds = 0;
        do {
            await(this::areTimersDone);
            // Timers only enqueue the work in the client's loop, and so do responses.
            awaitTurns();
            awaitWork();
            Set<Object> sent = changesUnderWay();
            await(() -> Collections.disjoint(sent, changesUnderWay()));
            nodes.settle(TestNodes.PATIENCE);
            // An answer may be the reason for something else.
            awake().forEach(client -> client.awaitSentAnswers(serves));
            awaitTurns();
            rounds++;
        } while (rounds < MOST_ROUNDS && !(areTimersDone() && changesUnderWay().isEmpty() && work().isEmpty()));
    }

    private void awaitWork() {
        Set<Object> current = work();
        for (int i = 0; i < MAX_HANDOFFS && !current.isEmpty(); i++) {
            Set<Object> awaited = current;
            await(() -> Collections.disjoint(awaited, work()));
            current = work();
        }
    }

    /** Without a leader, tasks may wait for a timeout. */
    private Set<Object> work() {
        Set<Object> work = awake().flatMap(TestMachine::work).collect(Collectors.toSet());
        return work.isEmpty() || nodes.leader().isPresent() ? work : Set.of();
    }

    private void awaitTurns() {
        Set<Object> current = awake().flatMap(TestMachine::turns).collect(Collectors.toSet());
        await(() -> awake().flatMap(TestMachine::turns).noneMatch(current::contains));
    }

    private boolean areTimersDone() {
        return awake().allMatch(client -> client.nanosUntilWork() > 0);
    }

    /** The commands that clients have sent to a server that answers, and that it has not answered yet. */
    private Set<Object> changesUnderWay() {
        return awake().flatMap(client -> client.changesUnderWay(serves)).collect(Collectors.toSet());
    }

    private static void await(BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted() || System.nanoTime() - began > TestNodes.PATIENCE.toNanos()) {
                throw new IllegalStateException("the clients have not done what was due, after "
                        + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }
}
