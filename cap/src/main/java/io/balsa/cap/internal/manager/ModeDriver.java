package io.balsa.cap.internal.manager;

import io.balsa.cap.CapEvent;
import io.balsa.cap.CapListener;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapNode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapState;
import io.balsa.cap.RecoveryStrategy;
import io.balsa.cap.availability.RequestHealth;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.internal.detection.DetectionCodec;
import io.balsa.cap.internal.detection.PartitionDetector;
import io.balsa.cap.internal.detection.PartitionDetector.Outgoing;
import io.balsa.cap.internal.manager.CapRules.Observation;
import io.balsa.cap.internal.manager.CapRules.Position;
import io.balsa.cap.internal.options.CapValues;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.RedeliveringListener;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Checks the cluster a few times in each interval of the detection, changes the mode of a node as {@link CapRules} say,
 * and notifies the listeners. {@code CapManager} is its front, and documents its methods. Thread-safe.
 */
public final class ModeDriver implements AutoCloseable {
    private static final Log LOG = Log.of(ModeDriver.class);
    private static final int LOOKS_IN_AN_INTERVAL = 5;

    /** Connections and Raft's contacts change regardless of the interval. */
    private static final long MAX_DELAY_MILLIS = 100;

    private final CapOptions options;
    private final CapNode node;
    private final Clock clock;
    private final CapRules rules;
    private final RequestHealth requests;
    private final List<Listening> listeners = new CopyOnWriteArrayList<>();
    /** The redeliveries that are due. The next check of the cluster runs them. */
    private final Queue<Runnable> redeliveries = new ConcurrentLinkedQueue<>();

    /** Guarded by itself. */
    private final PartitionDetector detector;

    private volatile Optional<String> lastFailure = Optional.empty();

    /** Members that have a manager, too. */
    private final Set<NodeId> watched = ConcurrentHashMap.newKeySet();

    /** Written by the thread that looks. */
    private volatile Position position;

    private volatile boolean isRecoveryAsked;
    private volatile ScheduledExecutorService thread;

    private ModeDriver(CapOptions options, CapNode node, Clock clock) {
        this.options = options;
        this.node = node;
        this.clock = clock;
        rules = new CapRules(options);
        requests = new RequestHealth(options.availability().degradation(), clock::nanoTime);
        detector =
                PartitionDetector.of(node.id(), options.detection(), node.id().hashCode() ^ clock.nanoTime());
        position = rules.begin(node.id(), detect(), millis());
    }

    /** Begins to watch over a node. The caller has checked the number of copies. */
    public static ModeDriver start(CapOptions options, CapNode node) {
        ModeDriver driver = new ModeDriver(options, node, SystemClock.INSTANCE);
        driver.run();
        return driver;
    }

    /** A driver without a thread: {@link #look} does its work. */
    static ModeDriver withoutThread(CapOptions options, CapNode node, Clock clock) {
        return new ModeDriver(options, node, clock);
    }

    private void run() {
        thread = new SchedulingPool("balsa-cap-" + node.id());
        long pause = Math.max(1, options.detection().interval().toMillis() / LOOKS_IN_AN_INTERVAL);
        var unused = thread.scheduleWithFixedDelay(
                this::lookSafely, 0, Math.min(pause, MAX_DELAY_MILLIS), TimeUnit.MILLISECONDS);
    }

    public CapState state() {
        return position.state();
    }

    public CapOptions options() {
        return options;
    }

    public RequestHealth requests() {
        return requests;
    }

    private record Listening(CapListener listener, RedeliveringListener<CapEvent> calls) {}

    public void addListener(CapListener listener) {
        listeners.add(new Listening(
                listener,
                new RedeliveringListener<>(
                        "the mode of node " + node.id(),
                        listener::onChange,
                        redeliveries::add,
                        (missed, later) -> new CapEvent(missed.before(), later.now(), later.atMillis()))));
    }

    public void removeListener(CapListener listener) {
        listeners.stream()
                .filter(each -> each.listener().equals(listener))
                .findFirst()
                .ifPresent(removed -> {
                    listeners.remove(removed);
                    removed.calls().close();
                });
    }

    public void recover() {
        isRecoveryAsked = true;
    }

    public void receive(NodeId from, byte[] message) {
        DetectionCodec.decode(message).ifPresent(decoded -> {
            boolean isNew = watched.add(from);
            List<Outgoing> answers;
            synchronized (detector) {
                if (isNew) {
                    forget(from);
                }
                detector.receive(from, decoded);
                answers = detector.takeMessages();
            }
            send(answers);
        });
    }

    /** Until now its manager was silent, which is no failure. */
    private void forget(NodeId member) {
        detector.setMembers(
                node.members().stream().filter(other -> !other.equals(member)).toList());
        detector.setMembers(node.members());
    }

    public void connected(NodeId member) {
        watched.remove(member);
    }

    /** Whether messages of all other members have come. */
    public boolean watchesAll() {
        return watched.containsAll(state().peers().keySet());
    }

    private void lookSafely() {
        try {
            look();
            lastFailure = Optional.empty();
        } catch (RuntimeException failure) {
            // The next look may succeed: the node may only be about to close.
            LOG.warn("node {} could not look at its cluster: {}", node.id(), failure, failure);
            lastFailure = Optional.of("can't detect partitions: " + failure + "; restart it");
        }
    }

    /** Looks at the cluster once, and does what the rules say. */
    void look() {
        Position before = position;
        Observation observed = new Observation(
                detect(),
                requests.isDegraded(),
                CapRules.isCompared(before.state()) && isAgreed(before.state()),
                isRecoveryAsked,
                requests.isDegradedByCommand(),
                node.connectedWorkers());
        long now = millis();
        Position after = rules.next(before, observed, now);
        position = after;
        if (!after.state().equals(before.state())) {
            tell(new CapEvent(before.state(), after.state(), now));
        }
        for (Runnable due = redeliveries.poll(); due != null; due = redeliveries.poll()) {
            due.run();
        }
    }

    private Map<NodeId, PeerState> detect() {
        Collection<NodeId> voters = node.members();
        Map<NodeId, PeerState> detected;
        List<Outgoing> messages;
        synchronized (detector) {
            // Voters respond only to each other, so a node without a vote judges them by its connections.
            detector.setMembers(voters.contains(node.id()) ? voters : List.of());
            detector.tick(millis());
            messages = detector.takeMessages();
            detected = detector.peers();
        }
        send(messages);
        Map<NodeId, PeerState> peers = new TreeMap<>();
        for (NodeId voter : voters) {
            if (watched.contains(voter) && detected.containsKey(voter)) {
                peers.put(voter, detected.get(voter));
            } else if (!voter.equals(node.id())) {
                peers.put(voter, node.isConnected(voter) ? PeerState.CONNECTED : PeerState.FAILED);
            }
        }
        if (!peers.values().stream().allMatch(PeerState::isReachable)) {
            confirm(peers);
        }
        return peers;
    }

    /** The detector also misses members that have another interval or strategy, or respond after its timeout. */
    private void confirm(Map<NodeId, PeerState> peers) {
        List<NodeId> missed = node.confirmedMembers().stream()
                .filter(member ->
                        peers.containsKey(member) && !peers.get(member).isReachable())
                .toList();
        missed.stream().filter(node::isConnected).forEach(member -> peers.put(member, PeerState.CONNECTED));
        long reachable =
                1 + peers.values().stream().filter(PeerState::isReachable).count();
        if (reachable < Copies.QUORUM.of(peers.size() + 1)) {
            missed.forEach(
                    member -> peers.compute(member, (id, state) -> state.isReachable() ? state : PeerState.INDIRECT));
        }
    }

    private void send(List<Outgoing> messages) {
        messages.forEach(message -> node.send(message.to(), DetectionCodec.encode(message.message())));
    }

    private boolean isAgreed(CapState state) {
        Set<NodeId> apart = new TreeSet<>(state.unreachable());
        state.peers().forEach((member, present) -> {
            if (present == PeerState.INDIRECT) {
                apart.add(member);
            }
        });
        return node.isLogCaughtUp()
                && (options.recovery().strategy() == RecoveryStrategy.LEADER_ELECTION || node.areMapsEqual(apart));
    }

    private void tell(CapEvent event) {
        if (event.isNewMode()) {
            LOG.info(
                    "node {} is in the mode {}: {}{}",
                    node.id(),
                    CapValues.nameOf(event.now().mode()),
                    event.now().cause().text(),
                    event.nodes().isEmpty() ? "" : " " + event.nodes());
            if (event.now().mode() != CapMode.DEGRADED) {
                // A later partition needs a command of its own.
                isRecoveryAsked = false;
            }
        }
        if (CapRules.isCompared(event.now())
                && event.now().sinceMillis() != event.before().sinceMillis()) {
            beginRecovery();
        }
        listeners.forEach(each -> each.calls().accept(event));
    }

    private void beginRecovery() {
        node.catchUpWithLog();
        switch (options.recovery().strategy()) {
            case LEADER_ELECTION -> {}
            case DATA_SYNC -> node.synchronizeMaps();
            case STATE_TRANSFER -> node.transferMaps();
        }
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /** Why the last check of the cluster failed, for the node's warning. Never blocks. */
    Optional<String> failure() {
        return lastFailure;
    }

    boolean isClosed() {
        ScheduledExecutorService running = thread;
        return running != null && running.isShutdown();
    }

    @Override
    public void close() {
        listeners.forEach(each -> each.calls().close());
        ScheduledExecutorService running = thread;
        if (running != null) {
            running.shutdownNow();
        }
    }
}
