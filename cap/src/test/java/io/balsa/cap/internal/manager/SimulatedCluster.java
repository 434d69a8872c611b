package io.balsa.cap.internal.manager;

import io.balsa.cap.CapEvent;
import io.balsa.cap.CapManager;
import io.balsa.cap.CapNode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapState;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Managers in simulated time. A test says which nodes are cut off, and when data agree. */
public final class SimulatedCluster implements Clock {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    final List<NodeId> ids;
    final Set<NodeId> workers = new TreeSet<>();
    final Map<NodeId, CapManager> managers = new TreeMap<>();
    final Map<NodeId, List<CapEvent>> events = new TreeMap<>();
    /** What the managers asked their nodes to do. */
    final List<String> actions = new ArrayList<>();

    /** The members that a leader hears. */
    final Set<NodeId> confirmed = new TreeSet<>();

    boolean isLogCaughtUp = true;
    boolean areMapsEqual = true;
    /** Nodes of a version without a manager. */
    private final Set<NodeId> old = new TreeSet<>();

    /** Nodes that no other node reaches. */
    private final Set<NodeId> ended = new TreeSet<>();

    /** The nodes for which the last recovery did not wait. */
    Set<NodeId> apart = Set.of();

    private final Map<NodeId, ModeDriver> drivers = new TreeMap<>();
    private final Set<NodeId> minority = new TreeSet<>();
    private final Deque<Runnable> messages = new ArrayDeque<>();
    private long nanos = TimeUnit.SECONDS.toNanos(100);

    public SimulatedCluster(int size, CapOptions options) {
        this(size, options, options);
    }

    /** @param first the options of the first node */
    SimulatedCluster(int size, CapOptions first, CapOptions others) {
        ids = IntStream.rangeClosed(1, size).mapToObj(i -> NodeId.of("n" + i)).toList();
        for (NodeId id : ids) {
            ModeDriver driver = ModeDriver.withoutThread(managers.isEmpty() ? first : others, new Node(id), this);
            CapManager manager = CapManagerAccess.over(driver);
            drivers.put(id, driver);
            managers.put(id, manager);
            events.put(id, new ArrayList<>());
            manager.addListener(events.get(id)::add);
        }
        // All have heard of each other.
        run(2);
    }

    /** Starts a node again, with a version that has no manager. */
    void downgrade(NodeId node) {
        old.add(node);
        managers.values().forEach(manager -> manager.connected(node));
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    public CapManager manager(int number) {
        return managers.get(ids.get(number - 1));
    }

    public CapState state(int number) {
        return manager(number).state();
    }

    /** The modes that a node has entered, with their causes. */
    public List<String> modes(int number) {
        return events.get(ids.get(number - 1)).stream()
                .filter(CapEvent::isNewMode)
                .map(event -> event.now().mode() + " " + event.now().cause())
                .toList();
    }

    /** Starts a node again, with a version that has one. */
    void upgrade(NodeId node) {
        old.remove(node);
    }

    /** Cuts the first nodes off from the others. */
    public void cutOff(int first) {
        minority.clear();
        minority.addAll(ids.subList(0, first));
    }

    void end(NodeId node) {
        ended.add(node);
    }

    /** Ends {@link #end}. */
    void start(NodeId node) {
        ended.remove(node);
    }

    public void heal() {
        minority.clear();
    }

    public void run(long seconds) {
        for (long end = nanos + TimeUnit.SECONDS.toNanos(seconds); nanos < end; nanos += STEP_NANOS) {
            drivers.values().forEach(ModeDriver::look);
            while (!messages.isEmpty()) {
                messages.poll().run();
            }
        }
    }

    private final class Node implements CapNode {
        private final NodeId id;

        Node(NodeId id) {
            this.id = id;
        }

        @Override
        public NodeId id() {
            return id;
        }

        @Override
        public Collection<NodeId> members() {
            return ids.stream().filter(member -> !workers.contains(member)).toList();
        }

        @Override
        public void send(NodeId member, byte[] message) {
            if (isConnected(member) && !old.contains(id) && !old.contains(member)) {
                messages.add(() -> managers.get(member).receive(id, message));
            }
        }

        @Override
        public boolean isConnected(NodeId member) {
            return minority.contains(id) == minority.contains(member) && !ended.contains(id) && !ended.contains(member);
        }

        @Override
        public int connectedWorkers() {
            return (int) workers.stream()
                    .filter(worker -> !worker.equals(id) && isConnected(worker))
                    .count();
        }

        @Override
        public Set<NodeId> confirmedMembers() {
            return confirmed.contains(id) ? confirmed : Set.of();
        }

        @Override
        public boolean isLogCaughtUp() {
            return isLogCaughtUp;
        }

        @Override
        public boolean areMapsEqual() {
            return areMapsEqual;
        }

        @Override
        public boolean areMapsEqual(Set<NodeId> without) {
            apart = without;
            return areMapsEqual;
        }

        @Override
        public void synchronizeMaps() {
            actions.add("synchronize " + id);
        }

        @Override
        public void transferMaps() {
            actions.add("transfer " + id);
        }
    }
}
