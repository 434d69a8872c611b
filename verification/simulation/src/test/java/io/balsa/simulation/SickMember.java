package io.balsa.simulation;

import static io.balsa.simulation.SickGroup.MILLI;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.state.hosted.Hosting;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.StorageException;
import io.balsa.simulation.SickGroup.Product;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.World;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/** A whole node in virtual time, one of whose calls can hang, take long or fail. */
final class SickMember implements Transport, TaskRunner, MemberMessages, VirtualDuty.Host {
    static final long HANGS = Long.MAX_VALUE;
    static final long FAILS = -1;
    private static final long LOOK_NANOS = 250 * MILLI;

    /** The calls that can be sick. */
    enum Site {
        /** On the node's thread, as that of a fast disk is. */
        FAST_LOG("log", 1),
        LOG("log", 1),
        APPLY("apply", 1),
        READ("read", 3),
        /** Of a store; for a state in memory, the cut of a snapshot. */
        SYNC("snapshot", 50),
        /** Of a snapshot, in the background. */
        WRITE("snapshot", 150),
        CHECKPOINT("snapshot", 50),
        RESTORE("restore", 50),
        LISTENER("listener", 50);

        /** As health names it. */
        final String part;

        final long usualMillis;

        Site(String part, long usualMillis) {
            this.part = part;
            this.usualMillis = usualMillis;
        }
    }

    final SickGroup group;
    final NodeId id;
    final Activities activities = new Activities();
    int sentReports;
    RaftNode node;
    boolean isCutOff;
    boolean differs;
    /** Like a version without health reports. */
    boolean isMute;

    /** How long each message to this member takes, besides the usual. */
    long distanceMillis;

    /** How long each entry occupies the link to this member. All later messages wait behind it. */
    long millisPerEntry;

    int sickCalls;
    Runnable onLeadership = () -> {};

    /** In each step its store suffers the fault, and copies 32 MiB. */
    int checkpointSteps = 1;

    private final World world;
    private final SimulatedClock clock;
    private Optional<Site> sick = Optional.empty();
    private long sickMillis;
    private long linkBusyUntilNanos;
    private long statePausedUntilNanos;
    private boolean isThreadBlocked;
    private boolean wasToldItLeads;
    private Transport.Receiver receiver;
    private MemberMessages.Receiver ofHost;

    SickMember(SickGroup group, NodeId id) {
        this.group = group;
        this.id = id;
        this.world = group.world;
        this.clock = new SimulatedClock(world, 1, group.random.nextLong(1L << 50));
    }

    /** @param voters empty for a member that joins */
    void begin(List<NodeId> voters) {
        MemoryLogStorage log = new MemoryLogStorage();
        node = RaftNode.builder(id)
                .wrapDutyRunner(tasks -> group.product == Product.HOST
                        ? new Hosting(tasks, "", Optional.of(startHeartbeats()), Runnable::run)
                        : tasks)
                .initialConfiguration(voters.isEmpty() ? Configuration.EMPTY : Configuration.of(voters))
                .log((LogStorage) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {LogStorage.class}, (proxy, method, arguments) -> {
                            if (method.getName().equals("sync")) {
                                call(Site.FAST_LOG);
                                call(Site.LOG);
                            }
                            return method.invoke(log, arguments);
                        }))
                .hardState(new MemoryHardStateStorage())
                .snapshots(new MemorySnapshotStorage())
                .transport(this)
                .stateMachine(SickStates.of(this))
                .clock(clock)
                .clientAddress(id.value())
                .peerDirectory(NodeId::value)
                .options(RaftOptions.builder()
                        .seed(group.random.nextLong())
                        .compaction(group.compaction)
                        .build())
                .daemon(true)
                .dutyRunner(this)
                .executor(task -> world.after(1, task))
                .onRoleChange(change -> {
                    wasToldItLeads = change.role() == Role.LEADER;
                    if (wasToldItLeads) {
                        onLeadership.run();
                    }
                    call(Site.LISTENER);
                })
                .build();
        node.start();
    }

    private HostHeartbeats.Replica startHeartbeats() {
        HostHeartbeats heartbeats = new HostHeartbeats(this, clock, UnaryOperator.identity());
        heartbeats.start(slot("heartbeats"));
        group.members.stream().filter(other -> other != this).forEach(other -> heartbeats.connected(other.id));
        return heartbeats.replica("group");
    }

    /** @param millis how long each such call takes; or {@link #HANGS}, or {@link #FAILS} */
    void sicken(Site site, long millis) {
        sick = Optional.of(site);
        sickMillis = millis;
    }

    void recover() {
        sick = Optional.empty();
    }

    /** Suffers the fault, if it is at this site. */
    void call(Site site) {
        if (!sick.equals(Optional.of(site))) {
            return;
        }
        sickCalls++;
        if (sickMillis == FAILS) {
            throw new StorageException("injected at " + site);
        }
        // A task moves to a thread of its own after a few long turns.
        isThreadBlocked = sickCalls <= 3
                && (site == Site.FAST_LOG || (site == Site.APPLY && group.product == Product.COORDINATION));
        long endNanos = sickMillis == HANGS ? HANGS : world.nowNanos() + sickMillis * MILLI;
        while (world.nowNanos() < endNanos && sick.isPresent()) {
            world.block(10 * MILLI, () -> false);
        }
        isThreadBlocked = false;
    }

    /** Occupies the thread of a state in memory. Unlike a sick call it is not on the stack, so the pauses of several members can end in any order. */
    void pauseState(Part part, long millis) {
        statePausedUntilNanos = world.nowNanos() + millis * MILLI;
        world.at(statePausedUntilNanos, activities.begin(part, true)::end);
    }

    boolean hasHalted() {
        return node.halted().isDone();
    }

    boolean leads() {
        return !hasHalted() && (wasToldItLeads || node.status().role() == Role.LEADER);
    }

    private void carry(NodeId to, Consumer<SickMember> delivery) {
        SickMember peer = group.member(to);
        if (!isCutOff && !peer.isCutOff) {
            long queuedNanos = Math.max(0, peer.linkBusyUntilNanos - world.nowNanos());
            world.after(queuedNanos + peer.distanceMillis * MILLI + MILLI / 2, () -> delivery.accept(peer));
        }
    }

    @Override
    public void start(Transport.Receiver started) {
        receiver = started;
    }

    @Override
    public void send(Message message) {
        SickMember to = group.member(message.to());
        if (message instanceof Message.AppendEntries append && !to.isCutOff) {
            to.linkBusyUntilNanos = Math.max(to.linkBusyUntilNanos, world.nowNanos())
                    + append.entries().size() * to.millisPerEntry * MILLI;
        }
        carry(message.to(), peer -> peer.receiver.onMessage(message));
    }

    @Override
    public boolean send(String topic, NodeId to, byte[] bytes) {
        carry(to, peer -> peer.ofHost.received(id, bytes));
        return true;
    }

    @Override
    public boolean sendReport(NodeId to, byte[] report) {
        sentReports++;
        if (!isMute && !group.member(to).isMute) {
            carry(to, peer -> peer.receiver.onReport(id, report));
        }
        return true;
    }

    @Override
    public void close() {
        isCutOff = true;
    }

    @Override
    public NodeId self() {
        return id;
    }

    @Override
    public void receive(String topic, MemberMessages.Receiver ofTopic) {
        ofHost = ofTopic;
    }

    @Override
    public void end(String topic) {
        throw new UnsupportedOperationException("the heartbeats never end");
    }

    @Override
    public Set<NodeId> tooOld() {
        return Set.of();
    }

    @Override
    public TaskSlot slot(String name) {
        VirtualDuty.Host ofState = (VirtualDuty.Host) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {VirtualDuty.Host.class},
                (proxy, method, arguments) -> method.getName().equals("pausedUntilNanos")
                        ? Math.max(statePausedUntilNanos, pausedUntilNanos())
                        : method.invoke(this, arguments));
        return new VirtualDuty(world, name.contains("-apply-") ? ofState : this, name, group.random.split());
    }

    @Override
    public Runnable watch(LongConsumer check) {
        world.after(LOOK_NANOS, () -> {
            watch(check);
            check.accept(LOOK_NANOS);
        });
        return () -> {};
    }

    @Override
    public boolean isGone() {
        return false;
    }

    @Override
    public long pausedUntilNanos() {
        return isThreadBlocked ? world.nowNanos() + 10 * MILLI : 0;
    }

    @Override
    public SimulatedClock clock() {
        return clock;
    }

    @Override
    public long latencyNanos(String duty, SplittableRandom random) {
        return random.nextLong(1_000, MILLI);
    }

    @Override
    public void ran(String duty) {
        // The scenario does the checking.
    }

    @Override
    public String toString() {
        return id.value();
    }
}
