package io.balsa.bench.store;

import io.balsa.bench.Findings;
import io.balsa.bench.Latencies;
import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaStores;
import io.balsa.bench.peer.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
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
import org.openjdk.jmh.infra.BenchmarkParams;

/** What the size of a store costs: a new member, and for Balsa also a restart and disk space. A group of one member loads the store. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
// By default, SOFAJRaft grows the buffer for each chunk of a snapshot in steps of 1 KiB, and copies it each time.
@Fork(value = 1, jvmArgsPrepend = "-Djraft.byte_buf.size=131072")
public class LargeStoreBenchmark {

    private static final int COMMAND_BYTES = 16_000;
    private static final int IN_FLIGHT = 128;
    private static final int PUTS_PER_DISK_SAMPLE = 500;
    private static final double MB = 1e6;

    /** For {@link #addMember} also {@code sofa-jraft} or {@code ratis}. */
    @Param("balsa-group")
    public String product;

    @Param("1000")
    public double megabytes;

    private ScratchDirectory scratch;
    private StoreGroup loaded;
    private StoreGroup.NewMember joining;
    private long lastKey;

    /** Loads the store. A new member for a tenth of its size is the warm-up. */
    @Setup(Level.Trial)
    public void start() throws Exception {
        scratch = ScratchDirectory.create();
        open("small", megabytes / 10);
        joining = loaded.startMember();
        addMember();
        loaded.close();
        open("large", megabytes);
        // Those of the puts would pass for the latencies of the benchmark.
        Latencies.current().discard();
    }

    private void open(String name, double size) throws Exception {
        Path data = scratch.path().toAbsolutePath().resolve(name);
        lastKey = Math.max(2, (long) (size * MB / COMMAND_BYTES));
        loaded = StoreGroup.start(product, 1, data);
        load(loaded, lastKey, data);
    }

    /** Does what is not part of the time. */
    @Setup(Level.Invocation)
    public void prepare(BenchmarkParams benchmark) throws Exception {
        if (benchmark.getBenchmark().endsWith("restart")) {
            ((BalsaStores) loaded).stop();
        } else {
            joining = loaded.startMember();
        }
    }

    @TearDown(Level.Trial)
    public void end() throws IOException {
        loaded.close();
        scratch.delete();
    }

    /** From the request until the new member's store has the last put. */
    @Benchmark
    @Warmup(iterations = 0)
    @Measurement(iterations = 1)
    public void addMember() throws Exception {
        Future<?> added = joining.add();
        Deadline.in(StoreGroup.TIMEOUT).await("the new member's store", () -> joining.contains(lastKey));
        added.get(StoreGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** From the start until a linearizable read. */
    @Benchmark
    @Warmup(iterations = 9)
    @Measurement(iterations = 9)
    public void restart() {
        Findings.current().put("RocksDB.open", ((BalsaStores) loaded).restart(lastKey) / 1e6, "ms");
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
            puts.operate(completion -> group.submit(command, completion), Latencies.current());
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
            Findings.current().put("store", own / MB, "MB");
            Findings.current().put("disk use", (own + overhead) / MB, "MB");
            Findings.current().put("peak outside the store", Math.max(maxOverhead, overhead) / MB, "MB");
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
}
