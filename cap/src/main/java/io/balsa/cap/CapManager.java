package io.balsa.cap;

import io.balsa.cap.availability.RequestHealth;
import io.balsa.cap.internal.manager.CapManagerAccess;
import io.balsa.cap.internal.manager.ModeDriver;
import io.balsa.raft.core.NodeId;

/**
 * Finds out that the network has fallen apart, and leads a node through it.
 *
 * <p>These are all the rules by which the {@link CapMode mode} changes:
 *
 * <table>
 * <caption>From one mode to another</caption>
 * <tr><th>from</th><th>to</th><th>when</th></tr>
 * <tr><td>normal</td><td>degraded</td><td>a partition is detected, or fewer nodes are connected than {@code min_available_nodes}, or too
 *     many requests fail, or by {@link #degrade}</td></tr>
 * <tr><td>degraded</td><td>recovery</td><td>none of that holds any more, but nodes were apart; by itself, or with {@code auto_recovery:
 *     false} by {@link #recover}</td></tr>
 * <tr><td>degraded</td><td>normal</td><td>none of that holds any more, and no nodes were apart</td></tr>
 * <tr><td>recovery</td><td>normal</td><td>the connected nodes agree again, as far as {@link RecoveryStrategy} asks for it</td></tr>
 * <tr><td>recovery</td><td>degraded</td><td>nodes are apart again, or {@code recovery_timeout} is over; then the next attempt begins as
 *     above</td></tr>
 * </table>
 *
 * <p>A partition is detected when a member is out of reach; with the detection strategy {@code heartbeat}, when the quorum is, except for
 * {@link CapStrategy#CA}.
 *
 * <p>Members without a manager, such as those of an older version during an upgrade, are judged by their connection. Raft overrules the
 * detector: a connected member that the leader hears is reachable, and a node that reaches a leader has a quorum.
 *
 * <p>Thread-safe. A thread of its own looks at the cluster a few times in each interval of the detection, and tells the listeners.
 */
public final class CapManager implements AutoCloseable {
    static {
        CapManagerAccess.install(CapManager::new);
    }

    private final ModeDriver driver;

    private CapManager(ModeDriver driver) {
        this.driver = driver;
    }

    /**
     * Begins to watch over a node.
     *
     * @throws IllegalArgumentException if the cluster has fewer nodes than there shall be copies
     */
    public static CapManager start(CapOptions options, CapNode node) {
        int members = node.members().size();
        // A node that joins a cluster does not know its members yet.
        if (members > 0) {
            options.consistency().requireNodes(members);
        }
        return new CapManager(ModeDriver.start(options, node));
    }

    /** How the node stands. */
    public CapState state() {
        return driver.state();
    }

    /** The options that it was started with. */
    public CapOptions options() {
        return driver.options();
    }

    /** Counts requests, and degrades the node when too many fail. */
    public RequestHealth requests() {
        return driver.requests();
    }

    /**
     * Adds a listener for later changes. If it throws, it gets that event again after 100 ms to 10 s. If the state
     * changes before then, it gets one event for both changes.
     */
    public void addListener(CapListener listener) {
        driver.addListener(listener);
    }

    /** Removes a listener. It may hear of one more change that is under way. */
    public void removeListener(CapListener listener) {
        driver.removeListener(listener);
    }

    /** Has reads served by the degradation strategy until {@link #restore}. */
    public void degrade() {
        driver.requests().degrade();
    }

    /** Has all requests served as usual again. */
    public void restore() {
        driver.requests().restore();
    }

    /** Begins the recovery with {@code auto_recovery: false}, as soon as all nodes are connected. */
    public void recover() {
        driver.recover();
    }

    /** Takes a message that another node's manager gave to {@link CapNode#send}. Never blocks. Damaged messages are ignored. */
    public void receive(NodeId from, byte[] message) {
        driver.receive(from, message);
    }

    /**
     * Takes note of a new connection to another node. That may run another version or configuration now, so it is judged by its connection
     * until it sends a message.
     */
    public void connected(NodeId member) {
        driver.connected(member);
    }

    ModeDriver driver() {
        return driver;
    }

    /** Ends the thread. The last state stays. */
    @Override
    public void close() {
        driver.close();
    }
}
