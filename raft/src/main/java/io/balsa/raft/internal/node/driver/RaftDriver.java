package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.durability.DurationListeners;
import io.balsa.raft.internal.node.durability.HardStateWriter;
import io.balsa.raft.internal.node.durability.LogWriter;
import io.balsa.raft.internal.node.handoff.Mailbox;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.node.handoff.PeerEvent;
import io.balsa.raft.internal.node.handoff.ReadLease;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.internal.node.snapshots.SnapshotTransfer;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs the Raft core, which no other thread calls. It turns time, messages and requests into inputs of the core, and carries out the
 * resulting {@link Ready} in the order that it demands. It sleeps until something arrives or a timeout of the core is due.
 */
public final class RaftDriver implements Task {

    private static final int MAX_EVENTS_PER_TURN = 1024;
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private final NodeId self;
    private final RaftCore core;
    private final HardStateWriter hardStates;
    private final Transport transport;
    private final LogWriter logWriter;
    private final Applier applier;
    private final Backpressure backpressure;
    private final Optional<SnapshotTransfer> snapshots;
    private final Optional<LogRetention> retention;
    private final Reports reports;
    private final Clock clock;
    private final ReadLease lease;
    private final MembershipWatch membership;
    private final Consumer<Ready.RoleChange> onRoleChange;
    private final Consumer<NodeId> onAppendEntries;

    public final Mailbox<PeerEvent> peers;
    private final DriverRequests clients;
    private final LeaderEntries ownEntries;

    private final Signal wakeup;
    private final LongSupplier queuedDrivers;
    private final long heartbeatMillis;

    private final AtomicLong droppedMessages = new AtomicLong();
    private final AtomicLong entryBytes = new AtomicLong();
    private final DriverTime time;
    private final DurationListeners pauses = new DurationListeners("pauses of the process");
    private final PromiseRecord promise;
    private final DriverHealth health;
    private final DriverWatch watch;

    /** Null for a node that never sleeps. */
    private final Quiescence quiescence;

    /** Waits for its term and vote to be saved; null if none does. The core gets no input meanwhile, as in any pause. */
    private Ready suspended;

    private long steppedPersisted;
    private long steppedApplied;
    /** Whether a whole snapshot was received that the core has neither installed nor rejected. */
    private boolean unsettled;

    /** Whether the core was told that this server may not take part. */
    private boolean barred;

    /** What the transport was told last. */
    private Configuration met;

    private long progressNanos;
    private volatile Observed observed;
    private volatile List<MemberProgress> progress = List.of();

    /** The parts that a driver uses. A record, so that each has a name where it is made. */
    public record Parts(
            NodeId self,
            RaftCore core,
            HardStateStorage hardStates,
            Executor hardStateThreads,
            Transport transport,
            LogWriter logWriter,
            Applier applier,
            Optional<SnapshotWriter> snapshotWriter,
            Optional<SnapshotTransfer> snapshots,
            Reports reports,
            AppendedProposals appendedProposals,
            Clock clock,
            ReadLease lease,
            MembershipWatch membership,
            Optional<HostHeartbeats.Replica> heartbeats,
            Vitals vitals,
            DriverWatch watch,
            Function<byte[], CommandEnvelope> envelopes) {}

    /**
     * @param wakeup signals this task
     * @param queuedDrivers see {@link io.balsa.raft.internal.platform.threads.TaskSlot#queuedDrivers}
     * @param notLeader makes the answer to requests that need the leader
     * @param onRoleChange called on the driver's thread; must not block
     * @param onAppendEntries gets the sender of each such message, in the same way
     */
    public RaftDriver(
            Parts parts,
            RaftOptions options,
            long inboxBytes,
            Signal wakeup,
            LongSupplier queuedDrivers,
            Supplier<ClientResponse> notLeader,
            Consumer<Ready.RoleChange> onRoleChange,
            Consumer<NodeId> onAppendEntries) {
        this.self = parts.self();
        this.core = parts.core();
        this.hardStates = new HardStateWriter(parts.hardStates(), parts.hardStateThreads(), wakeup);
        this.transport = parts.transport();
        this.logWriter = parts.logWriter();
        this.applier = parts.applier();
        this.backpressure =
                new Backpressure(logWriter, parts.snapshotWriter(), () -> applier.lastApplied() < core.commitIndex());
        this.snapshots = parts.snapshots();
        this.retention = parts.snapshotWriter().map(SnapshotWriter::retention);
        this.reports = parts.reports();
        this.steppedApplied = parts.applier().lastApplied();
        this.clock = parts.clock();
        this.lease = parts.lease();
        this.membership = parts.membership();
        this.onRoleChange = onRoleChange;
        this.onAppendEntries = onAppendEntries;
        this.peers = new Mailbox<>(options.inboxCapacity(), inboxBytes, PeerEvent::bytes, wakeup);
        this.wakeup = wakeup;
        this.queuedDrivers = queuedDrivers;
        this.heartbeatMillis = options.heartbeatInterval().toMillis();
        this.time = new DriverTime(clock, options.electionTimeout().toMillis());
        this.promise =
                new PromiseRecord(parts.hardStates(), options.electionTimeout().toMillis());
        this.health = new DriverHealth(parts, backpressure, time, options.electionTimeout());
        this.watch = parts.watch();
        this.quiescence = parts.heartbeats()
                .map(replica ->
                        new Quiescence(self, core, time, replica, options.electionTimeout(), wakeup, health::isAtRest))
                .orElse(null);
        this.observed = observe();
        this.ownEntries = new LeaderEntries(parts, options.electionTimeout());
        this.clients = new DriverRequests(parts, backpressure, health, ownEntries, this::tick, notLeader);
    }

    /**
     * Takes a message from the transport; false if it was dropped. Messages of unknown servers are taken too, since a server that joins a
     * group knows no other. The core decides about them. From any thread.
     */
    public boolean receive(Message message) {
        boolean ours = message.to().equals(self) && !message.from().equals(self);
        if (quiescence != null) {
            quiescence.arrived(message);
        }
        boolean taken = ours && peers.offer(PeerEvent.Arrived.of(message));
        if (!taken) {
            droppedMessages.incrementAndGet();
        }
        return taken;
    }

    /** Notes that the transport can't reach a peer. May be dropped. From any thread. */
    void unreachable(NodeId peer) {
        if (!peer.equals(self)) {
            peers.offer(new PeerEvent.Unreachable(peer));
        }
    }

    /** See {@link Transport.Receiver#onSignOfLife}. May be dropped. From any thread. */
    void signOfLife(NodeId peer) {
        if (quiescence == null || quiescence.needsSignOfLife(peer, observed.role() == Role.LEADER)) {
            peers.offer(new PeerEvent.SignOfLife(peer));
        }
    }

    /** Takes the health report of a peer. May be dropped. From any thread. */
    void report(NodeId peer, byte[] bytes) {
        HealthReport.decode(bytes).ifPresent(report -> peers.offer(new PeerEvent.Reported(peer, report, bytes.length)));
    }

    /** Takes a proposal, a linearizable read or an administrator's request. From any thread. */
    public void request(Request request) {
        if (quiescence != null) {
            quiescence.disturb();
        }
        clients.offer(request);
        wakeup.signal();
    }

    public HardStateWriter hardStates() {
        return hardStates;
    }

    public DriverHealth health() {
        return health;
    }

    public Observed observed() {
        return watch.isDeposed() ? observed.withoutLeader() : observed;
    }

    /** The progress of the followers, up to 100 ms old; empty unless this server leads. */
    public List<MemberProgress> progress() {
        if (watch.isDeposed()) {
            return List.of();
        }

        return quiescence == null ? progress : quiescence.withWholeSilence(progress, clock.nanoTime());
    }

    /** The bytes of entries and messages in memory. From any thread. */
    public long heldBytes() {
        return peers.bytes() + entryBytes.get();
    }

    /** How many messages were dropped: they were for another server, or there was no room. */
    long droppedMessages() {
        return droppedMessages.get();
    }

    /** Gives one of a host's many groups its own order of candidates. Call it before this task starts. */
    public void spreadElections(String group) {
        core.spreadElections(group.hashCode());
    }

    /** Starts the transport, before this task starts. One that judges handshakes needs the members for the first of them. */
    public void connect(Transport.Receiver receiver) {
        if (transport.identification().isPresent()) {
            meet();
        }
        transport.start(receiver);
    }

    @Override
    public void onStart() {
        time.begin();
        health.begin();
        promise.begin(time.tickedNanos());
        meet();
        membership.observe(observed.configuration(), observed.removed());
    }

    @Override
    public int doWork() {
        if (suspended != null) {
            return resume() ? 1 : 0;
        }
        watch.turn();
        batchUnderLoad();
        int work = stepMembership();
        int ticks = tick();
        boolean stillLeads = watch.isDeposed() && core.role() == Role.LEADER && !core.isInDoubt();
        // Once per tick, since each rejection of the no-op causes another turn.
        if (stillLeads && ticks > 0 && ownEntries.proposeNoOp()) {
            watch.stillLeads(core.lastIndex());
        }
        work += stepReports();
        work += stepPeers();
        if (!core.isInDoubt()) {
            work += clients.step(MAX_EVENTS_PER_TURN);
        }
        ownEntries.proposeDue(time.tickedNanos());
        // Before the applier gets committed entries, since they may have replaced durable ones.
        applier.persisted(core.persistedIndex());
        health.step();
        if (core.hasReady()) {
            Ready ready = core.ready();
            observeChanges();
            send(ready.messages());
            ready.hardState().ifPresent(hardStates::save);
            suspended = ready;
            if (!resume()) {
                return 0;
            }
            work++;
        } else {
            observeChanges();
            settleReceivedSnapshot();
        }
        applier.signalIfAwaited(core.commitIndex(), steppedApplied);
        if (quiescence == null) {
            return work + ticks;
        }
        // Among many groups, a turn that finds no work costs almost as much as any other: the CPU's caches have lost
        // the group.
        return work >= MAX_EVENTS_PER_TURN || core.hasReady() || watch.isDeposed() ? work : 0;
    }

    /**
     * A message or a batch costs a host almost the same whatever its size. So a leader waits for entries that can share one, a millisecond per driver
     * that queues for this thread. On a saturated host that is about the time until its client's next command; elsewhere none queues.
     */
    private void batchUnderLoad() {
        if (core.role() == Role.LEADER) {
            long millis = Math.min(heartbeatMillis, queuedDrivers.getAsLong());
            core.delayCommitNotices(millis);
            clients.setBusyNanos(millis * NANOS_PER_MILLI);
        }
    }

    private boolean sleeps() {
        return quiescence != null
                && quiescence.sleeps(lease.takeUsed() || barred || watch.isDeposed() || clients.isAnyInCore());
    }

    @Override
    public long idleNanos() {
        if (suspended != null) {
            return Long.MAX_VALUE;
        }
        long now = clock.nanoTime();
        long untilTick = time.tickedNanos() + NANOS_PER_MILLI * untilWork() - now;
        long untilProposal = core.isInDoubt() ? Long.MAX_VALUE : clients.nanosUntilGathered(now);
        long untilLook = barred ? MembershipWatch.LOOK_NANOS : Long.MAX_VALUE;
        long idle = Math.max(1, Math.min(untilLook, Math.min(untilTick, untilProposal)));
        time.rests(now, idle);
        watch.rests(quiescence != null && quiescence.isAsleep() ? 0 : idle);
        return idle;
    }

    @Override
    public void onClose() {
        if (quiescence != null) {
            quiescence.withdraw();
        }
    }

    private long untilWork() {
        long millis = Math.min(sleeps() ? Long.MAX_VALUE : core.millisUntilTimeout(), TimeUnit.HOURS.toMillis(1));
        if (core.role() != Role.LEADER) {
            return time.restMillis(millis);
        }
        return Math.max(1, Math.min(millis, ownEntries.millisUntilDue()));
    }

    /** Tells the core whether this server may take part. If not, it neither sends nor takes messages. */
    private int stepMembership() {
        if (barred) {
            membership.look(clock.nanoTime());
        }
        // Read first: a server that joins is unbarred afterwards, and must never take part with its list as the
        // members.
        boolean nowBarred = membership.isBarred();
        if (membership.takeJoin()) {
            core.forgetInitialMembers();
        }
        if (barred == nowBarred) {
            return 0;
        }
        barred = !barred;
        core.step(new Input.Bar(barred));
        return 1;
    }

    /** The times for which this task could not run although it should have. */
    public DurationListeners pauses() {
        return pauses;
    }

    /** See {@link DriverRequests#waits}. */
    public DurationListeners waits() {
        return clients.waits();
    }

    /** Tells the core the time. This comes before other inputs, so that it knows first if the process was paused. */
    private int tick() {
        long now = clock.nanoTime();
        if (time.wasSuspended(now)) {
            core.step(new Input.Suspended());
        }
        boolean hasSlept = quiescence != null && quiescence.wake();
        Input.Tick tick = time.takeTick(now);
        if (tick == null) {
            return 0;
        }
        core.step(tick);
        if (hasSlept) {
            quiescence.countSleep();
            ownEntries.wokeUp();
        } else if (tick.pausedMillis() > 0) {
            pauses.tell(TimeUnit.MILLISECONDS.toNanos(tick.pausedMillis()));
        }
        snapshots.ifPresent(transfer -> transfer.setPaused(health.withholdsSnapshots()));
        clients.endOverdueReads(time.tickedNanos());
        promise.update(time.tickedNanos());
        return 1;
    }

    private int stepReports() {
        int work = 0;
        long persisted = logWriter.persistedSequence();
        if (persisted > steppedPersisted) {
            steppedPersisted = persisted;
            health.observe();
            core.step(new Input.Persisted(persisted));
            work++;
        }
        long applied = applier.lastApplied();
        if (applied > steppedApplied) {
            steppedApplied = applied;
            core.step(new Input.Applied(applied));
            work++;
        }
        if (reports.takeTrimRequest()) {
            core.trimCache();
        }
        Input report;
        while (work < MAX_EVENTS_PER_TURN && (report = reports.poll()) != null) {
            work++;
            unsettled |= report instanceof Input.SnapshotReceived;
            if (report instanceof Input.SnapshotTaken taken && retention.isPresent()) {
                report = retention.get().spare(core.progress(), core.firstIndex(), taken);
                core.limitCatchUp(retention.get().trimmedBelow());
            }
            core.step(report);
        }
        return work;
    }

    private int stepPeers() {
        int work = 0;
        PeerEvent event;
        while (work < MAX_EVENTS_PER_TURN && (event = peers.poll()) != null) {
            work++;
            // The clock is read after the message arrived. A leader's lease begins when it sends, and must have ended
            // before
            // this server votes for another leader, even if this process was paused in between.
            tick();
            if (core.role() == Role.LEADER && health.isDiskStalled()) {
                // Without answers it steps down. It learns of its successor then.
                droppedMessages.incrementAndGet();
                continue;
            }
            switch (event) {
                case PeerEvent.Arrived arrived -> {
                    stepSparingTheDisk(arrived.message());
                    if (quiescence != null) {
                        quiescence.stepped(arrived.message());
                    }
                }
                case PeerEvent.Unreachable unreachable -> {
                    core.step(new Input.Unreachable(unreachable.peer()));
                    health.unreachable(unreachable.peer());
                }
                case PeerEvent.SignOfLife sign -> core.signOfLife(sign.peer());
                case PeerEvent.Reported reported -> {
                    health.received(reported.peer(), reported.report());
                    // An idle group may fall asleep right after this report.
                    progressNanos = time.tickedNanos() - PROGRESS_NANOS;
                }
            }
        }
        return work;
    }

    private void stepSparingTheDisk(Message message) {
        // The leader of a group that can sleep may be silent and alive.
        if (message instanceof Message.AppendEntries && quiescence == null) {
            onAppendEntries.accept(message.from());
        }
        if (backpressure.discards(message)) {
            droppedMessages.incrementAndGet();
        } else if (message instanceof Message.AppendEntries append && backpressure.dropsEntriesOf(append)) {
            droppedMessages.incrementAndGet();
            core.step(new Input.Receive(Backpressure.withoutEntries(append)));
        } else {
            core.step(new Input.Receive(message));
        }
    }

    /** Carries out the rest of a {@link Ready}. Returns false if its term and vote are not durable yet. */
    private boolean resume() {
        if (hardStates.isSaving()) {
            return false;
        }
        Ready ready = suspended;
        suspended = null;
        send(ready.messagesAfterHardState());
        ready.snapshots().installed().ifPresent(this::install);
        ready.append().ifPresent(this::append);
        if (ready.snapshots().compactBelow() > 0) {
            logWriter.compactBelow(ready.snapshots().compactBelow());
        }
        clients.settle(ready);
        if (!ready.committed().isEmpty()) {
            applier.committed(ready.committed());
        }
        clients.confirmReads(ready);
        meet();
        ready.roleChange().ifPresent(this::changeRole);
        if (!Objects.equals(ready.snapshots(), Ready.Snapshots.NONE)) {
            snapshots.ifPresent(transfer -> transfer.carryOut(ready.snapshots()));
        }
        settleReceivedSnapshot();
        return true;
    }

    /** The snapshot is durable, so it replaces the log. Log and state machine need it before the entries that follow it. */
    private void install(Ready.Installed installed) {
        unsettled = false;
        if (installed.resetLog()) {
            logWriter.reset(installed.metadata().index() + 1);
        }
        applier.restore(snapshots.orElseThrow().receivedSnapshot(installed.metadata()));
    }

    /** Lets go of a complete snapshot that the core did not install. */
    private void settleReceivedSnapshot() {
        if (unsettled) {
            unsettled = false;
            snapshots.ifPresent(SnapshotTransfer::settled);
        }
    }

    private void meet() {
        Configuration before = met;
        met = core.transportConfiguration();
        if (!met.equals(before)) {
            transport.updateMembers(met);
        }
    }

    private void append(Ready.Append append) {
        health.submitted(append);
        backpressure.appended(append);
        logWriter.submit(append);
    }

    /** The applier has all committed entries by now, so their proposals still get results. The other proposals end without. */
    private void changeRole(Ready.RoleChange change) {
        long endedBelow = change.role() == Role.LEADER ? change.term() : change.term() + 1;
        applier.leadershipEnded(endedBelow);
        snapshots.ifPresent(transfer -> transfer.leadershipEnded(endedBelow));
        health.roleChanged(change);
        onRoleChange.accept(change);
    }

    private void send(List<Message> messages) {
        if (messages.isEmpty()) {
            return;
        }
        for (Message message : messages) {
            if (health.withholds(message)) {
                droppedMessages.incrementAndGet();
            } else {
                transport.send(message);
            }
        }
        transport.flush();
    }

    /**
     * Publishes the state of the core, before any message is sent. A client that hears of a commit or of a new leader must not find older
     * values here.
     */
    private void observeChanges() {
        lease.observe(core, time.tickedNanos());
        clients.observeTraced();
        entryBytes.lazySet(core.heldBytes());
        Observed now = observe();
        // It is mostly the same configuration, which Objects.equals sees without comparing members.
        if (now.removed() != observed.removed() || !Objects.equals(now.configuration(), observed.configuration())) {
            membership.observe(now.configuration(), now.removed());
        }
        observed = now;
        if (now.role() != Role.LEADER) {
            progress = List.of();
        } else if (progress.isEmpty() || time.tickedNanos() - progressNanos >= PROGRESS_NANOS) {
            progressNanos = time.tickedNanos();
            progress = health.progress();
        }
    }

    private Observed observe() {
        return new Observed(
                core.role(),
                core.term(),
                core.leader(),
                core.configuration(),
                core.commitIndex(),
                core.snapshotIndex(),
                core.firstIndex(),
                core.lastIndex(),
                core.isRemoved());
    }
}
