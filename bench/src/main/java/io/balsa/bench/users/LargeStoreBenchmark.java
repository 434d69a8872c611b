package io.balsa.bench.users;

import io.balsa.bench.Findings;
import io.balsa.bench.Latencies;
import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaStores;
import io.balsa.bench.peer.Deadline;
import io.balsa.bench.store.StoreGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * What the size of a store costs: a new member, and for Balsa also restarts and disk space. A large store and one of a tenth of its size are
 * each loaded through a group of one member. The figures are {@link Findings} named {@code large/FIGURE}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@Fork(1)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
public class LargeStoreBenchmark {
    static final String KEY = "large";
    static final String NEW_MEMBER = "new member s";
    static final String SMALL_RESTART = "small restart ms";
    static final String LARGE_RESTART = "large restart ms";
    static final String STORE = "store MB";
    static final String TOTAL = "total MB";
    static final String MAX_OVERHEAD = "max overhead MB";
    static final int SMALLER_BY = 10;

    private static final int COMMAND_BYTES = 16_000;
    private static final int IN_FLIGHT = 128;
    private static final int PUTS_PER_DISK_SAMPLE = 500;
    private static final double MB = 1e6;

    @Param(Work.BALSA)
    public String product;

    @Param("1000")
    public int megabytes;

    /** Of each store. As many again come first, as a warm-up. */
    @Param("9")
    public int restarts;

    /** Loads the stores, and measures them. */
    @Benchmark
    public void measure() throws Exception {
        long largeKeys = (long) (megabytes * MB / COMMAND_BYTES);
        long smallKeys = largeKeys / SMALLER_BY;
        ScratchDirectory scratch = ScratchDirectory.create();
        Path smallData = scratch.path().toAbsolutePath().resolve("small");
        Path largeData = smallData.resolveSibling("large");
        try (StoreGroup small = Deployment.startStores(product, 1, smallData);
                StoreGroup large = Deployment.startStores(product, 1, largeData)) {
            load(small, smallKeys, smallData);
            load(large, largeKeys, largeData);
            if (small instanceof BalsaStores first && large instanceof BalsaStores second) {
                measureRestarts(first, smallKeys, second, largeKeys);
            }
            // The small store is the warm-up.
            secondsToAddMember(small, smallKeys);
            report(NEW_MEMBER, secondsToAddMember(large, largeKeys));
        } finally {
            scratch.delete();
        }
    }

    /** Puts the keys from 1 on with values that can't be compressed, and takes a snapshot. The disk use of the last load is reported. */
    private static void load(StoreGroup group, long keys, Path data) throws Exception {
        Path store = group instanceof BalsaStores balsa ? balsa.storeDirectory() : null;
        SplittableRandom random = new SplittableRandom(keys);
        Window puts = new Window(IN_FLIGHT);
        long maxOverhead = 0;
        for (long key = 1; key <= keys; key++) {
            byte[] command = new byte[COMMAND_BYTES];
            random.nextBytes(command);
            ByteBuffer.wrap(command).putLong(key);
            puts.submit(completion -> group.submit(command, completion), Latencies.current());
            if (key == keys - keys / 2) {
                // SOFAJRaft deletes its log only up to the snapshot before the last.
                puts.drain();
                group.snapshot();
            }
            if (store != null && key % PUTS_PER_DISK_SAMPLE == 0) {
                maxOverhead = Math.max(maxOverhead, bytesIn(data, store));
            }
        }
        puts.drain();
        group.snapshot();
        if (store != null) {
            long overhead = bytesIn(data, store);
            long own = bytesIn(store, null);
            report(STORE, own / MB);
            report(TOTAL, (own + overhead) / MB);
            report(MAX_OVERHEAD, Math.max(maxOverhead, overhead) / MB);
        }
    }

    /** @param excluded a directory, or null */
    private static long bytesIn(Path directory, Path excluded) throws IOException {
        AtomicLong bytes = new AtomicLong();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path below, BasicFileAttributes attributes) {
                return below.equals(excluded) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes.addAndGet(attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                // The member is running, and deletes files.
                return failure instanceof NoSuchFileException
                        ? FileVisitResult.CONTINUE
                        : super.visitFileFailed(file, failure);
            }
        });
        return bytes.get();
    }

    /** The two take turns, so that neither meets a warmer JVM. */
    private void measureRestarts(BalsaStores small, long smallKey, BalsaStores large, long largeKey) {
        long[] smallNanos = new long[restarts];
        long[] largeNanos = new long[restarts];
        for (int turn = 0; turn < 2 * restarts; turn++) {
            smallNanos[turn % restarts] = small.restart(smallKey);
            largeNanos[turn % restarts] = large.restart(largeKey);
        }
        report(SMALL_RESTART, median(smallNanos) / 1e6);
        report(LARGE_RESTART, median(largeNanos) / 1e6);
    }

    private static long median(long[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }

    /** From the request to add it until its own store has the last put. */
    private static double secondsToAddMember(StoreGroup group, long lastKey) throws Exception {
        StoreGroup.NewMember member = group.startMember();
        long began = System.nanoTime();
        Future<?> added = member.add();
        Deadline.in(StoreGroup.TIMEOUT).await("the new member's store", () -> member.contains(lastKey));
        double seconds = (System.nanoTime() - began) / 1e9;
        added.get(StoreGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return seconds;
    }

    private static void report(String figure, double value) {
        Findings.current().put(KEY + "/" + figure, value, "");
    }
}
