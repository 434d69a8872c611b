package io.balsa.bench.growth;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.Findings;
import io.balsa.bench.Heap;
import io.balsa.bench.JvmFlags;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaGroup;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.node.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * A minute of load on three nodes that share a heap of 256 MB. Counts full collections, and tells how much memory is in use
 * afterwards. With a follower that stands still, it shows that the messages to this follower do not pile up: else the run ends with an
 * OutOfMemoryError.
 */
@Fork(
        value = 1,
        jvmArgsPrepend = {JvmFlags.NO_ANALYTICS, JvmFlags.COLLECTOR, JvmFlags.SMALL_MIN_HEAP, JvmFlags.SMALL_MAX_HEAP})
@Warmup(iterations = 1, time = 5)
@Measurement(iterations = 1, time = 60)
public class SmallHeapBenchmark extends LoadBenchmark {
    private static final int NODES = 3;
    private static final double MEGABYTE = 1 << 20;
    /** With one follower stopped, a leader whose other one pauses for longer would step down, and the run be over. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    /** The state of one follower. */
    public enum Follower {
        RUNS,
        /** It is closed: its connections end, and none can be made. */
        CLOSED,
        /** It stands still: its connections stay open, and it reads nothing from them. */
        HELD
    }

    @Param({"RUNS", "CLOSED", "HELD"})
    public Follower follower;

    @Param("FSYNC")
    public Setting.Durability durability;

    @Param("4096")
    public int outstanding;

    @Param("128")
    public int payloadBytes;

    private BalsaGroup group;
    private Window window;
    private byte[] command;
    private long before;

    /** Starts the group. */
    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        group = closeLater(BalsaGroup.build(
                new Setting(NODES, durability, Setting.Network.TCP, directory),
                LogStorageKind.SEGMENT,
                new BalsaGroup.Variation(
                        RaftOptions.builder().electionTimeout(ELECTION_TIMEOUT).build(), UnaryOperator.identity())));
        group.start();
        command = new byte[payloadBytes];
        window = new Window(outstanding);
        return window;
    }

    @Override
    protected void warmedUp() {
        RaftNode stopped = group.nodes().stream()
                .filter(node -> node != group.leader())
                .findFirst()
                .orElseThrow();
        if (follower == Follower.CLOSED) {
            stopped.close();
        } else if (follower == Follower.HELD) {
            closeLater(group.hold(stopped));
        }
    }

    /** Begins to count. */
    @Setup(Level.Iteration)
    public void beginCounting() {
        before = Heap.fullCollections();
    }

    /** Tells what the collector had to do, and what it leaves. */
    @TearDown(Level.Iteration)
    public void tellMemory() throws TimeoutException {
        window.drain();
        long after = Heap.fullCollections();
        Findings.current().put("fullCollections", (double) (after - before), "in all");
        Findings.current().put("inUse", Heap.usedBytes() / MEGABYTE, "MB");
    }

    @Benchmark
    public void replicate() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        group.submit(command, completion);
    }
}
