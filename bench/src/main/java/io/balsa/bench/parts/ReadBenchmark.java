package io.balsa.bench.parts;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaGroup;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.node.RaftNode;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;

/** Reads at the leader of three nodes, asked in its JVM: nothing is written meanwhile, and the state machine only counts. */
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 3, time = 3)
public class ReadBenchmark extends LoadBenchmark {
    private static final int NODES = 3;
    private static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(5);
    private static final byte[] QUERY = {};

    /** LINEARIZABLE is by ReadIndex. */
    @Param({"LINEARIZABLE", "LEASE", "SESSION", "LOCAL"})
    public ReadConsistency consistency;

    @Param({"1", "256"})
    public int outstanding;

    @Param("TCP")
    public Setting.Network network;

    /** Of what was written before: a read itself needs no disk. */
    @Param({"FSYNC", "MEMORY"})
    public Setting.Durability durability;

    private RaftNode leader;
    private ClientRequest.Read request;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        leader = closeLater(
                        BalsaGroup.start(new Setting(NODES, durability, network, directory), LogStorageKind.SEGMENT))
                .leader();
        // A session that has seen the last write.
        request = new ClientRequest.Read(consistency, leader.status().lastApplied(), QUERY, TIMEOUT_MILLIS);
        return new Window(outstanding);
    }

    @Benchmark
    public void read() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        CompletableFuture<?> unused = leader.submit(request)
                .whenComplete((response, failure) -> completion.done(
                        response instanceof ClientResponse.Answer
                                ? null
                                : new IllegalStateException(String.valueOf(response), failure)));
    }
}
