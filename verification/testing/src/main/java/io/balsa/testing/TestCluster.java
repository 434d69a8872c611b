package io.balsa.testing;

import io.balsa.lock.DistributedLock;
import io.balsa.raft.internal.client.ClientMachines;
import io.balsa.raft.internal.local.LocalNodes;
import io.balsa.statemachine.internal.client.SessionConnector;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
    /** Longer than any backoff of a session that reconnects. */
    private static final int MAX_RECOVERY_SECONDS = 60;

    private static final Set<TestCluster> RUNNING = ConcurrentHashMap.newKeySet();

    private final LocalCluster nodes;
    /** Those of {@link #client}, which end with the test. Guarded by itself. */
    private final Map<String, TestClient> clients = new LinkedHashMap<>();
    /** Those of Spring contexts, by name. */
    private final Map<String, TestClient> applications = new ConcurrentHashMap<>();
    /** Those that may outlast a test: the clients behind parameters, and applications once they had a fault. */
    private final Set<TestClient> lasting = ConcurrentHashMap.newKeySet();

    private final Queue<Session> openedInTests = new ConcurrentLinkedQueue<>();
    /** The sessions of killed clients, which would keep their locks. */
    private final Queue<Long> orphans = new ConcurrentLinkedQueue<>();
    /** The sessions that the cluster has expired, which their clients may not know yet. */
    private final Set<Long> expired = ConcurrentHashMap.newKeySet();

    private TestCluster(Story story, LocalCluster nodes) {
        // Without the cast, the verifier would load LocalCluster before KitExports has given it its superclass.
        super(story, (LocalNodes<?>) (Object) nodes, nodes::isServing);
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
        ClientMachines.provide(cluster.servers(), cluster::machineOf);
        RUNNING.add(cluster);
        return cluster;
    }

    /** The running cluster that has one of these addresses, written as for {@code balsa.nodes}. */
    static Optional<TestCluster> namedIn(String addresses) {
        List<String> named = List.of(addresses.split("[,=\\s]+"));
        return RUNNING.stream()
                .filter(cluster -> cluster.servers().stream().anyMatch(named::contains))
                .findFirst();
    }

    /** Where clients reach the nodes: {@code host:port}, with commas between, for {@link Session#connect}. */
    public String addresses() {
        return nodes.clientAddresses();
    }

    // ---- clients ---------------------------------------------------------------------------------------------------

    /**
     * A client with its own connections, session and clock, like one more process of the application. The same name gives the same client, until
     * it is killed. With {@link BalsaCluster}, it is closed after the test, which releases its locks. In a Spring test, the name of
     * the application gives the client of the application.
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
        TestClient application = applications.get(name);
        if (application != null) {
            return application;
        }
        synchronized (clients) {
            return clients.computeIfAbsent(name, unused -> open(options.withClientName(name)));
        }
    }

    private TestClient open(SessionOptions options) {
        TestMachine machine = newMachine(options.clientName());
        return TestClient.over(SessionConnector.connect(addresses(), options, machine), machine);
    }

    /** A client that lasts until {@link #closeLasting}. */
    TestClient openLasting() {
        TestClient client = open(SessionOptions.defaults());
        lasting.add(client);
        return client;
    }

    void closeLasting(TestClient client) {
        lasting.remove(client);
        if (isClosed()) {
            // Otherwise it would wait for the nodes.
            client.machine().die();
        }
        client.close();
    }

    /**
     * Adds the client of an application. All connections with its name share its machine.
     *
     * @param name gets a number if another application has it
     */
    TestClient addApplication(String name, Function<TestMachine, Session> session, Supplier<DistributedLock> locks) {
        for (int number = 1; ; number++) {
            String unique = number == 1 ? name : name + "-" + number;
            TestMachine machine = new TestMachine(unique, events());
            TestClient client = new TestClient(unique, machine, () -> session.apply(machine), locks);
            if (applications.putIfAbsent(unique, client) == null) {
                return client;
            }
        }
    }

    void removeApplication(TestClient application) {
        applications.remove(application.name(), application);
        lasting.remove(application);
    }

    /** Opens one more session, as another client. With {@link BalsaCluster}, one that a test leaves open is closed after it. */
    public Session openSession() {
        return openSession(SessionOptions.defaults());
    }

    /** Like {@link #openSession()}, with options. */
    public Session openSession(SessionOptions options) {
        Session session = Session.connect(addresses(), options);
        if (isInTest()) {
            openedInTests.add(session);
        }
        return session;
    }

    private List<String> servers() {
        return List.of(addresses().split(","));
    }

    private TestMachine machineOf(String clientName) {
        TestClient application = applications.get(clientName);
        if (application == null) {
            return newMachine(clientName);
        }
        time().add(application.machine());
        return application.machine();
    }

    private TestMachine newMachine(String clientName) {
        TestMachine machine = new TestMachine(clientName, events());
        time().add(machine);
        return machine;
    }

    /** Notes a fault of a client, and returns its session. That fails for an application whose connections the fault would miss. */
    private Session disturb(TestClient client) {
        Session session = client.session();
        disturbed();
        if (applications.containsValue(client)) {
            lasting.add(client);
        }
        return session;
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
        disturb(client);
        pause(client.name(), client.machine().clock(), duration);
    }

    /**
     * Ends the session of a client at the cluster, as if nothing had come from the client for its time to live. The client learns it as it would
     * otherwise: by the answer to its next command, or to a keep-alive after a third of its time to live. Until then it believes in its locks.
     */
    public void expireSession(TestClient client) {
        long session = disturb(client).id();
        events().add("the cluster gives the session of " + client + " up");
        nodes.endSession(session, PATIENCE);
        expired.add(session);
    }

    /**
     * Cuts a client off from all nodes, as when a cable is pulled: what it sends and what is sent to it is lost without an error. It notices by
     * its timeouts, and gives up its session and locks before the cluster does.
     */
    public void cutOff(TestClient client) {
        disturb(client);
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
     * <p>Threads of the test can't be killed. They go on, but their requests no longer reach the cluster. The context of a killed application
     * is closed after the test, and the next test gets a new one.
     */
    public void kill(TestClient client) {
        orphans.add(disturb(client).id());
        synchronized (clients) {
            clients.remove(client.name(), client);
        }
        events().add(client + " is killed");
        client.machine().die();
        if (applications.containsValue(client)) {
            removeApplication(client);
        } else {
            client.close();
        }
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
        applications.values().forEach(this::reconnect);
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

    /** Closes the clients and sessions of the tests, so that the next test finds none of their locks and services. */
    @Override
    void cleanUp(boolean hadFaults) {
        if (hadFaults) {
            heal();
        }
        for (TestClient client : removeClients()) {
            if (hadFaults) {
                // It may have given up a session that the cluster still has.
                orphans.add(client.session().id());
            }
            client.close();
        }
        drain(openedInTests, Session::close);
        super.cleanUp(hadFaults);
    }

    /** Also ends the sessions of killed clients, and advances the time until the clients that go on have a session again. */
    @Override
    void recover() {
        heal();
        drain(orphans, session -> nodes.endSession(session, PATIENCE));
        if (!lasting.isEmpty()) {
            time().pass(Duration.ZERO);
        }
        for (int i = 0; i < MAX_RECOVERY_SECONDS && !lasting.stream().allMatch(this::hasRecovered); i++) {
            time().pass(Duration.ofSeconds(1));
        }
        expired.clear();
    }

    private boolean hasRecovered(TestClient client) {
        Session session = client.session();
        return session.state() == SessionState.CLOSED
                || (session.state() == SessionState.CONNECTED && !expired.contains(session.id()));
    }

    private static <T> void drain(Queue<T> queue, Consumer<T> action) {
        for (T next = queue.poll(); next != null; next = queue.poll()) {
            action.accept(next);
        }
    }

    private List<TestClient> removeClients() {
        synchronized (clients) {
            List<TestClient> all = List.copyOf(clients.values());
            clients.clear();
            return all;
        }
    }

    /** Ends the clients and the nodes. Closing twice does nothing. */
    @Override
    public void close() {
        List<TestClient> all = removeClients();
        // The nodes end too, so nothing needs to be released there.
        all.forEach(client -> client.machine().die());
        all.forEach(TestClient::close);
        RUNNING.remove(this);
        ClientMachines.forget(servers());
        super.close();
    }
}
