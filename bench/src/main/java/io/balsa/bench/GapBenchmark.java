package io.balsa.bench;

import io.balsa.bench.lock.ServerProcesses;
import io.balsa.bench.replication.MemberRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * The longest gap that a writer sees when the leader of three processes stops. An iteration is one failover.
 *
 * <p>The result is the finding {@link #GAP}. JMH's own score also covers the time in which a stopping leader still serves, and its exit.
 */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public abstract class GapBenchmark extends OwnJvmBenchmark {
    /** The finding that reports take as the score. */
    public static final String GAP = "gap";

    protected static final int MEMBERS = 3;

    @Param("8")
    public int writers;

    private ServerProcesses processes;
    private Writers load;
    private List<MemberRole> roles;

    /** The processes that have started since the last warm-up. */
    private int coldProcesses = MEMBERS;

    /** Starts the members, which are closed after the trial. */
    protected abstract ServerProcesses start(Path directory) throws Exception;

    /** Asks a member. */
    protected abstract MemberRole roleOf(int member);

    /** Opens a client that can outlive this leader. */
    protected abstract Writers.Client connect(int leader) throws IOException;

    /** Whether the members have a JIT compiler to wait for. */
    protected boolean needsWarmUp() {
        return true;
    }

    @Setup
    public final void startMembers() throws Exception {
        processes = start(newDirectory());
    }

    /** Restarts the last leader, and leaves the members under load. Each new JVM adds the time limit of one warm-up. */
    @Setup(Level.Iteration)
    public final void warmUp() throws Exception {
        coldProcesses += processes.restartStopped();
        awaitAllMembers();
        load = new Writers(connect(leader()), writers, System::nanoTime);
        if (coldProcesses > 0 && needsWarmUp()) {
            WarmUp warmUp = WarmUp.run(load::awaitResponse, coldProcesses * WarmUp.limitSeconds());
            Findings.current().put(WarmUp.FLAT, warmUp.flat() ? 1 : 0, "");
        } else {
            WarmUp.run(load::awaitResponse, 1);
        }
        coldProcesses = 0;
        awaitAllMembers();
        load.takeLongestGapNanos();
    }

    private void awaitAllMembers() throws IOException, InterruptedException {
        processes.await("a leader with two followers", () -> {
            roles = IntStream.range(0, MEMBERS).mapToObj(this::roleOf).toList();
            return roles.contains(MemberRole.LEADER)
                    && Collections.frequency(roles, MemberRole.FOLLOWER) == MEMBERS - 1;
        });
    }

    protected final int leader() {
        return roles.indexOf(MemberRole.LEADER);
    }

    /** Sends {@code KILL} or {@code TERM} to the leader's process, and records the gap. */
    protected final void signalLeader(String signal) throws IOException, InterruptedException {
        processes.stop(leader(), signal);
        recordGap();
    }

    /** Records the gap while the leader is silent and closes no socket, as on a lost host. Then kills it. */
    protected final void freezeLeader() throws IOException, InterruptedException {
        processes.freeze(leader());
        recordGap();
        processes.stop(leader(), "KILL");
    }

    /** Must be called when the old leader is gone, so that only its successor can respond to the writes that this waits for. */
    protected final void recordGap() throws InterruptedException {
        long nanos = load.takeLongestGapNanos();
        latencies.record(nanos);
        Findings.current().put(GAP, nanos / 1e6, "ms/op");
    }

    @TearDown(Level.Iteration)
    public final void stopWriters() throws InterruptedException {
        load.close();
    }
}
