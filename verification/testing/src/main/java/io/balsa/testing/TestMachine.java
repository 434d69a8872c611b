package io.balsa.testing;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.memory.MovableClock;
import io.balsa.raft.internal.port.RaftService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The machine of one client of a test: its clock can be moved and stopped, and its network can be cut. Thread-safe. */
final class TestMachine implements ClientMachine {
    private final MovableClock clock = new MovableClock();
    private final List<ThreadTimer> timers = new CopyOnWriteArrayList<>();
    /** The timers without those of leases, which may outlive their client. */
    private final List<ThreadTimer> clientTimers = new CopyOnWriteArrayList<>();

    private final List<CuttableWay> ways = new CopyOnWriteArrayList<>();
    private final Set<Object> turns = ConcurrentHashMap.newKeySet();
    private final BackgroundWork work = new BackgroundWork(System::nanoTime);
    private final String name;
    private final Story story;
    private volatile boolean isCut;
    private volatile boolean isDead;

    TestMachine(String name, Story story) {
        this.name = name;
        this.story = story;
    }

    MovableClock clock() {
        return clock;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    /** The same for all machines of a cluster, also for later ones, so that they agree on the time of day. */
    @Override
    public long movedNanos() {
        // Waits while the machine is paused.
        clock.nanoTime();
        return story.passedNanos();
    }

    @Override
    public void report(Supplier<String> event) {
        if (!isDead) {
            story.add(name + ": " + event.get());
        }
    }

    @Override
    public Executor workOn(Executor threads) {
        return work.on(threads);
    }

    /** The tasks that will finish without time passing. Those of a client that is cut off may wait for a timeout. */
    Stream<Object> work() {
        return isCut ? Stream.empty() : work.inFlight();
    }

    @Override
    public ThreadTimer timer(String threadName) {
        ThreadTimer timer = leaseTimer(threadName);
        clientTimers.add(timer);
        return timer;
    }

    @Override
    public ThreadTimer leaseTimer(String threadName) {
        ThreadTimer timer = new ThreadTimer(threadName, clock);
        timers.add(timer);
        return timer;
    }

    @Override
    public Executor loopOn(Executor thread) {
        return task -> {
            Object turn = new Object();
            turns.add(turn);
            try {
                thread.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        turns.remove(turn);
                    }
                });
            } catch (RuntimeException rejected) {
                turns.remove(turn);
                throw rejected;
            }
        };
    }

    /** The turns of the client's loop that are queued or running. */
    Stream<Object> turns() {
        return turns.stream();
    }

    @Override
    public RaftService wayTo(String address, RaftService server) {
        CuttableWay way = new CuttableWay(this, address, server);
        ways.add(way);
        // A client that was never used reconnects for each poll of the members.
        ways.removeIf(former -> former.isClosed() && !former.isUsed());
        return way;
    }

    /** Loses all requests and answers from now on. */
    void cut() {
        isCut = true;
    }

    boolean isCut() {
        return isCut;
    }

    /** Ends {@link #cut}. The client learns that its connections broke. */
    void restore() {
        isCut = false;
        ways.forEach(CuttableWay::restored);
    }

    /** Sends nothing more, for ever. Requests fail at once, so that the threads of the client can end. */
    void die() {
        isDead = true;
        restore();
        ways.forEach(CuttableWay::died);
    }

    boolean isDead() {
        return isDead;
    }

    /** Lets the timers look at the clock, which has moved. */
    void clockMoved() {
        timers.forEach(ThreadTimer::clockMoved);
    }

    /** The time until a timer has something to do. */
    long nanosUntilWork() {
        return timers.stream().mapToLong(ThreadTimer::nanosUntilWork).min().orElse(Long.MAX_VALUE);
    }

    /**
     * The commands that the client has sent and that are not answered yet.
     *
     * @param serves whether the server at an address answers
     */
    Stream<Object> changesUnderWay(Predicate<String> serves) {
        return ways.stream().filter(way -> serves.test(way.address())).flatMap(CuttableWay::changesUnderWay);
    }

    /** Whether the client has closed its connections and its timer. One that was never used closes only the former. */
    boolean isClosed() {
        return !ways.isEmpty()
                && ways.stream().allMatch(CuttableWay::isClosed)
                && clientTimers.stream().allMatch(ThreadTimer::isClosed);
    }

    /** Returns when the client has all answers that the servers have sent before. */
    void awaitSentAnswers(Predicate<String> serves) {
        ways.stream()
                .filter(way -> !isCut && way.isUsed() && serves.test(way.address()))
                .forEach(CuttableWay::awaitSentAnswers);
    }
}
