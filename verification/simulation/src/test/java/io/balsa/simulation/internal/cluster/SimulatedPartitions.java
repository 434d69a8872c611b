package io.balsa.simulation.internal.cluster;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionListener;
import io.balsa.lock.PartitionWorker;
import io.balsa.lock.internal.partition.GroupKeys;
import io.balsa.lock.internal.partition.Host;
import io.balsa.lock.internal.partition.Instance;
import io.balsa.lock.internal.partition.Settings;
import io.balsa.lock.internal.partition.Work;
import io.balsa.raft.client.RaftClient;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Instances share partitions in a simulated cluster. First servers and instances fail at random while the instances disagree on the count. Then, without
 * faults, one joins, leaves, restarts and hangs, and a rollout changes the count, so that the moves can be counted.
 */
public final class SimulatedPartitions {
    private static final Set<Fault> FAULTS =
            EnumSet.of(Fault.LOSS, Fault.PARTITION, Fault.CLOG, Fault.KILL, Fault.POWER_LOSS, Fault.PAUSE, Fault.DRIFT);
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration RESTART_WAIT = Duration.ofSeconds(5);
    private static final Duration BOUND = Duration.ofSeconds(40);

    /** A checkpoint is its token times this, plus a counter, so that the checkpoints of a partition only grow. */
    private static final long CHECKPOINTS_PER_TOKEN = 1_000_000;

    private final World world;
    private final Cluster cluster;
    private final SplittableRandom random;
    private final int count;
    private final List<App> apps = new ArrayList<>();
    private final List<Owned> history = new ArrayList<>();
    private int started;
    private boolean isChaos = true;
    private boolean hangsNext;

    private SimulatedPartitions(World world) {
        this.world = world;
        this.random = world.random("partitions");
        this.count = random.nextInt(10, 25);
        SimulationOptions options =
                SimulationOptions.builder().faults(FAULTS).nodes(3).build();
        this.cluster = new Cluster(
                world, options, FaultPlan.draw(world.random("plan"), options).forScenario(0));
        cluster.useGates(new Gates(world, world.random("generation ids")));
    }

    public static SimulationResult run(long seed) {
        Trace trace = new Trace(0, Optional.empty());
        World world = new World(seed, trace);
        SimulatedPartitions run = new SimulatedPartitions(world);
        try {
            run.injectFaults();
            run.countMoves();
        } catch (InvariantBroken broken) {
            // The world keeps the violation.
        }
        return new SimulationResult(
                seed,
                world.violation(),
                trace.hash(),
                world.nowNanos(),
                world.executed(),
                run.cluster.ledger().committedEntries(),
                run.cluster.ledger().terms(),
                run.history.size(),
                run.cluster.nemesis().injected(),
                Map.of(),
                trace.tail());
    }

    private void injectFaults() {
        cluster.nodes().forEach(SimulatedNode::start);
        cluster.nemesis().begin();
        while (world.nowNanos() < 25 * SECOND) {
            if (apps.size() < 2 || (apps.size() < 5 && random.nextBoolean())) {
                // Stable ids collide at times.
                start(
                        count + (random.nextInt(4) == 0 ? 3 : 0),
                        random.nextBoolean() ? "pod" + random.nextInt(3) : null);
            } else {
                App app = apps.get(random.nextInt(apps.size()));
                switch (random.nextInt(4)) {
                    case 0 -> app.process.pause(random.nextLong(7 * SECOND));
                    case 1 -> cutOff(app);
                    case 2 -> app.kill();
                    default -> app.leave();
                }
            }
            pass(random.nextLong(2 * SECOND));
        }
        isChaos = false;
        cluster.nemesis().calm();
        cluster.network().calm();
        cluster.network().mendAll();
        for (SimulatedNode node : cluster.nodes()) {
            node.resume();
            node.start();
        }
        // Until the sessions of dead instances, and then the waits for their ids, have expired.
        pass(20 * SECOND);
        awaitBalance("after the faults");
        int assignments = history.size();
        pass(3 * SECOND);
        require(history.size() == assignments, "partition-moves", "partitions move without a cause");
    }

    private void cutOff(App app) {
        int endpoint = app.process.endpoint();
        for (SimulatedNode node : cluster.nodes()) {
            cluster.network().cut(endpoint, node.index());
            world.after(random.nextLong(3 * SECOND, 6 * SECOND), () -> cluster.network()
                    .mend(endpoint, node.index()));
        }
    }

    private void countMoves() {
        List<App> former = List.copyOf(apps);
        App stable = start(count, "stable");
        start(count, null);
        start(count, null);
        former.forEach(App::leave);
        pass(RESTART_WAIT.toNanos() + 3 * SECOND);
        awaitBalance("after all instances were replaced");

        int before = history.size();
        App joined = start(count, null);
        expectMoves("a join", before, count / 4);
        before = history.size();
        int share = joined.working().size();
        joined.leave();
        expectMoves("a leave", before, share);

        before = history.size();
        List<Integer> numbers = stable.working();
        stable.leave();
        pass(SECOND);
        App restarted = start(count, "stable");
        expectMoves("a restart", before, numbers.size());
        require(restarted.working().equals(numbers), "partition-moves", "a restart has reshuffled the partitions");

        hangsNext = true;
        App next = start(count, null);
        demand(() -> !hangsNext, "no partition is revoked for a new instance");
        pass(TIMEOUT.toNanos() / 2);
        require(next.working().size() == count / 4 - 1, "partition-handover", "a hanging revocation holds up others");
        awaitBalance("after a revocation hung");

        for (App old : List.copyOf(apps)) {
            require(
                    history.get(history.size() - 1).partition.count() == count,
                    "partition-count",
                    "the count has changed before all instances agreed");
            start(count - 4, null);
            awaitBalance("during a rollout");
            old.leave();
        }
        demand(() -> isBalanced() && working().size() == count - 4, "a rollout does not change the count");
    }

    private void expectMoves(String cause, int before, int moves) {
        awaitBalance("after " + cause);
        pass(SECOND);
        require(
                history.size() - before == moves,
                "partition-moves",
                cause + " has assigned " + (history.size() - before) + " partitions instead of " + moves);
    }

    private void awaitBalance(String when) {
        demand(this::isBalanced, when + ", the partitions are not all owned and balanced");
    }

    private void demand(BooleanSupplier condition, String otherwise) {
        long deadline = world.nowNanos() + BOUND.toNanos();
        while (!condition.getAsBoolean()) {
            require(world.nowNanos() < deadline, "partition-balance", otherwise);
            pass(50 * MILLI);
        }
    }

    private List<Owned> working() {
        return history.stream().filter(Owned::isWorking).toList();
    }

    private boolean isBalanced() {
        List<Owned> working = working();
        IntSummaryStatistics shares = apps.stream()
                .map(app -> app.id)
                .distinct()
                .mapToInt(id -> (int) working.stream()
                        .filter(owned -> owned.app.id.equals(id))
                        .count())
                .summaryStatistics();
        return !working.isEmpty()
                && working.size() == working.get(0).partition.count()
                && shares.getSum() == working.size()
                && shares.getMax() - shares.getMin() <= 1;
    }

    private void pass(long nanos) {
        world.runUntil(world.nowNanos() + nanos);
    }

    private void require(boolean condition, String invariant, String problem) {
        if (!condition) {
            throw world.fail(invariant, problem);
        }
    }

    private App start(int wanted, String stableId) {
        App app = new App(wanted, Optional.ofNullable(stableId));
        apps.add(app);
        app.open();
        return app;
    }

    /** An ownership whose work has started. It stores checkpoints until its revocation returns, without asking whether it still may. */
    private final class Owned {
        final App app;
        final Partition partition;
        final long firstCheckpoint;
        final long lostBefore;
        long sent;
        long acknowledged;
        boolean hasStopped;
        boolean wasInterrupted;

        Owned(App app, Partition partition) {
            this.app = app;
            this.partition = partition;
            this.firstCheckpoint = partition.checkpoint().orElse(0);
            this.lostBefore = app.instance.metrics().lost();
        }

        boolean isWorking() {
            return !hasStopped && !app.process.isGone() && partition.isOwned();
        }

        boolean mayBeReplaced() {
            return hasStopped
                    || wasInterrupted
                    || app.process.isGone()
                    || app.session.remaining().isZero()
                    || app.instance.metrics().lost() > lostBefore;
        }

        void work() {
            if (!hasStopped && (isChaos || !partition.isOwned())) {
                store();
                app.process.after(Duration.ofMillis(random.nextInt(500, 3_000)), this::work);
            }
        }

        void store() {
            long position = partition.token() * CHECKPOINTS_PER_TOKEN + ++sent;
            CompletableFuture<?> unused = partition.checkpointAsync(position).thenRun(() -> {
                acknowledged = Math.max(acknowledged, position);
                history.forEach(this::checkSeenBy);
            });
        }

        void checkSeenBy(Owned next) {
            if (next.partition.number() == partition.number() && next.partition.token() > partition.token()) {
                require(
                        next.firstCheckpoint >= acknowledged,
                        "partition-checkpoint",
                        next.partition + " has not seen the accepted checkpoint " + acknowledged);
            }
        }

        void checkAgainst(Owned earlier) {
            earlier.checkSeenBy(this);
            checkSeenBy(earlier);
            if (!partition.isOwned()) {
                // Its process was paused since the claim.
                return;
            }
            boolean isSame = earlier.partition.number() == partition.number();
            if (isSame || earlier.partition.count() != partition.count()) {
                String both = partition + " starts beside " + earlier.partition;
                require(!earlier.isWorking(), "partition-owner", both);
                require(earlier.mayBeReplaced(), "partition-handover", both + ", whose revocation has not returned");
                require(earlier.partition.token() < partition.token(), "partition-token", both);
            }
        }
    }

    /** A process of the application, whose threads are events. */
    private final class App implements PartitionListener, Host {
        final SimulatedClient process;
        final String id;
        private final Settings settings;
        private Session session;
        private Instance instance;
        private boolean isLeaving;

        /** How long the callback that has just run takes to return, and what it does last. */
        private Duration busy;

        private Runnable atReturn;

        App(int wanted, Optional<String> stableId) {
            started++;
            process =
                    new SimulatedClient(() -> cluster, started % cluster.plan().clients(), "p" + started);
            id = stableId.orElse(process.name());
            Duration wait = stableId.isPresent() ? RESTART_WAIT : Duration.ZERO;
            settings = new Settings(new GroupKeys("work"), wanted, stableId, wait, TIMEOUT, (partition, failure) -> {});
        }

        void open() {
            RaftClient client = process.connect();
            SessionOptions options = SessionOptions.builder()
                    .ttl(TTL)
                    .requestTimeout(Duration.ofSeconds(1))
                    .clientName(process.name())
                    .build();
            CompletableFuture<?> unused = Session.overAsync(client, options, client::close, process.sessionRuntime())
                    .whenComplete((opened, failure) -> {
                        if (isLeaving) {
                            process.end();
                        } else if (failure != null) {
                            process.after(Duration.ofMillis(100), this::open);
                        } else {
                            session = opened;
                            instance = new Instance(session, settings, Work.of((PartitionListener) this), this);
                            instance.start();
                        }
                    });
        }

        List<Integer> working() {
            return SimulatedPartitions.this.working().stream()
                    .filter(owned -> owned.app.equals(this))
                    .map(owned -> owned.partition.number())
                    .sorted()
                    .toList();
        }

        void kill() {
            apps.remove(this);
            process.end();
        }

        /** Its session stays open, so that nothing is released by expiry. */
        void leave() {
            apps.remove(this);
            isLeaving = true;
            if (instance != null) {
                process.after(Duration.ZERO, instance::leave);
            }
        }

        private Optional<Owned> find(Partition partition) {
            return history.stream()
                    .filter(owned -> owned.partition.equals(partition))
                    .findFirst();
        }

        @Override
        public void onAssigned(Partition partition) throws IOException {
            if (isChaos && random.nextInt(10) == 0) {
                throw new IOException("simulated");
            }
            Owned owned = new Owned(this, partition);
            history.forEach(owned::checkAgainst);
            history.add(owned);
            process.witness(partition.token());
            owned.work();
        }

        @Override
        public void onRevoked(Partition partition) {
            Owned owned = find(partition).orElseThrow();
            boolean hangs = hangsNext || (isChaos && random.nextInt(10) == 0);
            hangsNext = false;
            busy = hangs ? TIMEOUT.multipliedBy(2) : Duration.ofMillis(random.nextInt(200));
            atReturn = () -> {
                owned.store();
                owned.hasStopped = true;
            };
        }

        @Override
        public Call call(
                PartitionWorker code, Partition partition, boolean isLong, Consumer<Optional<Throwable>> done) {
            process.after(Duration.ofMillis(random.nextInt(20)), () -> {
                busy = Duration.ZERO;
                atReturn = () -> {};
                Optional<Throwable> failure = failureOf(code, partition);
                Runnable last = atReturn;
                process.after(busy, () -> {
                    last.run();
                    done.accept(failure);
                });
            });
            return () -> find(partition).ifPresent(owned -> owned.wasInterrupted = true);
        }

        private Optional<Throwable> failureOf(PartitionWorker code, Partition partition) {
            try {
                code.run(partition);
                return Optional.empty();
            } catch (RuntimeException defect) {
                throw defect;
            } catch (Exception simulated) {
                return Optional.of(simulated);
            }
        }

        @Override
        public long nanoTime() {
            return process.nanoTime();
        }

        @Override
        public long nonce() {
            return random.nextLong();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return process.timer().schedule(delayNanos, task);
        }
    }
}
