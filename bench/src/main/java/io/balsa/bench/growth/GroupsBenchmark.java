package io.balsa.bench.growth;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.ContinuationLoop;
import io.balsa.bench.JvmFlags;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.balsa.BalsaShards;
import io.balsa.bench.balsa.EmbeddedGroup;
import io.balsa.bench.peer.SofaJRaftShards;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.node.RaftOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Param;

/** Commands to many groups on three hosts, each group in turn, through the public API: the rate of all together. */
@Fork(
        value = 1,
        jvmArgsPrepend = {JvmFlags.LARGE_MIN_HEAP, JvmFlags.LARGE_MAX_HEAP})
public class GroupsBenchmark extends LoadBenchmark {
    /** Where Balsa's logs are. */
    public enum Log {
        /** In one place per host of {@code RaftGroups}, with one sync for all. */
        SHARED,
        /** Each group is a separate {@code RaftGroup}. */
        OWN
    }

    /** Or {@code sofa-jraft}. */
    @Param("balsa-group")
    public String product;

    @Param({"1", "10", "100"})
    public int groups;

    @Param({"FSYNC", "MEMORY"})
    public Setting.Durability durability;

    @Param("SHARED")
    public Log log;

    /** In all groups together. */
    @Param("256")
    public int outstanding;

    @Param("128")
    public int payloadBytes;

    private final List<ReplicationGroup> targets = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();
    private byte[] command;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        if (product.equals("sofa-jraft")) {
            targets.add(closeLater(SofaJRaftShards.start(groups, durability, directory)));
        } else if (!product.matches("balsa(-group)?")) {
            throw new IllegalArgumentException("product must be balsa-group or sofa-jraft: " + product);
        } else if (log == Log.SHARED) {
            targets.add(closeLater(BalsaShards.start(groups, durability, directory)));
        } else {
            for (int i = 0; i < groups; i++) {
                Setting setting = new Setting(3, durability, Setting.Network.TCP, directory.resolve("group-" + i));
                targets.add(closeLater(EmbeddedGroup.start(
                        setting,
                        true,
                        member -> member.options(
                                raft -> raft.maxCachedBytes(RaftOptions.DEFAULT.maxCachedBytes() / groups)))));
            }
        }
        command = new byte[payloadBytes];
        return new ContinuationLoop(outstanding);
    }

    @Benchmark
    public void replicate() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        targets.get(Math.floorMod(next.getAndIncrement(), targets.size())).submit(command, completion);
    }
}
