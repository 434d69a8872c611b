package io.balsa.bench.parts;

import io.balsa.bench.GapBenchmark;
import io.balsa.bench.Writers;
import io.balsa.bench.cluster.ServerProcess;
import io.balsa.bench.lock.ServerProbe;
import io.balsa.bench.lock.ServerProcesses;
import io.balsa.bench.replication.MemberRole;
import io.balsa.bench.replication.RemoteGroup;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;

/** The gap in the commits of a Raft library's remote client, at an election timeout of 500 ms. */
public class GroupGapBenchmark extends GapBenchmark {
    @Param({"balsa-group", "sofa-jraft"})
    public String library;

    private ServerProcesses members;
    private RemoteGroup group;

    /** The first three are for requests to a {@link MemberProcess}, and the others are the group's. */
    private List<Integer> ports;

    @Override
    protected ServerProcesses start(Path directory) throws IOException {
        ports = LocalPorts.free(2 * MEMBERS);
        List<Integer> groupPorts = ports.subList(MEMBERS, ports.size());
        group = MemberProcess.group(library, groupPorts);
        members = closeLater(new ServerProcesses());
        for (int i = 0; i < MEMBERS; i++) {
            List<String> command = new ArrayList<>(ServerProcess.java(
                    // A killed JVM leaves its copy of RocksDB's native library behind.
                    "-Djava.io.tmpdir=" + directory,
                    MemberProcess.class.getName(),
                    library,
                    directory.toString(),
                    String.valueOf(i),
                    String.valueOf(ports.get(i))));
            groupPorts.forEach(port -> command.add(String.valueOf(port)));
            members.start(command, directory.resolve(i + ".log"));
        }
        return members;
    }

    @Override
    protected MemberRole roleOf(int member) {
        String response = ServerProbe.ask(ports.get(member), MemberProcess.SERVE);
        return response.isEmpty() ? MemberRole.NOT_READY : MemberRole.valueOf(response);
    }

    @Override
    protected Writers.Client connect(int leader) {
        return group.connect();
    }

    @Benchmark
    @Warmup(iterations = 0)
    @Measurement(iterations = 5)
    public void kill() throws Exception {
        signalLeader("KILL");
    }

    @Benchmark
    @Warmup(iterations = 0)
    @Measurement(iterations = 5)
    public void freeze() throws Exception {
        freezeLeader();
    }

    /** The member restarts in its JVM, so the code of a handover gets warm too. */
    @Benchmark
    @Warmup(iterations = 3)
    @Measurement(iterations = 10)
    public void stop() throws Exception {
        members.await("a closed leader", () -> ServerProbe.ask(ports.get(leader()), MemberProcess.CLOSE)
                .equals(MemberProcess.CLOSED));
        recordGap();
    }
}
