package io.balsa.simulation.internal.cluster;

import static io.balsa.simulation.internal.cluster.ReadingCluster.MILLI;
import static io.balsa.simulation.internal.cluster.ReadingCluster.WRITE;
import static io.balsa.simulation.internal.cluster.ReadingCluster.submit;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.group.reads.FunctionReads;
import io.balsa.raft.internal.node.NodeBatches;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.CounterMachine;
import io.balsa.simulation.SimulationResult;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Each member embeds an application that reads its counter with functions, as {@code RaftGroup.read} does. Bursts of
 * reads form batches, while commands commit, a follower lags, and the leader is cut off or hands over. In half of the
 * seeds each state has a thread of its own, which is often late.
 */
public final class SimulatedReadBatches {
    private static final long MICRO = 1_000;

    /** A long timeout lets reads join a batch for a long time, and a short one expires while there is no leader. */
    private static final long[] TIMEOUTS_NANOS = {60_000 * MILLI, 60_000 * MILLI, 100 * MILLI};

    private final ReadingCluster group;
    private final SplittableRandom random;
    private final boolean hasStateThreads;

    /** The highest value that any member's counter has had. */
    private long highest;

    private boolean isRunning;
    private long pending;
    long served;
    long timedOut;
    long requests;

    public SimulatedReadBatches(long seed) {
        hasStateThreads = Math.floorMod(seed, 4) >= 2;
        group = new ReadingCluster(seed, 3 + 2 * Math.floorMod(seed, 2), 2 * MILLI, MILLI, 20, 0, Member::new);
        random = group.world.random("batches");
    }

    /** Runs the seed. Call it once. The result's operations are the served reads. */
    public SimulationResult run() {
        return group.run(() -> {
            isRunning = true;
            keepWriting();
            for (int i = 0; i < 6; i++) {
                inject();
            }
            isRunning = false;
            group.await(() -> pending == 0, "a read has not completed");
            return served;
        });
    }

    private void inject() {
        SimulatedNetwork network = group.cluster.network();
        SimulatedNode leader = group.leader();
        SimulatedNode follower = group.followers().get(0);
        switch (random.nextInt(4)) {
            case 0 -> submit(leader, new ClientRequest.TransferLeadership(Optional.of(follower.id())));
            case 1 -> group.cluster.nodes().forEach(other -> network.cut(other.index(), leader.index()));
            default -> network.clog(leader.index(), follower.index(), group.world.nowNanos() + 40 * MILLI);
        }
        group.pass(300);
        network.mendAll();
        group.await(
                () -> group.cluster.nodes().stream()
                        .allMatch(node -> node.leader().isPresent()),
                "no leader");
        group.pass(50);
    }

    private void keepWriting() {
        if (isRunning) {
            group.cluster.nodes().forEach(node -> submit(node, WRITE));
            group.world.after(random.nextLong(8 * MILLI), this::keepWriting);
        }
    }

    private void require(boolean condition, String invariant, String otherwise) {
        if (!condition) {
            throw group.world.fail(invariant, otherwise);
        }
    }

    private final class Member extends CounterMachine implements EmbeddingMachine, Timer {
        private FunctionReads<Member> reads;
        private long lateUntilNanos;

        @Override
        public byte[] apply(LogEntry entry) {
            byte[] result = super.apply(entry);
            highest = Math.max(highest, value());
            return result;
        }

        @Override
        public TaskRunner beside(TaskRunner ofNode) {
            return name -> hasStateThreads && name.startsWith("balsa-apply")
                    ? new LateSlot(ofNode.slot(name), this)
                    : ofNode.slot(name);
        }

        @Override
        public StateMachine forNode(StateMachine watched) {
            return hasStateThreads ? new OnOwnThread(watched) : watched;
        }

        @Override
        public void embed(SimulatedNode server, RaftNode node, BooleanSupplier isGone) {
            RaftClient client = new RaftClientBuilder()
                    .service(server.clientAddress(), node)
                    .timer(this)
                    .executor(task -> schedule(MICRO, task))
                    .seed(random.nextLong())
                    .build();
            reads = new FunctionReads<>(
                    client,
                    (request, batch) -> {
                        requests++;
                        return NodeBatches.of(node).submit(request, batch);
                    },
                    () -> this,
                    Optional.empty(),
                    Optional.of(this::schedule),
                    1_000);
            keepReading();
        }

        private void keepReading() {
            schedule(random.nextLong(10 * MILLI), this::keepReading);
            if (hasStateThreads && isRunning && lateUntilNanos < nanoTime() && random.nextInt(3) == 0) {
                lateUntilNanos = nanoTime() + random.nextLong(40 * MILLI);
            }
            ReadConsistency level = random.nextBoolean() ? ReadConsistency.LINEARIZABLE : ReadConsistency.LEASE;
            long timeoutNanos = TIMEOUTS_NANOS[random.nextInt(TIMEOUTS_NANOS.length)];
            for (int i = 0; isRunning && i < 6; i++) {
                pending++;
                schedule(random.nextLong(20 * MICRO), () -> read(level, timeoutNanos));
            }
        }

        private void read(ReadConsistency level, long timeoutNanos) {
            long expected = highest;
            long beganNanos = nanoTime();
            int[] runs = {0};
            CompletableFuture<Long> result = reads.read(level, 0, timeoutNanos, state -> {
                runs[0]++;
                return state.value();
            });
            // A future would swallow the violation, so the checks run as an event of their own.
            CompletableFuture<?> unused = result.whenComplete((value, failure) -> schedule(0, () -> {
                pending--;
                require(runs[0] <= 1, "read-once", "a function has run " + runs[0] + " times");
                if (failure == null) {
                    served++;
                    require(value >= expected, "fresh-read", "a " + level + " read sees " + value + " of " + expected);
                } else {
                    timedOut++;
                    boolean isDue = failure instanceof NotAppliedException && nanoTime() - beganNanos >= timeoutNanos;
                    require(isDue, "own-timeout", "a read fails before its timeout: " + failure);
                }
            }));
        }

        @Override
        public long nanoTime() {
            return group.world.nowNanos();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return group.world.after(delayNanos, task)::cancel;
        }

        @Override
        public void close() {
            // No process of this scenario exits.
        }
    }

    /** A thread that gets its signals only when its member's state is no longer late. */
    private record LateSlot(TaskSlot slot, Member member) implements TaskSlot {
        @Override
        public void signal() {
            member.schedule(Math.max(0, member.lateUntilNanos - member.nanoTime()), slot::signal);
        }

        @Override
        public void start(Task task, Consumer<Throwable> onFailure) {
            slot.start(task, onFailure);
        }

        @Override
        public void stop() {
            slot.stop();
        }

        @Override
        public boolean join(long millis) throws InterruptedException {
            return slot.join(millis);
        }

        @Override
        public boolean isCurrent() {
            return slot.isCurrent();
        }
    }

    /** An application's state that is not declared quick, so that lease reads wait for its thread. */
    private record OnOwnThread(StateMachine state) implements HostedMachine {
        @Override
        public byte[] apply(LogEntry entry) {
            return state.apply(entry);
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            state.read(query, reply);
        }

        @Override
        public long nextDeadlineMillis() {
            return state.nextDeadlineMillis();
        }

        @Override
        public Snapshot cutSnapshot() {
            return state.cutSnapshot();
        }

        @Override
        public void restore(InputStream input) throws IOException {
            state.restore(input);
        }
    }
}
