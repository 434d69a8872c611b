package io.balsa.bench.users;

import io.balsa.bench.Findings;
import io.balsa.bench.Latencies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An application from the start of its JVM on. The first iteration is the warm-up, which is measured second by second; each further one
 * is a case. Iterations are single shots, since they differ in length and the benchmark's thread must sleep to leave the cores to the
 * product. The figures are {@link Findings} named {@code CASE/FIGURE}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@Fork(1)
@Warmup(iterations = 0)
@Measurement(iterations = 2)
public class UserBenchmark {
    static final String RATE = "rate";
    static final String P50 = "p50";
    static final String P999 = "p99.9";
    static final String CPU = "cpu";
    static final String SERVER_CPU = "server cpu";
    static final String FAILED = "failed";
    static final String SECOND = "second ";
    static final int FIRST_SECONDS = 10;
    /** The busiest server is normally the leader. */
    static final List<String> PROCESSES = List.of("application", "busiest server", "second server", "third server");

    private static final Logger LOG = LoggerFactory.getLogger(UserBenchmark.class);
    /** Further works reuse most of the code that the first one has compiled. */
    private static final double FURTHER_WARM_UP = 0.2;

    @Param(Work.BALSA)
    public String product;

    /** Keys of cases of one setup, with spaces between them. */
    @Param("PUT:256")
    public String cases;

    @Param("30")
    public int warmUpSeconds;

    @Param("0.5")
    public double settleSeconds;

    @Param("3")
    public double measuredSeconds;

    /** Whether each process gets a {@link ProcessMeter}, which costs it a little time. */
    @Param("false")
    public boolean perProcess;

    private List<Case> schedule;
    private Deployment deployment;
    private List<ProcessHandle> processes;
    private int iteration;

    /** Starts the product. */
    @Setup
    public void start() throws Exception {
        schedule = Stream.of(cases.split(" ", -1)).map(Case::parse).toList();
        deployment = Deployment.start(schedule.get(0).work().setup(), product);
        // Each server is the only child of a shell.
        processes = Stream.concat(
                        Stream.of(ProcessHandle.current()),
                        ProcessHandle.current().children().flatMap(ProcessHandle::children))
                .toList();
    }

    /** Ends the product. */
    @TearDown
    public void stop() throws Exception {
        deployment.close();
    }

    /** Runs the warm-up, or the next case. A case that fails does not end the trial. */
    @Benchmark
    public void next() throws IOException, InterruptedException, TimeoutException {
        if (iteration++ == 0) {
            warmUp();
            return;
        }
        Case what = schedule.get((iteration - 2) % schedule.size());
        try {
            measure(what);
        } catch (IllegalStateException | TimeoutException e) {
            LOG.error("{} failed", what.label(), e);
            report(what.key(), FAILED, 1);
        }
    }

    private void warmUp() throws IOException, InterruptedException, TimeoutException {
        List<Work> works = schedule.stream()
                .map(what -> what.work().warmedUpBy())
                .distinct()
                .sorted(Comparator.reverseOrder())
                .toList();
        Load load = Load.prepare(new Case(works.get(0), Work.USUAL_IN_FLIGHT), deployment);
        long began = System.nanoTime();
        load.begin();
        reportEachSecond(Case.startOf(works.get(0)), load, began);
        load.end();
        for (Work work : works.subList(1, works.size())) {
            warmUpFurther(new Case(work, Work.USUAL_IN_FLIGHT));
        }
        // Only its own load makes clients wait for a lock.
        for (Case what : schedule) {
            if (what.work() == Work.HANDOVER) {
                warmUpFurther(what);
            }
        }
        // A low load takes branches that the compiler has left out, and it needs seconds to compile them.
        Case first = schedule.get(0);
        warmUpFurther(new Case(first.work().warmedUpBy(), first.inFlight()));
    }

    private void warmUpFurther(Case what) throws IOException, InterruptedException, TimeoutException {
        Load load = Load.prepare(what, deployment);
        load.begin();
        sleepUntil(System.nanoTime(), warmUpSeconds * FURTHER_WARM_UP);
        load.end();
    }

    private void reportEachSecond(String key, Load load, long began) throws InterruptedException {
        long before = 0;
        for (int second = 1; second <= warmUpSeconds; second++) {
            sleepUntil(began, second);
            long completed = load.completed();
            report(key, SECOND + second, (double) (completed - before));
            before = completed;
            if (second == FIRST_SECONDS) {
                report(key, RATE, completed / secondsSince(began));
            }
        }
    }

    private void measure(Case what) throws IOException, InterruptedException, TimeoutException {
        Load load = Load.prepare(what, deployment);
        List<ProcessMeter> meters = ProcessMeter.begin(perProcess ? processes : List.of());
        List<Map<String, Double>> used;
        load.begin();
        try {
            sleepUntil(System.nanoTime(), settleSeconds);
            measureWindow(what.key(), load);
        } finally {
            try {
                load.end();
            } finally {
                used = new ArrayList<>(ProcessMeter.end(meters));
            }
        }
        if (perProcess) {
            used.subList(1, used.size()).sort(Comparator.comparing(server -> -server.get(ProcessMeter.CPU)));
        }
        long operations = load.completed();
        for (int i = 0; i < used.size(); i++) {
            String process = PROCESSES.get(i);
            used.get(i).forEach((figure, total) -> report(what.key(), process + " " + figure, total / operations));
        }
    }

    private void measureWindow(String key, Load load) throws InterruptedException {
        long[] cpuBefore = cpuNanos();
        Latencies.current().discard();
        long before = load.completed();
        long began = System.nanoTime();
        sleepUntil(began, measuredSeconds);
        // On a busy machine, a short window may pass without a completion. Each operation has a timeout.
        while (load.completed() == before) {
            sleepUntil(System.nanoTime(), 0.01);
        }
        long count = load.completed() - before;
        double seconds = secondsSince(began);
        long[] cpuNanos = cpuNanos();
        Arrays.setAll(cpuNanos, i -> cpuNanos[i] - cpuBefore[i]);
        Histogram latencies = Latencies.current().take();
        report(key, RATE, count / seconds);
        report(key, P50, latencies.getValueAtPercentile(50) / 1e6);
        report(key, P999, latencies.getValueAtPercentile(99.9) / 1e6);
        report(key, CPU, LongStream.of(cpuNanos).sum() / 1e3 / count);
        LongStream.of(cpuNanos).skip(1).max().ifPresent(busiest -> report(key, SERVER_CPU, busiest / 1e3 / count));
    }

    /** Of each process, this one first. */
    private long[] cpuNanos() {
        return processes.stream().mapToLong(ProcessMeter::cpuNanos).toArray();
    }

    private static void report(String key, String figure, double value) {
        Findings.current().put(key + "/" + figure, value, "");
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static void sleepUntil(long beganNanos, double seconds) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(beganNanos + (long) (seconds * 1e9) - System.nanoTime());
    }
}
