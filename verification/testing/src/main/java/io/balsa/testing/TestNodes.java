package io.balsa.testing;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.local.LocalNodes;
import io.balsa.raft.internal.memory.MovableClock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * What a test can do to the nodes {@code n1}, {@code n2}, … of a {@link TestCluster} or a {@link TestGroup}. They are in this JVM, with real
 * connections, and keep everything in memory. Thread-safe.
 *
 * <p><b>Time</b> goes on as usual. {@link #advance} and {@link #pause(String, Duration)} let more of it pass. Ten minutes take about two seconds.
 */
public abstract class TestNodes implements AutoCloseable {
    static {
        KitExports.request();
    }

    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Story story;
    private final LocalNodes<?> nodes;
    private final TestTime time;
    /** The threads of the tests that run now. Its lock keeps a test from beginning while the last one is cleaned up. */
    private final Set<Thread> tests = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isDisturbed = new AtomicBoolean();
    private volatile boolean isClosed;

    /** @param serves whether the node with this address for clients answers */
    TestNodes(Story story, LocalNodes<?> nodes, Predicate<String> serves) {
        this.story = story;
        this.nodes = nodes;
        this.time = new TestTime(nodes, serves, story::pass);
    }

    /** Waits for the first leader. */
    static <T extends TestNodes> T started(T nodes) {
        boolean isLed = false;
        try {
            nodes.leader();
            isLed = true;
            return nodes;
        } finally {
            if (!isLed) {
                nodes.close();
            }
        }
    }

    Story events() {
        return story;
    }

    TestTime time() {
        return time;
    }

    /** The names of all nodes, also of those that are stopped. */
    public List<String> nodes() {
        return nodes.ids();
    }

    /**
     * The node that leads. Waits for one during an election.
     *
     * @throws IllegalStateException if none leads within 30 s, for example because too few nodes run
     */
    public String leader() {
        return nodes.awaitLeader(PATIENCE);
    }

    /**
     * Stops a node like a process that dies: its connections break, and a leader does not hand over.
     *
     * @throws IllegalStateException if it does not run
     */
    public void stop(String node) {
        disturbed();
        nodes.stop(node);
    }

    /** The same as {@link #stop}. */
    public void kill(String node) {
        stop(node);
    }

    /**
     * Starts a node that was stopped, with the state that it had and at the same address.
     *
     * @throws IllegalStateException if it runs
     */
    public void start(String node) {
        nodes.start(node);
    }

    /**
     * Cuts a node off from the other nodes, like a broken switch: their messages are lost without an error. A leader goes on for a moment before
     * it notices that no node follows. Clients still reach it.
     */
    public void cutOff(String node) {
        disturbed();
        nodes.cutOff(node);
    }

    /** Ends {@link #cutOff(String)} for a node. */
    public void reconnect(String node) {
        nodes.reconnect(node);
    }

    /**
     * Pauses a node, like a long garbage collection of its process. It neither sends nor receives, but its connections stay open, so the others
     * notice only its silence and elect another leader. When this method returns, the node goes on. For a moment it may still believe that it
     * leads.
     *
     * @param duration passes for all others
     */
    public void pause(String node, Duration duration) {
        pause(node, nodes.clock(node), duration);
    }

    /** Lets time pass for all but one machine. */
    final void pause(String machine, MovableClock clock, Duration duration) {
        disturbed();
        story.add(machine + " stands still for " + textOf(duration));
        time.passWithout(clock, duration);
        story.add(machine + " goes on");
    }

    /** Ends all faults: cut connections work again, and stopped nodes run. Returns when there is a leader and each node can answer. */
    public void heal() {
        nodes.heal();
        nodes.settle(PATIENCE);
    }

    /**
     * Lets time pass for all together, so that a time to live of ten minutes takes no minutes. When this method returns, everything has happened
     * in the cluster that was due: clients have renewed what they hold, and what was not renewed has ended.
     *
     * @param duration an hour takes some ten seconds
     * @throws IllegalArgumentException if it is negative
     */
    public void advance(Duration duration) {
        story.add(textOf(duration) + " pass");
        time.pass(duration);
    }

    private static String textOf(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time can't go back: " + duration);
        }
        long millis = Durations.toMillis(duration);
        return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    }

    /**
     * What happened, in order, as the nodes tell it: which node led from when to when, who held, waited for or lost which lock with which fencing
     * token, which session ended and why, and what the test did to them. {@link BalsaCluster} adds it to the failure of a test. The last 1,000
     * events are kept.
     */
    public List<String> story() {
        return story.after(0);
    }

    /** Notes a fault, from which the next test must not suffer. */
    final void disturbed() {
        isDisturbed.set(true);
    }

    final boolean isClosed() {
        return isClosed;
    }

    /** Whether the calling thread runs a test, and not a method such as {@code @BeforeAll}. */
    final boolean isInTest() {
        return tests.contains(Thread.currentThread());
    }

    /** Notes the beginning of a test on this thread. Returns the number of events before it. */
    final long testBegins(String name) {
        synchronized (tests) {
            if (tests.isEmpty() && isDisturbed.getAndSet(false)) {
                recover();
            }
            tests.add(Thread.currentThread());
        }
        long before = story.count();
        story.add("the test '" + name + "' begins; " + nodes.leader().orElse("no node") + " leads");
        return before;
    }

    /** Called after each test for which {@link #testBegins} was called. Cleans up when no test runs any more. */
    final void testEnds() {
        // A test may leave its thread interrupted, and the cleanup has to wait.
        boolean wasInterrupted = Thread.interrupted();
        try {
            synchronized (tests) {
                tests.remove(Thread.currentThread());
                if (tests.isEmpty() && !isClosed) {
                    cleanUp(isDisturbed.getAndSet(false));
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Undoes what the tests have left behind. */
    void cleanUp(boolean hadFaults) {
        if (hadFaults) {
            recover();
        }
    }

    /** Ends all faults and their consequences. */
    void recover() {
        heal();
    }

    /** Ends all nodes. Closing twice does nothing. */
    @Override
    public void close() {
        isClosed = true;
        nodes.close();
    }
}
