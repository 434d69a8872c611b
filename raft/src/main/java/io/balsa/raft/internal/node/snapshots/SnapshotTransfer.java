package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.RepeatedFailure;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.node.transfer.CheckpointRequests;
import io.balsa.raft.internal.node.transfer.ChunkWindow;
import io.balsa.raft.internal.node.transfer.SnapshotReceiver;
import io.balsa.raft.internal.node.transfer.SnapshotSender;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Sends snapshots to followers that need entries which the log no longer has, and receives the snapshots of a leader. It runs on its own
 * thread, beside the driver. Its memory is limited, for snapshots of any size and slow followers.
 */
public final class SnapshotTransfer implements Task {
    private sealed interface Work {}

    private record Send(Ready.Send send) implements Work {}

    private record End(NodeId peer) implements Work {}

    private record EndAll(long belowTerm) implements Work {}

    private record Part(Message.InstallSnapshot part) implements Work {}

    private record Answered(Message.InstallSnapshotResponse response) implements Work {}

    private static final int MAX_WORK_PER_TURN = 16;
    /** How many parts and answers wait at most. Further ones are dropped, as if the network had lost them. */
    private static final int MAX_WAITING = 64;

    private static final int MAX_PART_BYTES = 256 << 10;
    private static final long MAX_WINDOW_BYTES = (long) ChunkWindow.MAX_CHUNKS * MAX_PART_BYTES;
    private static final long MIN_WAITING_BYTES = 2L * ChunkWindow.MIN_CHUNKS * MAX_PART_BYTES;

    private static final long MIN_PARTS_PER_SECOND = 4;
    private static final long FAILURE_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Log logger = Log.ofReplica(SnapshotTransfer.class);
    private final NodeId self;
    private final SnapshotStorage storage;
    private final Transport transport;
    private final Clock clock;
    private final Signal wakeup;
    private final Reports reports;
    private final SnapshotParts.FreshSnapshots fresh;
    private final SnapshotParts backups;
    private final LongPredicate isObsolete;
    private final long stallNanos;
    private final Supplier<ChunkWindow> windows;
    private final RateLimit rateLimit;
    private final SnapshotReceiver receiver;
    private final RepeatedFailure reading;

    /** Present for a state on disk. */
    private final Optional<CheckpointRequests> checkpoints;

    /** The limit for the bytes of received chunks that wait. */
    private final long maxWaitingBytes;

    private final Queue<Work> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final NavigableMap<NodeId, SnapshotSender> senders = new TreeMap<>();
    /** Peers that no snapshot could be sent to, and the time at which the core learns of it. The core then asks again. */
    private final Map<NodeId, Long> failures = new TreeMap<>();

    /**
     * Peers whose last transfer became obsolete, and that might never catch up. Their next snapshot goes on as long as it makes progress. A
     * checkpoint may take hours, so it stays limited by the log, and is freed of the rate limit instead: the entries would come faster too.
     */
    private final Set<NodeId> outrun = new TreeSet<>();

    /** The bytes of the chunks that are on their way to followers and to clients. */
    private volatile long outgoingBytes;

    /** Null unless the node shares a host with other groups. */
    private SnapshotSlot slot;

    /** Transfers that begin when the group has a slot. */
    private final Map<NodeId, Ready.Send> queued = new TreeMap<>();

    /** The peer that got the last part. The next part goes to another peer. */
    private NodeId lastServed;

    /** Whether the disk of this server's log hangs. It then stops sending, so that its followers elect another leader. */
    private volatile boolean paused;

    /** A complete snapshot that is not installed yet. No other is received until it is. */
    private volatile SnapshotMetadata received;

    /**
     * @param backupBytes see {@code MemoryLimits.backupBytes}; the chunks for a follower have a share of the same size
     * @param isObsolete see {@link LogRetention#isObsolete}
     * @param wakeup signals this task
     * @param reports passes reports to the core
     * @param fresh takes a new snapshot of the state machine, in place of one that can't be sent or is too old for a backup
     */
    public SnapshotTransfer(
            NodeId self,
            SnapshotStorage storage,
            Transport transport,
            Clock clock,
            RaftOptions options,
            long backupBytes,
            LongPredicate isObsolete,
            Signal wakeup,
            Reports reports,
            SnapshotParts.FreshSnapshots fresh) {
        this.self = self;
        this.storage = storage;
        this.transport = transport;
        this.clock = clock;
        this.wakeup = wakeup;
        this.reports = reports;
        this.fresh = fresh;
        this.isObsolete = isObsolete;
        this.stallNanos = options.snapshotTimeout().toNanos();
        int partBytes =
                (int) Math.max(1, Math.min(MAX_PART_BYTES, options.maxSnapshotBytesPerSecond() / MIN_PARTS_PER_SECOND));
        this.windows = () -> new ChunkWindow(partBytes, backupBytes, options.electionTimeout());
        this.rateLimit = new RateLimit(options.maxSnapshotBytesPerSecond(), clock.nanoTime());
        this.reading = new RepeatedFailure(clock::nanoTime, Duration.ofSeconds(10));
        this.receiver = new SnapshotReceiver(storage, clock, wakeup);
        this.checkpoints = storage instanceof Checkpoints onDemand
                ? Optional.of(new CheckpointRequests(onDemand, wakeup))
                : Optional.empty();
        // Earlier versions always send a checkpoint with the largest window. The inbox is derived from the heap.
        this.maxWaitingBytes = checkpoints.isPresent()
                ? 2 * MAX_WINDOW_BYTES
                : Math.max(MIN_WAITING_BYTES, Math.min(MAX_WINDOW_BYTES, options.inboxBytes() / 8));
        this.backups = new SnapshotParts(storage, clock, partBytes, backupBytes, rateLimit, fresh);
    }

    /** Makes the transfers count for the limits of a host. Called before the task starts. */
    public void shareWith(SnapshotBudget budget) {
        rateLimit.shareWith(budget);
        slot = new SnapshotSlot(budget, wakeup);
    }

    /** Takes the request of a client that saves a backup. From any thread. */
    public void readPart(SnapshotPartRead request) {
        backups.add(request);
        wakeup.signal();
    }

    /** Carries out what the core decided about snapshots. By the driver only. */
    public void carryOut(Ready.Snapshots snapshots) {
        snapshots.sends().forEach(send -> queue.offer(new Send(send)));
        snapshots.ended().forEach(peer -> queue.offer(new End(peer)));
        snapshots.chunks().forEach(this::offerUnlessFull);
        snapshots.responses().forEach(response -> offerUnlessFull(new Answered(response)));
        if (!queue.isEmpty()) {
            wakeup.signal();
        }
    }

    /** Ends the transfers of terms below this one, which this server no longer leads. By the driver only. */
    public void leadershipEnded(long belowTerm) {
        queue.offer(new EndAll(belowTerm));
        wakeup.signal();
    }

    /** Stops or resumes sending, when the disk of this server's log hangs or works again. By the driver only. */
    public void setPaused(boolean value) {
        if (paused != value) {
            paused = value;
            wakeup.signal();
        }
    }

    /** The received snapshot was installed or rejected, so another may come. From any thread. */
    public void settled() {
        received = null;
    }

    /** The received snapshot, which is to be installed now. */
    public ReceivedSnapshot receivedSnapshot(SnapshotMetadata metadata) {
        return storage.latest()
                .filter(latest -> latest.metadata().equals(metadata))
                .map(latest -> new ReceivedSnapshot(storage, latest, this::settled))
                .orElseThrow(() -> new StorageException("the snapshot at index " + metadata.index()
                        + " that was received is gone from " + storage.where()));
    }

    /** The bytes of the chunks that are being sent or received. From any thread. */
    public long heldBytes() {
        return waitingBytes.get() + outgoingBytes;
    }

    private void offerUnlessFull(Message.InstallSnapshot part) {
        if (waitingBytes.get() < maxWaitingBytes && offerUnlessFull(new Part(part))) {
            waitingBytes.addAndGet(part.data().length);
        }
    }

    private boolean offerUnlessFull(Work work) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return false;
        }
        return queue.offer(work);
    }

    @Override
    public int doWork() {
        int work = 0;
        Work next;
        while (work < MAX_WORK_PER_TURN && (next = queue.poll()) != null) {
            work++;
            take(next);
        }
        receiver.poll().ifPresent(this::report);
        checkpoints.ifPresent(this::pollCheckpoints);
        if (slot != null) {
            updateSlot(clock.nanoTime());
        }
        work += sendParts() + (paused ? 0 : backups.doWork()) + tellFailures();
        outgoingBytes = backups.inFlightBytes()
                + senders.values().stream()
                        .mapToLong(SnapshotSender::inFlightBytes)
                        .sum();
        return work;
    }

    private void pollCheckpoints(CheckpointRequests requests) {
        requests.poll(clock.nanoTime(), this::sendCheckpoint);
        // The core then asks again, and keeps only the entries after the latest snapshot.
        requests.outgrown(isObsolete).forEach(this::end);
    }

    private void updateSlot(long now) {
        if (!queued.isEmpty() && slot.isSilent(now)) {
            // The core asks again only for followers that respond. Otherwise each of a thousand transfers to a host
            // that has died would
            // block a slot for seconds.
            queued.keySet().forEach(peer -> reports.add(new Input.SnapshotSendEnded(peer)));
            queued.clear();
            slot.noteActivity(now);
        }
        boolean hasBegun = !senders.isEmpty()
                || checkpoints.filter(CheckpointRequests::hasWaiting).isPresent();
        boolean isHeld = slot.update(!queued.isEmpty(), hasBegun, now);
        if (isHeld && !queued.isEmpty()) {
            slot.noteActivity(now);
            List.copyOf(queued.values()).forEach(this::begin);
            checkpoints.ifPresent(this::pollCheckpoints);
        }
        senders.values().forEach(sender -> sender.setHeldBack(!isHeld));
    }

    private void take(Work work) {
        switch (work) {
            case Send send -> {
                if (slot == null) {
                    begin(send.send());
                } else {
                    drop(send.send().peer());
                    queued.put(send.send().peer(), send.send());
                    slot.noteActivity(clock.nanoTime());
                }
            }
            case End end -> {
                if (senders.containsKey(end.peer())) {
                    checkpoints.ifPresent(requests -> requests.acceptedBy(end.peer()));
                }
                end(end.peer());
            }
            case EndAll all -> {
                queued.values().removeIf(send -> send.term() < all.belowTerm());
                checkpoints.ifPresent(requests -> requests.cancel(send -> send.term() < all.belowTerm()));
                senders.values().stream()
                        .filter(sender -> sender.send().term() < all.belowTerm())
                        .map(sender -> sender.send().peer())
                        .toList()
                        .forEach(this::end);
            }
            case Part part -> {
                waiting.decrementAndGet();
                waitingBytes.addAndGet(-part.part().data().length);
                if (received == null) {
                    receiver.take(part.part()).ifPresent(this::report);
                }
            }
            case Answered answered -> {
                waiting.decrementAndGet();
                SnapshotSender sender = senders.get(answered.response().from());
                if (sender != null && answered.response().nextOffset() >= SnapshotReceiver.REJECTED_WITHOUT_BLAME) {
                    onRejected(sender, answered.response());
                } else if (sender != null) {
                    sender.onResponse(answered.response(), clock.nanoTime());
                    if (slot != null) {
                        slot.noteActivity(clock.nanoTime());
                    }
                }
            }
        }
    }

    private void onRejected(SnapshotSender sender, Message.InstallSnapshotResponse response) {
        if (checkpoints.isPresent() && response.snapshotIndex() == sender.index()) {
            NodeId peer = response.from();
            logger.warn(
                    "{} can't open the checkpoint of {} at index {}, and has logged why", peer, self, sender.index());
            checkpoints.get().rejectedBy(peer, response.nextOffset() == SnapshotReceiver.REJECTED, clock.nanoTime());
            end(peer);
        }
    }

    private void report(Input report) {
        if (report instanceof Input.SnapshotReceived complete) {
            received = complete.metadata();
        }
        reports.add(report);
    }

    private void sendCheckpoint(Ready.Send send, SnapshotStorage.Source source) {
        SnapshotSender sender = new SnapshotSender(self, send, source, windows.get(), clock.nanoTime());
        senders.put(send.peer(), sender);
        logger.info(
                "sending {} the checkpoint at index {}, {} bytes",
                send.peer(),
                sender.index(),
                source.description().sizeBytes());
    }

    private void begin(Ready.Send send) {
        drop(send.peer());
        if (checkpoints.isPresent()) {
            long snapshotIndex =
                    storage.latest().map(latest -> latest.metadata().index()).orElse(0L);
            checkpoints.get().add(send, snapshotIndex);
            return;
        }
        Optional<SnapshotSender> sender = Optional.empty();
        try {
            sender = SnapshotSender.begin(self, send, storage, windows.get(), clock.nanoTime());
        } catch (StorageException failure) {
            logger.warn("the snapshot for {} can't be read", send.peer(), failure);
            noteUnreadable(failure);
        }
        if (sender.isPresent()) {
            senders.put(send.peer(), sender.get());
            logger.info(
                    "sending {} the snapshot at index {}",
                    send.peer(),
                    sender.get().index());
        } else {
            // The log no longer has the entries, and no snapshot of them can be sent. The state machine still has their
            // effects.
            fresh.take();
            failures.put(send.peer(), clock.nanoTime() + FAILURE_REST_NANOS);
        }
    }

    private void end(NodeId peer) {
        outrun.remove(peer);
        drop(peer);
        reports.add(new Input.SnapshotSendEnded(peer));
    }

    private void drop(NodeId peer) {
        checkpoints.ifPresent(requests -> requests.cancel(send -> send.peer().equals(peer)));
        failures.remove(peer);
        queued.remove(peer);
        SnapshotSender sender = senders.remove(peer);
        if (sender != null) {
            sender.close();
        }
    }

    /** Sends one part to each follower. It begins after the follower that got the last part, since the rate may allow for only one. */
    private int sendParts() {
        int work = 0;
        for (SnapshotSender sender : inTurn()) {
            long now = clock.nanoTime();
            NodeId peer = sender.send().peer();
            if (sender.isStalled(stallNanos, now)) {
                logger.warn("{} does not take the snapshot at index {}; trying again", peer, sender.index());
                checkpoints.ifPresent(requests -> requests.backOff(peer, now));
                end(peer);
                work++;
            } else if ((checkpoints.isPresent() || !outrun.contains(peer)) && isObsolete.test(sender.index())) {
                // The leader keeps all entries after a snapshot that it sends, so a slow transfer would fill its disk.
                logger.warn(
                        "{} receives the snapshot at index {} more slowly than the log grows; sending a newer one, {}."
                                + " Check its disk and network, and the limit on the rate of snapshots",
                        peer,
                        sender.index(),
                        checkpoints.isPresent()
                                ? "without a rate limit"
                                : "and keeping the log until that has arrived");
                end(peer);
                outrun.add(peer);
                work++;
            } else if (!paused && sender.isReady(now) && nanosUntilAllowed(sender, now) <= 0) {
                sendPart(sender, now);
                work++;
            }
        }
        return work;
    }

    private boolean isRateLimited(SnapshotSender sender) {
        return checkpoints.isEmpty() || !outrun.contains(sender.send().peer());
    }

    private long nanosUntilAllowed(SnapshotSender sender, long now) {
        return isRateLimited(sender) ? rateLimit.nanosUntilFree(now) : 0;
    }

    private List<SnapshotSender> inTurn() {
        if (lastServed == null) {
            return List.copyOf(senders.values());
        }
        List<SnapshotSender> inTurn =
                new ArrayList<>(senders.tailMap(lastServed, false).values());
        inTurn.addAll(senders.headMap(lastServed, true).values());
        return inTurn;
    }

    private void sendPart(SnapshotSender sender, long now) {
        lastServed = sender.send().peer();
        try {
            Message.InstallSnapshot part = sender.next(now);
            if (isRateLimited(sender)) {
                rateLimit.take(part.data().length, now);
            }
            transport.send(part);
            transport.flush();
        } catch (SnapshotDamagedException damage) {
            giveUpDamaged(sender, now, damage);
        } catch (IOException | StorageException failure) {
            NodeId peer = sender.send().peer();
            logger.warn("the snapshot at index {} for {} can't be read", sender.index(), peer, failure);
            noteUnreadable(failure);
            drop(peer);
            failures.put(peer, now + FAILURE_REST_NANOS);
        }
    }

    private void noteUnreadable(Exception failure) {
        reading.failed(
                "can't read its snapshot for a follower: " + failure + "; check its disk, or transfer the leadership");
    }

    /** Completes "node n1 …" while its disk keeps failing a transfer. From any thread. */
    public Optional<String> failure() {
        return receiver.storing.failure().or(reading::failure);
    }

    /** Replaces a damaged snapshot by a new one of the state machine. */
    private void giveUpDamaged(SnapshotSender sender, long now, SnapshotDamagedException damage) {
        NodeId peer = sender.send().peer();
        logger.warn(
                "the snapshot at index {} for {} is damaged; it is set aside, and a new one is taken of the state machine",
                sender.index(),
                peer,
                damage);
        drop(peer);
        failures.put(peer, now + FAILURE_REST_NANOS);
        try {
            storage.discard(sender.description());
        } catch (StorageException failure) {
            // The new snapshot takes its place nevertheless.
            logger.warn("the damaged snapshot at index {} can't be set aside", sender.index(), failure);
        }
        fresh.take();
    }

    private int tellFailures() {
        if (failures.isEmpty()) {
            return 0;
        }
        int work = 0;
        Iterator<Map.Entry<NodeId, Long>> waitingPeers = failures.entrySet().iterator();
        while (waitingPeers.hasNext()) {
            Map.Entry<NodeId, Long> failure = waitingPeers.next();
            if (failure.getValue() - clock.nanoTime() <= 0) {
                waitingPeers.remove();
                reports.add(new Input.SnapshotSendEnded(failure.getKey()));
                work++;
            }
        }
        return work;
    }

    @Override
    public long idleNanos() {
        long now = clock.nanoTime();
        long idle = paused ? Long.MAX_VALUE : backups.idleNanos();
        for (SnapshotSender sender : senders.values()) {
            if (paused) {
                idle = Math.min(idle, sender.nanosUntilStalled(stallNanos, now));
                continue;
            }
            idle = Math.min(idle, Math.max(nanosUntilAllowed(sender, now), sender.nanosUntilReady(now)));
        }
        if (checkpoints.isPresent()) {
            idle = Math.min(idle, checkpoints.get().idleNanos());
        }
        if (slot != null) {
            idle = Math.min(idle, slot.idleNanos(now));
        }
        for (long due : failures.values()) {
            idle = Math.min(idle, due - now);
        }
        return Math.max(1, idle);
    }

    @Override
    public void onClose() {
        checkpoints.ifPresent(CheckpointRequests::close);
        senders.values().forEach(SnapshotSender::close);
        senders.clear();
        if (slot != null) {
            slot.release();
        }
        backups.close();
        receiver.close();
    }
}
