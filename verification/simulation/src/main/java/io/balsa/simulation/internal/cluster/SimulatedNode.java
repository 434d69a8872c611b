package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.internal.state.hosted.CloseBudget;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.machines.ArrivingCommands;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.SimulatedDirectory;
import io.balsa.simulation.internal.machines.SimulatedDisk;
import io.balsa.simulation.internal.machines.SimulatedHardStateStorage;
import io.balsa.simulation.internal.machines.SimulatedLogStorage;
import io.balsa.simulation.internal.machines.SimulatedSnapshotStorage;
import io.balsa.simulation.internal.machines.StallingClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.PowerLoss;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.node.CommandEnvelopes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One machine with a disk and a clock, and its server process if one is running. The process is a whole {@link
 * RaftNode} on simulated ports. Processes start and end, while the machine stays.
 */
public final class SimulatedNode {
    private static final long MICRO = 1_000;
    private static final long CONNECTION_LOST_NANOS = 2_000_000;

    private final Cluster cluster;
    private final World world;
    private final int index;
    private final NodeId id;
    private final String clientAddress;
    private final boolean joins;
    private final SplittableRandom random;
    private final SimulatedDisk disk;
    private SimulatedDirectory directory;

    /** The disk on which the process runs if its original disk was lost. */
    private Optional<SimulatedDisk> substitute = Optional.empty();

    private final SimulatedClock clock;
    private Optional<Incarnation> running = Optional.empty();
    private int incarnations;
    private Duration electionTimeout = Duration.ofMillis(500);
    private long pausedUntilNanos;
    private long stalledUntilNanos;
    private boolean ruined;
    private int operationsUntilPowerLoss;
    private final Map<Long, CompletableFuture<ClientResponse>> underWay = new LinkedHashMap<>();
    private long requests;

    /**
     * @param joins whether the server waits until a leader contacts it, instead of founding the group with others
     * @param former the server whose name this one gets, with an empty disk
     * @param member the id of a member of a restored cluster
     */
    SimulatedNode(
            Cluster cluster, int index, double pace, boolean joins, Optional<NodeId> former, Optional<NodeId> member) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.index = index;
        this.directory = newDirectory("first");
        this.id = former.flatMap(lost -> lost.onNewDisk(directory.storeId()))
                .or(() -> member)
                .orElse(NodeId.of(nameOf(index)));
        this.clientAddress = clientAddress(index);
        this.joins = joins;
        this.random = world.random("node " + nameOf(index));
        this.disk = new SimulatedDisk(id.value(), world.random("disk " + nameOf(index)));
        this.clock = new SimulatedClock(world, pace, random.nextLong(1L << 50));
    }

    private SimulatedDirectory newDirectory(String which) {
        return new SimulatedDirectory(world.random("directory " + which + " of " + nameOf(index)));
    }

    private static String nameOf(int index) {
        return "n" + (index + 1);
    }

    static String clientAddress(int index) {
        return nameOf(index) + ":7000";
    }

    public int index() {
        return index;
    }

    public NodeId id() {
        return id;
    }

    /** The disk with everything that the server has promised, even if that disk is lost. */
    public SimulatedDisk disk() {
        return disk;
    }

    private SimulatedDisk diskInUse() {
        return substitute.orElse(disk);
    }

    SimulatedClock clock() {
        return clock;
    }

    SimulatedDirectory directory() {
        return directory;
    }

    /** Whether the server runs on another data directory than the one that holds its earlier promises. */
    boolean isStranger() {
        return substitute.isPresent();
    }

    /** The content of a disk at some time. */
    public record Copy(SimulatedDisk disk, SimulatedDirectory directory) {}

    /** Copies the data directory. No process may be running on it. */
    public Copy copyDirectory() {
        return new Copy(disk.copy(), directory.copy());
    }

    /** Replaces the data directory by a copy. */
    void restore(Copy copy) {
        replaceDisk(copy);
        note("gets an old copy of its disk");
    }

    /** Deletes the data directory. */
    void wipe() {
        replaceDisk(new Copy(
                new SimulatedDisk(id.value(), world.random("second disk " + nameOf(index))), newDirectory("second")));
        note("has its disk wiped");
    }

    private void replaceDisk(Copy copy) {
        end();
        disk.endProcess();
        substitute = Optional.of(copy.disk());
        directory = copy.directory();
    }

    public boolean isDown() {
        return running.isEmpty();
    }

    /** Whether the group has lost the data on this disk, even if no server has noticed it. */
    public boolean isRuined() {
        return ruined || isStranger() || disk.isDamaged();
    }

    /** Whether the server can never start again. */
    boolean isGoneForever() {
        return ruined;
    }

    /** Loses the disk and so the server: no other server may return with its id. */
    void loseDisk() {
        end();
        disk.endProcess();
        ruined = true;
        note("loses its disk");
    }

    /**
     * Starts the server anew under its name, on an empty disk and with another id. Production code demands that of a server that
     * has lost its data.
     */
    private void comeBack() {
        SimulatedNode anew = isStranger() && !ruined ? cluster.install(Optional.of(id)) : null;
        if (anew != null) {
            loseDisk();
            anew.start();
        }
    }

    public String clientAddress() {
        return clientAddress;
    }

    /** The state machine of the running process. */
    public Optional<StateMachine> machine() {
        return running.map(process -> process.machine.machine());
    }

    public Optional<NodeStatus> status() {
        return running.map(process -> process.node.status());
    }

    boolean hasReadLease() {
        return running.isPresent() && running.get().node.hasReadLease();
    }

    // ---- processes -------------------------------------------------------------------------------------------------

    public void start() {
        if (!isDown() || ruined) {
            return;
        }
        SimulatedDisk disk = diskInUse();
        note("starts: " + disk);
        directory.addMark();
        boolean canStart = disk.canStart();
        Incarnation process = new Incarnation(++incarnations);
        try {
            process.begin();
        } catch (StorageException damaged) {
            if (canStart || !disk.isDamaged()) {
                throw world.fail("halt", id + " does not start: " + damaged.getMessage(), damaged);
            }
            note("can't start: " + damaged.getMessage());
            ruined = true;
            running = Optional.empty();
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException | Error failure) {
            throw world.fail("halt", id + " does not start: " + failure, failure);
        }
        if (!ruined && !canStart) {
            throw world.fail("damage", id + " starts although its disk is damaged");
        }
    }

    /** Ends the process at once. The operating system still has the data that it wrote, and closes its connections. */
    public void kill() {
        if (!isDown()) {
            note("is killed");
            exit();
        }
    }

    /**
     * Takes the snapshot of a node that closes, and then ends the process, at the latest after the time for that
     * snapshot. Other faults may strike meanwhile. A state that has no such snapshot is killed.
     *
     * @param then runs after the end, unless something else has ended the process first
     */
    void close(Runnable then) {
        Incarnation process = running.orElseThrow();
        Runnable end = () -> {
            if (!process.gone) {
                kill();
                then.run();
            }
        };
        if (!(process.machine instanceof HostedMachine)) {
            end.run();
            return;
        }
        note("closes");
        process.isClosing = true;
        world.after(CloseBudget.LIMIT.toNanos(), end);
        whenAwake(process, () -> {
            CompletableFuture<?> unused = process.node.takeLastSnapshot().whenComplete((index, failure) -> {
                note(failure == null ? "has its last snapshot at index " + index : "has no last snapshot");
                world.after(MICRO, end);
            });
        });
    }

    /** Whether the process still runs, but will end by itself. */
    public boolean isClosing() {
        return running.filter(process -> process.isClosing).isPresent();
    }

    private void exit() {
        end();
        diskInUse().endProcess();
        for (SimulatedNode peer : cluster.nodes()) {
            if (peer != this) {
                cluster.network().sendRequest(index, peer.index, () -> peer.loseConnectionTo(this));
            }
        }
    }

    /** Lets the running process find that its connection to a peer has closed. It reconnects at once if it can. */
    void loseConnectionTo(SimulatedNode peer) {
        onTransport(transport -> transport.reportClosed(peer.id));
    }

    Duration electionTimeout() {
        return electionTimeout;
    }

    /** Restarts the process with another election timeout. */
    void restartWith(Duration newElectionTimeout) {
        kill();
        electionTimeout = newElectionTimeout;
        note("has an election timeout of " + newElectionTimeout.toMillis() + " ms");
        start();
    }

    void losePower() {
        SimulatedDisk disk = diskInUse();
        boolean unsynced = disk.hasUnsynced();
        end();
        disk.losePower();
        note("loses power" + (unsynced ? " with unsynced entries" : "") + ": " + disk);
    }

    private void end() {
        running.ifPresent(process -> process.gone = true);
        running = Optional.empty();
        pausedUntilNanos = 0;
        clock.resume();
        operationsUntilPowerLoss = 0;
        cluster.ledger().ended(this);
        // Clients that wait for a response learn that the connection broke.
        List<CompletableFuture<ClientResponse>> cutOff = List.copyOf(underWay.values());
        underWay.clear();
        world.after(
                CONNECTION_LOST_NANOS,
                () -> cutOff.forEach(answer -> answer.complete(new ClientResponse.Unknown("the connection was lost"))));
    }

    void losePowerWhileWriting(int operations) {
        operationsUntilPowerLoss = operations;
    }

    void standStill(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + nanos);
    }

    void pause(long nanos) {
        standStill(nanos);
        note("is paused for " + nanos / 1_000_000 + " ms");
    }

    /** Stalls the driver alone, right after one of its next readings of the clock. */
    void stallInsideTurn(long nanos) {
        running.ifPresent(process -> process.stallingClock.stall(nanos, random));
        note("has a driver that stalls for " + nanos / 1_000_000 + " ms");
    }

    /** Suspends the whole machine, including its clock. */
    void suspend(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.nowNanos() + nanos);
        clock.suspend(nanos);
        note("is suspended for " + nanos / 1_000_000 + " ms");
    }

    /** Ends all pauses and suspensions. */
    public void resume() {
        operationsUntilPowerLoss = 0;
        clock.resume();
        running.ifPresent(process -> process.stallingClock.cancel());
        pausedUntilNanos = 0;
        stalledUntilNanos = 0;
    }

    void stallDisk(long nanos) {
        stalledUntilNanos = world.nowNanos() + nanos;
        note("has a disk that stalls for " + nanos / 1_000_000 + " ms");
    }

    // ---- messages and requests -------------------------------------------------------------------------------------

    /**
     * Called when a message has arrived through the network. A suspended machine receives nothing, and the sender does
     * not repeat a message for long.
     */
    void arrive(SimulatedDirectory wanted, byte[] message) {
        // Two processes identify themselves before they exchange messages. So another directory does not get a message
        // for one that is gone.
        if (wanted == directory && !clock.isSuspended()) {
            onTransport(transport -> transport.deliver(message));
        }
    }

    /** Runs an action on the connections of the running process, if there is one. */
    void onTransport(Consumer<SimulatedTransport> action) {
        running.ifPresent(process -> whenAwake(process, () -> action.accept(process.transport)));
    }

    /** The connections of the process, which must be running. */
    SimulatedTransport transport() {
        return running.orElseThrow().transport;
    }

    /** Called when a request of a client has arrived through the network. */
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        CompletableFuture<ClientResponse> answer = new CompletableFuture<>();
        if (running.isEmpty()) {
            answer.complete(new ClientResponse.Unavailable("connection refused"));
            return answer;
        }
        Incarnation process = running.get();
        long number = ++requests;
        cluster.ledger().arrived(request);
        underWay.put(number, answer);
        whenAwake(process, () -> {
            long committedBefore = cluster.ledger().committedEntries();
            CompletableFuture<?> unused = process.service.submit(request).whenComplete((response, failure) -> {
                underWay.remove(number);
                if (request instanceof ClientRequest.Read read && response instanceof ClientResponse.Answer served) {
                    process.show(read, served.appliedIndex(), committedBefore);
                }
                if (failure != null) {
                    throw world.fail("halt", id + " fails on a request: " + failure, failure);
                }
                answer.complete(response);
            });
        });
        return answer;
    }

    Cluster cluster() {
        return cluster;
    }

    /** The leader that the running process knows. */
    Optional<LeaderHint> leader() {
        return running.flatMap(process -> process.node.leader());
    }

    /** Runs tasks on a network thread of the current process: after its pauses, and never after its end. */
    Optional<Executor> process() {
        return running.map(process -> process.network);
    }

    private void whenAwake(Incarnation process, Runnable action) {
        if (process.gone) {
            return;
        }
        if (pausedUntilNanos > world.nowNanos()) {
            world.at(pausedUntilNanos + random.nextLong(MICRO), () -> whenAwake(process, action));
            return;
        }
        process.isReceiving = true;
        try {
            action.run();
        } catch (PowerLoss lost) {
            // A founding server saves its state on a thread of the network. No other code there catches this.
            note("ends while it receives a message");
        } finally {
            process.isReceiving = false;
        }
    }

    private void note(String what) {
        world.trace().event(world.nowNanos(), index, what.hashCode());
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), id.value(), what);
        }
    }

    @Override
    public String toString() {
        return id.value();
    }

    /** What the servers tell each other about themselves. */
    private final class Announced implements PeerDirectory {
        @Override
        public String clientAddressOf(NodeId peer) {
            return cluster.node(peer).clientAddress();
        }

        @Override
        public long bootIdOf(NodeId server) {
            return cluster.plan().kinds().contains(Fault.ONE_REACHABLE_NODE) ? cluster.node(server).index + 1 : 0;
        }
    }

    /** One process, from its start to its end. */
    private final class Incarnation implements VirtualDuty.Host, SimulatedDisk.Faults {
        private final Executor network = action -> whenAwake(this, action);
        private final StallingClock stallingClock = new StallingClock(world, this);
        private final String name;
        private final WatchedMachine machine;
        private SimulatedTransport transport;
        private RaftNode node;
        private RaftService service;
        private boolean gone;
        private boolean begun;
        private boolean isClosing;
        /**
         * Whether a thread of the network is running. It holds monitors that other threads need, so it must not block
         * while they continue.
         */
        private boolean isReceiving;

        private long shownIndex;

        Incarnation(int number) {
            name = nameOf(index) + "." + number;
            StateMachine state = cluster.options().stateMachine().get();
            machine =
                    cluster.nemesis().closes() && !(state instanceof StoredMachine || state instanceof EmbeddingMachine)
                            ? new WatchedMachine.SavedOnClose(cluster, SimulatedNode.this, state)
                            : new WatchedMachine(cluster, SimulatedNode.this, state);
        }

        void begin() {
            SimulatedDisk disk = diskInUse();
            transport = new SimulatedTransport(cluster, SimulatedNode.this, this::isGone);
            SimulatedLogStorage log = new SimulatedLogStorage(
                    disk, this, entries -> cluster.ledger().appended(SimulatedNode.this, entries));
            SimulatedHardStateStorage hardState = new SimulatedHardStateStorage(
                    disk, this, state -> cluster.ledger().saved(SimulatedNode.this, state));
            SplittableRandom dutyRandom = world.random("duties " + name);
            TaskRunner duties =
                    duty -> stallingClock.watch(duty, new VirtualDuty(world, this, duty, dutyRandom.split()));
            EmbeddingMachine application = machine.machine() instanceof EmbeddingMachine embedding ? embedding : null;
            RaftNode.Builder builder = RaftNode.builder(id);
            if (machine.machine() instanceof CoordinationStateMachine) {
                builder.envelopes(CommandEnvelopes::of);
            }
            node = builder.clusterId("simulation")
                    .initialConfiguration(cluster.lists().listFor(SimulatedNode.this, joins))
                    .log(log)
                    .hardState(hardState)
                    .snapshots(new SimulatedSnapshotStorage(disk.snapshots(), this, this::discarded))
                    .transport(transport)
                    .stateMachine(
                            machine.machine() instanceof StoredMachine stored
                                    ? stored.onDisk(SimulatedNode.this, disk, this)
                                    : application == null ? machine : application.forNode(machine))
                    .clock(stallingClock)
                    .clientAddress(clientAddress())
                    .peerDirectory(new Announced())
                    .becomeNewDisk(() -> world.after(MICRO, SimulatedNode.this::comeBack))
                    .options(cluster.raftOptions(random.nextLong(), electionTimeout))
                    .daemon(true)
                    .dutyRunner(application == null ? duties : application.beside(duties))
                    .executor(task -> world.after(MICRO, () -> {
                        if (!gone) {
                            task.run();
                        }
                    }))
                    .build();
            service = cluster.gates()
                    .map(gates -> gates.before(SimulatedNode.this, node, machine.machine()))
                    .orElse(node);
            running = Optional.of(this);
            cluster.ledger().started(SimulatedNode.this, node.status());
            CompletableFuture<?> unused = node.halted().whenComplete((done, cause) -> halted(cause));
            if (application != null) {
                application.embed(SimulatedNode.this, node, this::isGone);
                service = application.before(service);
            }
            if (world.hasRuns()) {
                service = new ArrivingCommands(
                        service,
                        task -> world.after(random.nextLong(1_000 * MICRO), () -> whenAwake(this, task)),
                        world);
            }
            begun = true;
            node.start();
        }

        /**
         * Checks the index at which a server answers a read. It never goes back on one server. For a linearizable read,
         * it is at least the highest index that any server had committed when the read arrived.
         */
        private void show(ClientRequest.Read read, long appliedIndex, long committedBefore) {
            boolean strong =
                    read.consistency() == ReadConsistency.LINEARIZABLE || read.consistency() == ReadConsistency.LEASE;
            if (strong && appliedIndex < committedBefore) {
                throw world.fail(
                        "fresh-read",
                        String.format(
                                Locale.ROOT,
                                "%s answers a %s read from index %d, when %d entries were committed already",
                                id,
                                read.consistency(),
                                appliedIndex,
                                committedBefore));
            }
            if (appliedIndex < shownIndex || appliedIndex < read.minIndex()) {
                throw world.fail(
                        "session-order",
                        String.format(
                                Locale.ROOT,
                                "%s answers a %s read from index %d after it answered from %d, asked for %d",
                                id,
                                read.consistency(),
                                appliedIndex,
                                shownIndex,
                                read.minIndex()));
            }
            shownIndex = appliedIndex;
        }

        private void discarded(SnapshotDescription damaged) {
            note("sets its snapshot at index " + damaged.metadata().index() + " aside, which is damaged");
        }

        private void halted(Throwable cause) {
            if (gone || cause == null) {
                return;
            }
            note("halts: " + cause);
            if (!isInjected(cause)) {
                throw world.fail("halt", id + " halts: " + cause, cause);
            }
            exit();
        }

        private boolean isInjected(Throwable cause) {
            for (Throwable each = cause; each != null; each = each.getCause()) {
                if (each instanceof StorageException || each instanceof SnapshotDamagedException) {
                    return cluster.nemesis().mayFailDisk(SimulatedNode.this);
                }
            }
            return false;
        }

        @Override
        public boolean isGone() {
            return gone;
        }

        @Override
        public long pausedUntilNanos() {
            return pausedUntilNanos;
        }

        @Override
        public SimulatedClock clock() {
            return clock;
        }

        @Override
        public long latencyNanos(String duty, SplittableRandom dutyRandom) {
            long latency = dutyRandom.nextLong(MICRO, 40 * MICRO);
            if (duty.startsWith("balsa-log")) {
                latency += dutyRandom.nextLong(cluster.plan().diskLatencyNanos());
                latency = Math.max(latency, stalledUntilNanos - world.nowNanos());
            }
            return latency;
        }

        @Override
        public void ran(String duty) {
            cluster.ledger().ran(SimulatedNode.this, node.status());
        }

        @Override
        public void beforeOperation(String operation) {
            if (gone) {
                throw new PowerLoss();
            }
            powerLossIfDue();
            if (begun
                    && !isReceiving
                    && world.depth() < 3
                    && random.nextInt(100) < cluster.plan().blockPercent()) {
                long stall = Math.max(0, stalledUntilNanos - world.nowNanos());
                world.block(stall + random.nextLong(1, 4 * cluster.plan().diskLatencyNanos()), () -> gone);
                while (pausedUntilNanos > world.nowNanos()) {
                    world.block(pausedUntilNanos - world.nowNanos(), () -> gone);
                }
            }
        }

        @Override
        public void afterOperation(String operation) {
            cluster.ledger().diskChanged();
            powerLossIfDue();
        }

        private void powerLossIfDue() {
            if (operationsUntilPowerLoss > 0 && --operationsUntilPowerLoss == 0) {
                losePower();
                cluster.nemesis().restartLater(SimulatedNode.this);
                throw new PowerLoss();
            }
        }
    }
}
