package io.balsa.bench.users;

import io.balsa.bench.ContinuationLoop;
import io.balsa.bench.Latencies;
import io.balsa.bench.Products;
import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.EmbeddedGroup;
import io.balsa.bench.cluster.ServerCluster;
import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.bench.replication.Setting.Network;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The JVM of one trial of {@link AsUsers}. The completion of each operation starts the next one. It prints how many were completed in each second
 * since its own start, and then the figures of each load. At servers, it then measures the small loads again, since compilers were busy at
 * first. After puts at Balsa's servers, it prints the first seconds of a new leader.
 */
final class UserTrial {
    static final String SECOND = "@second";
    static final String LOAD = "@load";
    static final String NEW_LEADER = "@leader";
    static final List<Load> LOADS = List.of(
            new Load(1, false), new Load(16, false), new Load(256, false), new Load(1, true), new Load(16, true));
    static final int NEW_LEADER_SECONDS = 5;

    private static final int WARM_UP_LOAD = 256;
    private static final int VALUES = 1024;
    /** So many that a name is free again when its turn comes. */
    private static final int LOCKS = 1 << 16;

    private static final byte[] CONTENT = new byte[128];
    private static final byte[] LARGE_CONTENT = new byte[1024];
    private static final EncryptionKeys KEYS = EncryptionKeys.of(EncryptionKey.parse("5a".repeat(32)));

    private final Latencies latencies = Latencies.current();
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private Optional<Runnable> changeOfLeader = Optional.empty();

    /** How long each part of the trial takes, in seconds. */
    record Lengths(int warmUp, int settle, int measure) {}

    /** @param isLater whether it repeats an earlier load, for half of the time and without settling */
    record Load(int underWay, boolean isLater) {
        /** One word. */
        String name() {
            return underWay + (isLater ? "-later" : "");
        }
    }

    private UserTrial() {}

    /**
     * Runs the trial, and ends the JVM. After a failure, threads of the product may still run.
     *
     * @param arguments the work, the product, and the {@link Lengths}
     */
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) {
        int exitCode = 1;
        try {
            run(arguments);
            exitCode = 0;
        } catch (Exception failure) {
            failure.printStackTrace(System.out);
        } finally {
            System.exit(exitCode);
        }
    }

    private static void run(String[] arguments) throws Exception {
        UserTrial trial = new UserTrial();
        ScratchDirectory directory = ScratchDirectory.create();
        trial.parts.push(directory::delete);
        try {
            Work work = Work.valueOf(arguments[0]);
            trial.run(
                    work,
                    trial.open(work, arguments[1], directory.path().toAbsolutePath()),
                    new Lengths(
                            Integer.parseInt(arguments[2]),
                            Integer.parseInt(arguments[3]),
                            Integer.parseInt(arguments[4])));
        } finally {
            while (!trial.parts.isEmpty()) {
                trial.parts.pop().close();
            }
        }
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    private Window.Operation open(Work work, String product, Path directory) throws Exception {
        if (work.replicates()) {
            Setting setting = new Setting(
                    3, work == Work.REPLICATE_DURABLY ? Durability.FSYNC : Durability.MEMORY, Network.TCP, directory);
            ReplicationGroup group = keep(
                    switch (product) {
                        case Work.BALSA, Work.LARGE -> EmbeddedGroup.start(setting, member -> {});
                        case Work.ENCRYPTED -> EmbeddedGroup.start(setting, member -> member.encryption(KEYS));
                        case Work.QUICK -> EmbeddedGroup.start(setting, RaftGroup.Builder::quickContinuations);
                        case Work.BARE, Work.BARE_LARGE -> new BareGroup(directory);
                        default -> Products.named(product).start(setting);
                    });
            byte[] command = product.endsWith(Work.LARGE) ? LARGE_CONTENT : CONTENT;
            return completion -> group.submit(command, completion);
        }
        Backend backend =
                switch (product) {
                    case Work.BALSA -> Backend.NATIVE;
                    case Work.THREE_REDIS -> Backend.REDIS;
                    default -> Backend.valueOf(product.toUpperCase(Locale.ROOT));
                };
        LockService servers = keep(backend.serve(directory));
        if (product.equals(Work.THREE_REDIS)) {
            RedisReplicas.attach(
                    servers.address(), List.of(startRedis(directory.resolve("b")), startRedis(directory.resolve("c"))));
            tell("# That server has two replicas now. They sync always too, but it does not wait for them.");
        }
        ValueWriter client = keep(ValueWriter.connect(backend, servers.address()));
        if (work == Work.PUT && backend == Backend.NATIVE) {
            changeOfLeader = Optional.of(() -> ServerCluster.transferLeadership(servers.address()));
        }
        AtomicInteger number = new AtomicInteger();
        Window.Operation put =
                completion -> client.put("key-" + number.getAndIncrement() % VALUES, CONTENT, completion);
        return switch (work) {
            case PUT -> put;
            case LOCK ->
                completion -> client.lock("lock-" + Math.floorMod(number.getAndIncrement(), LOCKS), completion);
            default -> {
                Window writes = new Window(WARM_UP_LOAD);
                for (int i = 0; i < VALUES; i++) {
                    writes.submit(put, latencies);
                }
                writes.drain();
                yield completion -> client.get("key-" + Math.floorMod(number.getAndIncrement(), VALUES), completion);
            }
        };
    }

    /** Returns its address. */
    private String startRedis(Path directory) throws Exception {
        return keep(Backend.REDIS.start(Files.createDirectory(directory))).address();
    }

    private void run(Work work, Window.Operation operation, Lengths lengths) throws Exception {
        long beganNanos = System.nanoTime()
                - TimeUnit.MILLISECONDS.toNanos(
                        ManagementFactory.getRuntimeMXBean().getUptime());
        ContinuationLoop warmUp = new ContinuationLoop(WARM_UP_LOAD);
        warmUp.begin(operation, latencies);
        long idleSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
        tellEachSecond(SECOND, warmUp, beganNanos, idleSeconds + lengths.warmUp());
        for (Load load : LOADS) {
            if (!load.isLater()) {
                measure(operation, load, Duration.ofSeconds(lengths.settle()), Duration.ofSeconds(lengths.measure()));
            } else if (!work.replicates()) {
                measure(
                        operation,
                        load,
                        Duration.ZERO,
                        Duration.ofSeconds(lengths.measure()).dividedBy(2));
            }
        }
        if (changeOfLeader.isPresent()) {
            changeOfLeader.get().run();
            ContinuationLoop loop = new ContinuationLoop(WARM_UP_LOAD);
            long changedNanos = System.nanoTime();
            loop.begin(operation, latencies);
            tellEachSecond(NEW_LEADER, loop, changedNanos, NEW_LEADER_SECONDS);
        }
    }

    private void tellEachSecond(String mark, ContinuationLoop loop, long beganNanos, long seconds) throws Exception {
        long before = 0;
        for (long second = 1; second <= seconds; second++) {
            sleepUntil(beganNanos + TimeUnit.SECONDS.toNanos(second));
            long over = loop.over();
            tell("%s %d %d", mark, second, over - before);
            before = over;
        }
        loop.drain();
    }

    private void measure(Window.Operation operation, Load load, Duration settle, Duration length) throws Exception {
        ContinuationLoop loop = new ContinuationLoop(load.underWay());
        loop.begin(operation, latencies);
        sleepUntil(System.nanoTime() + settle.toNanos());
        long processorBefore = processorNanos();
        latencies.discard();
        long overBefore = loop.over();
        long began = System.nanoTime();
        sleepUntil(began + length.toNanos());
        long count = loop.over() - overBefore;
        double seconds = (double) (System.nanoTime() - began) / TimeUnit.SECONDS.toNanos(1);
        Histogram times = latencies.take();
        long processorNanos = processorNanos() - processorBefore;
        loop.drain();
        tell(
                "%s %s %.0f %.3f %.3f %.2f",
                LOAD,
                load.name(),
                count / seconds,
                millis(times.getValueAtPercentile(50)),
                millis(times.getValueAtPercentile(99.9)),
                processorNanos / 1e3 / Math.max(1, count));
    }

    /** The processor time of this JVM and of the servers that it has started. Processes that have ended are missing. */
    private static long processorNanos() {
        return Stream.concat(
                        Stream.of(ProcessHandle.current()),
                        ProcessHandle.current().descendants())
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    private static double millis(long nanos) {
        return (double) nanos / TimeUnit.MILLISECONDS.toNanos(1);
    }

    private void sleepUntil(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
    }

    // Its output is its result.
    @SuppressWarnings("SystemOut")
    private static void tell(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
