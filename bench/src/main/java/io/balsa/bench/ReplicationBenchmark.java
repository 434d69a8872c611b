package io.balsa.bench;

import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.ReplicationProduct;
import io.balsa.bench.replication.Setting;
import java.nio.file.Path;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** Commands through a group whose members are all in this JVM. An operation is over when its command is committed and applied. */
public class ReplicationBenchmark extends LoadBenchmark {
    /** See {@link Products#all()}. MicroRaft needs {@code durability=MEMORY} and {@code network=SAME_JVM}. */
    @Param({
        "balsa",
        "balsa-group",
        "balsa-chronicle",
        "jgroups-raft",
        "sofa-jraft",
        "ratis",
        "aeron-cluster",
        "zookeeper"
    })
    public String product;

    @Param("3")
    public int nodes;

    @Param({"FSYNC", "MEMORY"})
    public Setting.Durability durability;

    @Param("TCP")
    public Setting.Network network;

    @Param({"1", "16", "256"})
    public int outstanding;

    @Param("128")
    public int payloadBytes;

    @Param("THREAD")
    public ClosedLoop.Client next;

    private ReplicationGroup group;
    private byte[] command;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        Setting setting = new Setting(nodes, durability, network, directory);
        ReplicationProduct measured = Products.named(product);
        if (!measured.supports(setting)) {
            throw new IllegalArgumentException(
                    product + " does not run with " + durability + " and " + network + "; see bench/README.md");
        }
        group = closeLater(measured.start(setting));
        command = new byte[payloadBytes];
        return ClosedLoop.of(next, outstanding);
    }

    @Benchmark
    public void replicate() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        if (next != ClosedLoop.Client.VIRTUAL_THREADS || rate > 0) {
            group.submit(command, completion);
            return;
        }
        Throwable failure = null;
        try {
            group.call(command);
        } catch (Exception e) {
            failure = e;
        }
        completion.done(failure);
    }
}
