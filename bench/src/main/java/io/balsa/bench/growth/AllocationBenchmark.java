package io.balsa.bench.growth;

import io.balsa.bench.AllocatedBytes;
import io.balsa.bench.ClosedLoop;
import io.balsa.bench.Findings;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaGroup;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.adapter.LogStorageKind;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * The bytes that a command allocates: on the leader's threads, on the client's thread, and on the followers'.
 * JMH's {@code -prof gc} tells the sum only, since all are in one JVM.
 */
public class AllocationBenchmark extends LoadBenchmark {
    private static final int NODES = 3;

    @Param({"FSYNC", "MEMORY"})
    public Setting.Durability durability;

    @Param("TCP")
    public Setting.Network network;

    @Param({"1", "16", "256"})
    public int outstanding;

    @Param("128")
    public int payloadBytes;

    private BalsaGroup group;
    private Window window;
    private byte[] command;
    private Pattern ofLeader;
    private AllocatedBytes before;
    private long commands;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        group = closeLater(
                BalsaGroup.start(new Setting(NODES, durability, network, directory), LogStorageKind.SEGMENT));
        command = new byte[payloadBytes];
        // The names of its threads end with the name of the node, some with a number behind it.
        ofLeader = Pattern.compile("-" + Pattern.quote(group.leader().id().value()) + "(-\\d+)?$");
        window = new Window(outstanding);
        return window;
    }

    /** Begins to count. */
    @Setup(Level.Iteration)
    public void beginCounting() {
        commands = 0;
        before = AllocatedBytes.now();
    }

    /** Tells what each command took. */
    @TearDown(Level.Iteration)
    public void tellAllocation() throws TimeoutException {
        window.drain();
        AllocatedBytes after = AllocatedBytes.now();
        long leader = after.since(before, ofLeader.asPredicate());
        long client = after.since(before, Thread.currentThread().getName()::equals);
        long all = after.since(before, name -> true);
        Findings.current().put("leaderBytes", (double) leader / commands, "B");
        Findings.current().put("clientBytes", (double) client / commands, "B");
        Findings.current().put("othersBytes", (double) (all - leader - client) / commands, "B");
    }

    @Benchmark
    public void replicate() {
        commands++;
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        group.submit(command, completion);
    }
}
