package io.balsa.bench.command;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionListener;
import io.balsa.lock.Partitions;
import io.balsa.statemachine.node.LocalCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what a join, a leave and a crash cost a group of {@link Partitions}, with three nodes and all sessions in this JVM. */
@Command(
        name = "partitions",
        mixinStandardHelpOptions = true,
        description = "Moves, log entries and time until balance after a join, a leave and a crash.")
final class Rebalancing implements Callable<Integer> {
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final int MAX_POLLS = 24_000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--counts",
            split = ",",
            defaultValue = "100,1000,10000",
            description = "Numbers of partitions. Default: ${DEFAULT-VALUE}.")
    private List<Integer> counts;

    @Option(names = "--sessions", defaultValue = "50", description = "Number of instances. Default: ${DEFAULT-VALUE}.")
    private int sessionCount;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Rounds after the warm-up; each figure is their median. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    private final AtomicLong assignments = new AtomicLong();
    private final List<Session> sessions = new ArrayList<>();
    private final List<Counted> live = new ArrayList<>();
    private final Map<Case, List<Cost>> costs = new LinkedHashMap<>();

    private interface Event {
        void happen() throws InterruptedException;
    }

    private record Case(int count, String event) {}

    private record Cost(long moves, long entries, long millis, long cpuMillis) {}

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

    @Override
    public Integer call() throws InterruptedException {
        if (sessionCount < 3 || rounds < 1) {
            throw new ParameterException(spec.commandLine(), "it takes at least 3 sessions and 1 round");
        }
        measureAllCounts();
        costs.clear();
        for (int round = 0; round < rounds; round++) {
            measureAllCounts();
        }
        print("partitions", "event", "moves", "entries", "ms", "CPU ms");
        costs.forEach((each, all) -> print(
                each.count,
                each.event,
                median(all, Cost::moves),
                median(all, Cost::entries),
                median(all, Cost::millis),
                median(all, Cost::cpuMillis)));
        return 0;
    }

    private static long median(List<Cost> all, ToLongFunction<Cost> figure) {
        return all.stream().mapToLong(figure).sorted().toArray()[all.size() / 2];
    }

    private void measureAllCounts() throws InterruptedException {
        for (int count : counts) {
            try (LocalCluster cluster = LocalCluster.start(3)) {
                try {
                    measure(cluster.clientAddresses(), count);
                } finally {
                    sessions.forEach(Session::detach);
                    sessions.clear();
                    live.clear();
                }
            }
        }
    }

    private void measure(String addresses, int count) throws InterruptedException {
        for (int i = 0; i <= sessionCount; i++) {
            sessions.add(
                    Session.connect(addresses, SessionOptions.builder().ttl(TTL).build()));
        }
        measure(count, "start", () -> sessions.subList(0, sessionCount).forEach(session -> join(session, count)));
        measure(count, "idle", () -> TimeUnit.MILLISECONDS.sleep(TTL.toMillis()));
        measure(count, "join", () -> join(sessions.get(sessionCount), count));
        measure(count, "leave", () -> live.remove(2).partitions.close());
        measure(count, "crash", () -> {
            live.remove(1);
            sessions.get(1).detach();
        });
    }

    private void join(Session session, int count) {
        Counted instance = new Counted();
        instance.partitions = Partitions.of(session, "bench", count).join(instance);
        live.add(instance);
    }

    private void measure(int count, String name, Event event) throws InterruptedException {
        long index = mark();
        long assigned = assignments.get();
        long cpuMillis = cpuMillis();
        long began = System.nanoTime();
        event.happen();
        for (int polls = 0; !isBalanced(count); polls++) {
            if (polls == MAX_POLLS) {
                throw new IllegalStateException("the partitions are not balanced after the " + name);
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        long entries = mark() - index - 1;
        // Until all instances have seen the changes, and for any move that should not follow.
        TimeUnit.MILLISECONDS.sleep(500);
        costs.computeIfAbsent(new Case(count, name), same -> new ArrayList<>())
                .add(new Cost(assignments.get() - assigned, entries, millis, cpuMillis() - cpuMillis));
    }

    private boolean isBalanced(int count) {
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

    private void print(Object... cells) {
        spec.commandLine().getOut().println(String.format(Locale.ROOT, "%10s  %-6s %7s %8s %7s %7s", cells));
        spec.commandLine().getOut().flush();
    }
}
