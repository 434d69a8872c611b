package io.balsa.bench.growth;

import com.sun.management.ThreadMXBean;
import io.balsa.bench.ClosedLoop;
import io.balsa.bench.Findings;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaGroup;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.adapter.LogStorageKind;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    private Map<String, Long> before;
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
        before = allocatedBytes();
    }

    /** Tells what each command took. */
    @TearDown(Level.Iteration)
    public void tellAllocation() throws TimeoutException {
        window.drain();
        Map<String, Long> sums = new HashMap<>();
        allocatedBytes().forEach((thread, bytes) -> {
            String other = thread.equals(Thread.currentThread().getName()) ? "client" : "others";
            String role = ofLeader.matcher(thread).find() ? "leader" : other;
            sums.merge(role, Math.max(0, bytes - before.getOrDefault(thread, 0L)), Long::sum);
        });
        sums.forEach((role, bytes) -> Findings.current().put(role + "Bytes", (double) bytes / commands, "B"));
    }

    private static Map<String, Long> allocatedBytes() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        return Arrays.stream(threads.dumpAllThreads(false, false, 0))
                .collect(Collectors.toMap(
                        ThreadInfo::getThreadName,
                        thread -> threads.getThreadAllocatedBytes(thread.getThreadId()),
                        Long::sum));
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
