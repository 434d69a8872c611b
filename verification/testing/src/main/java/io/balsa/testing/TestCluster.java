package io.balsa.testing;

import io.balsa.raft.client.ClientMachines;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.LocalCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The cluster of a test: nodes {@code n1}, {@code n2}, … in this JVM, which keep everything in memory, and clients that a test can disturb.
 * {@link BalsaCluster} starts and ends it. Without JUnit, use {@link #start} and {@link #close}. Thread-safe.
 *
 * <pre>{@code
 * TestClient first = cluster.client("shop-1");
 * LockLease lease = first.locks().acquire("nightly", Duration.ofSeconds(10));
 * cluster.pause(first, Duration.ofSeconds(30));
 * // Another client can have the lock now, and this one does not know it yet.
 * }</pre>
 *
 * <p>{@link #advance} and the pauses let time pass for the nodes and for all clients in this JVM, also for those that the application connects
 * itself with {@link #addresses}.
 */
public final class TestCluster extends TestNodes {
    private final LocalCluster nodes;
    // Guarded by itself.
    private final Map<String, TestClient> clients = new LinkedHashMap<>();

    /** Tests that run now. */
    private final AtomicInteger tests = new AtomicInteger();

    private TestCluster(Story story, LocalCluster nodes) {
        super(story, nodes, nodes::isServing);
        this.nodes = nodes;
    }

    /**
     * Starts a cluster. It returns when there is a leader, so that the first request of a test does not wait.
     *
     * @param size the number of nodes. One node starts fastest. Three survive the loss of one
     */
    public static TestCluster start(int size) {
        Story story = new Story();
        TestCluster cluster =
                started(new TestCluster(story, LocalCluster.start(size, UnaryOperator.identity(), story::add)));
        ClientMachines.provide(cluster.servers(), cluster::newMachine);
        return cluster;
    }

    /** Where clients reach the nodes: {@code host:port}, with commas between, for {@link Session#connect}. */
    public String addresses() {
        return nodes.clientAddresses();
    }

    // ---- clients ---------------------------------------------------------------------------------------------------

    /**
     * A client with its own connections, session and clock, like one more process of the application. The same name gives the same client, until
     * it is killed. With {@link BalsaCluster}, it is closed after the test, which releases its locks.
     */
    public TestClient client(String name) {
        return client(name, SessionOptions.defaults());
    }

    /**
     * Like {@link #client(String)}, with options for the session.
     *
     * @param options count if the client does not exist yet. The name of the client replaces theirs
     */
    public TestClient client(String name, SessionOptions options) {
        synchronized (clients) {
            return clients.computeIfAbsent(name, unused -> {
                TestMachine machine = newMachine();
                return new TestClient(
                        name, machine, Session.connect(addresses(), options.withClientName(name), machine));
            });
        }
    }

    /** Opens one more session, as another client. The test closes it. */
    public Session openSession() {
        return openSession(SessionOptions.defaults());
    }

    /** Opens one more session with options of its own. The test closes it. */
    public Session openSession(SessionOptions options) {
        return Session.connect(addresses(), options);
    }

    private List<String> servers() {
        return List.of(addresses().split(","));
    }

    private TestMachine newMachine() {
        TestMachine machine = new TestMachine();
        time().add(machine);
        return machine;
    }

    /**
     * Pauses a client, like a long garbage collection or a laptop that sleeps: it neither sends nor receives, and does not notice it. When this
     * method returns, the time has passed, and the client goes on where it was. Its sessions and locks say that they are lost as soon as they are
     * asked. Code that has asked before goes on in good faith; only a fence stops it.
     *
     * <p>Other threads of the test that use the client wait at their next call.
     *
     * @param duration passes for the nodes and the other clients too, which renew what they hold
     */
    public void pause(TestClient client, Duration duration) {
        pause(client.name(), client.machine().clock(), duration);
    }

    /**
     * Ends the session of a client at the cluster, as if nothing had come from the client for its time to live. The client learns it as it would
     * otherwise: by the answer to its next command, or to a keep-alive after a third of its time to live. Until then it believes in its locks.
     */
    public void expireSession(TestClient client) {
        events().add("the cluster gives the session of " + client + " up");
        nodes.endSession(client.session().id(), PATIENCE);
    }

    /**
     * Cuts a client off from all nodes, as when a cable is pulled: what it sends and what is sent to it is lost without an error. It notices by
     * its timeouts, and gives up its session and locks before the cluster does.
     */
    public void cutOff(TestClient client) {
        events().add(client + " is cut off from the cluster");
        client.machine().cut();
    }

    /** Ends {@link #cutOff(TestClient)}. Requests that were lost fail or are sent again. */
    public void reconnect(TestClient client) {
        if (client.machine().isCut()) {
            events().add(client + " is connected with the cluster again");
            client.machine().restore();
        }
    }

    /**
     * Kills a client like {@code kill -9}: nothing is released, deregistered or closed in order. The cluster keeps its locks and services until
     * their time to live is over. The objects of this client fail from now on, and {@link #client} makes a new one with the same name.
     *
     * <p>Threads of the test can't be killed. They go on, but their requests no longer reach the cluster.
     */
    public void kill(TestClient client) {
        synchronized (clients) {
            clients.remove(client.name(), client);
        }
        events().add(client + " is killed");
        client.machine().die();
        client.close();
    }

    // ---- all -------------------------------------------------------------------------------------------------------

    /**
     * Ends all faults: cut connections of nodes and clients work again, and stopped nodes run. Killed clients stay dead. Returns when there is a
     * leader and each node can answer.
     */
    @Override
    public void heal() {
        // Another thread may hold the clients while it opens one, for which it needs a leader.
        super.heal();
        List<TestClient> all;
        synchronized (clients) {
            all = List.copyOf(clients.values());
        }
        all.forEach(this::reconnect);
    }

    /**
     * A running node, for libraries that work on a node, such as the maps of {@code balsa-cap} that need no quorum. {@link #cutOff(String)} cuts
     * their messages too. For their timers, and for sessions of {@link CoordinationNode#openSession()}, {@link #advance} lets no time pass.
     *
     * @throws IllegalStateException if it does not run
     */
    public CoordinationNode node(String node) {
        return nodes.node(node);
    }

    @Override
    long testBegins(String name) {
        tests.incrementAndGet();
        return super.testBegins(name);
    }

    /** Closes the clients when no test runs any more. */
    @Override
    void testEnds() {
        if (tests.decrementAndGet() == 0) {
            closeClients();
        }
    }

    /** Closes the clients, which releases their locks. */
    private void closeClients() {
        List<TestClient> all;
        synchronized (clients) {
            all = List.copyOf(clients.values());
            clients.clear();
        }
        all.forEach(client -> {
            client.machine().restore();
            client.close();
        });
    }

    /** Ends the clients and the nodes. Closing twice does nothing. */
    @Override
    public void close() {
        synchronized (clients) {
            // The nodes end too, so nothing needs to be released there.
            clients.values().forEach(client -> client.machine().die());
        }
        closeClients();
        ClientMachines.forget(servers());
        super.close();
    }
}
