package io.balsa.bench.parts;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.DelayedLinks;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaGroup;
import io.balsa.bench.balsa.EmbeddedGroup;
import io.balsa.bench.peer.SofaJRaftReads;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;

/** Asynchronous reads at one of three nodes, asked in its JVM: nothing is written meanwhile, and the state machine only counts. */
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

    /** Also {@code balsa-group} and {@code sofa-jraft}, which always use TCP. */
    @Param("balsa")
    public String library;

    @Param("LEADER")
    public Role member;

    private Consumer<ReplicationGroup.Completion> read;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        Setting setting = new Setting(NODES, durability, network, directory);
        boolean onLeader = member == Role.LEADER;
        read = switch (library) {
            case "balsa" -> readsOfNode(closeLater(BalsaGroup.start(setting, LogStorageKind.SEGMENT)));
            case "balsa-group" -> {
                RaftGroup<?> group = closeLater(EmbeddedGroup.start(setting, onLeader, options -> {}))
                        .member();
                yield operation(() -> group.read(consistency, state -> QUERY));
            }
            case "sofa-jraft" -> {
                SofaJRaftReads reads =
                        closeLater(SofaJRaftReads.start(setting, onLeader, consistency, new DelayedLinks(0)));
                yield operation(() -> reads.read(() -> QUERY));
            }
            default ->
                throw new IllegalArgumentException(
                        "can't read from " + library + "; use balsa, balsa-group or sofa-jraft");
        };
        return new Window(outstanding);
    }

    private Consumer<ReplicationGroup.Completion> readsOfNode(BalsaGroup group) {
        RaftNode node = group.nodes().stream()
                .filter(each -> each.status().role() == member)
                .findFirst()
                .orElseThrow();
        // A session that has seen the last write.
        ClientRequest.Read request =
                new ClientRequest.Read(consistency, group.leader().status().lastApplied(), QUERY, TIMEOUT_MILLIS);
        return completion -> {
            CompletableFuture<?> unused = node.submit(request)
                    .whenComplete((response, failure) -> completion.done(
                            response instanceof ClientResponse.Answer
                                    ? null
                                    : new IllegalStateException(String.valueOf(response), failure)));
        };
    }

    private static Consumer<ReplicationGroup.Completion> operation(Supplier<CompletableFuture<?>> call) {
        return completion -> {
            var unused = call.get().whenComplete((result, failure) -> completion.done(failure));
        };
    }

    @Benchmark
    public void read() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        read.accept(completion);
    }
}
