package io.balsa.bench.lock;

import io.balsa.bench.Findings;
import io.balsa.bench.peer.Deadline;
import io.balsa.lock.Partition;
import io.balsa.lock.PartitionListener;
import io.balsa.lock.Partitions;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** The time until a group of {@link Partitions} is balanced after an event, with three nodes and all sessions in this JVM. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(1)
@Warmup(iterations = 1)
@Measurement(iterations = 1)
public class RebalanceBenchmark {
    private static final Duration TTL = Duration.ofSeconds(6);

    /** {@code IDLE} lasts one TTL, and {@code CRASH} includes the expiry of the session. */
    public enum Event {
        START,
        IDLE,
        JOIN,
        LEAVE,
        CRASH
    }

    @Param
    public Event event;

    @Param({"100", "1000", "10000"})
    public int count;

    @Param("50")
    public int instances;

    private final AtomicLong assignments = new AtomicLong();
    private final List<Session> sessions = new ArrayList<>();
    private final List<Counted> live = new ArrayList<>();
    private LocalCluster cluster;
    private long firstIndex;
    private long firstCpuMillis;

    /** An instance that counts its partitions, so that polling costs the same for any number of them. */
    private final class Counted implements PartitionListener {
        final AtomicInteger owned = new AtomicInteger();
        Partitions partitions;

        @Override
        public void onAssigned(Partition partition) {
            assignments.incrementAndGet();
            owned.incrementAndGet();
        }

        @Override
        public void onRevoked(Partition partition) {
            owned.decrementAndGet();
        }
    }

    /** Starts a cluster, and brings the group to the state before the event. */
    @Setup(Level.Invocation)
    public void start() throws InterruptedException, TimeoutException {
        cluster = LocalCluster.start(3);
        for (int i = 0; i <= instances; i++) {
            sessions.add(Session.connect(
                    cluster.clientAddresses(), SessionOptions.builder().ttl(TTL).build()));
        }
        if (event != Event.START) {
            balanceAfter(Event.START);
            settle();
        }
        assignments.set(0);
        firstIndex = mark();
        firstCpuMillis = cpuMillis();
    }

    @Benchmark
    public void rebalance() throws InterruptedException, TimeoutException {
        balanceAfter(event);
    }

    /** Reports the costs, and stops the cluster. */
    @TearDown(Level.Invocation)
    public void end() throws InterruptedException {
        Findings.current().put("log entries", (double) (mark() - firstIndex - 1), "");
        settle();
        Findings.current().put("moves", assignments.doubleValue(), "");
        Findings.current().put("CPU time", (double) (cpuMillis() - firstCpuMillis), "ms");
        sessions.forEach(Session::detach);
        sessions.clear();
        live.clear();
        cluster.close();
    }

    /** Waits until all instances have seen the changes, and for any move that should not follow. */
    private static void settle() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(500);
    }

    private void balanceAfter(Event change) throws InterruptedException, TimeoutException {
        switch (change) {
            case START -> sessions.subList(0, instances).forEach(this::join);
            case IDLE -> TimeUnit.MILLISECONDS.sleep(TTL.toMillis());
            case JOIN -> join(sessions.get(instances));
            case LEAVE -> live.remove(2).partitions.close();
            case CRASH -> {
                live.remove(1);
                sessions.get(1).detach();
            }
        }
        Deadline.in(Duration.ofMinutes(2)).await("balanced partitions", this::isBalanced);
    }

    private void join(Session session) {
        Counted instance = new Counted();
        instance.partitions = Partitions.of(session, "bench", count).join(instance);
        live.add(instance);
    }

    private boolean isBalanced() {
        IntSummaryStatistics shares =
                live.stream().mapToInt(instance -> instance.owned.get()).summaryStatistics();
        return shares.getSum() == count && shares.getMax() - shares.getMin() <= 1;
    }

    /** The index of a new log entry. */
    private long mark() {
        return sessions.get(0).keyValues().put("mark", "");
    }

    private static long cpuMillis() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toMillis();
    }
}
