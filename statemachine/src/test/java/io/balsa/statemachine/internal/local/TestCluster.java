package io.balsa.statemachine.internal.local;

import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A {@link LocalCluster} for tests of Balsa, in memory or with data directories. */
public final class TestCluster implements AutoCloseable {
    private static final Duration LONG_WAIT = TestTimeouts.DEFAULT;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);

    private final LocalCluster cluster;
    private final Optional<Path> directory;
    private final Map<String, Long> maxStateBytes = new HashMap<>();
    private UnaryOperator<CoordinationNode.Builder> options = UnaryOperator.identity();

    private TestCluster(int size, Optional<Path> directory, Duration electionTimeout) {
        this.directory = directory;
        this.cluster = LocalCluster.stopped(size, builder -> describe(builder, electionTimeout));
    }

    private CoordinationNode.Builder describe(CoordinationNode.Builder builder, Duration electionTimeout) {
        String id = CoordinationNodeAccess.description(builder).settings.id.value();
        builder.clusterId("test").electionTimeout(electionTimeout).handoverTimeout(Duration.ofSeconds(2));
        Optional.ofNullable(maxStateBytes.get(id)).ifPresent(builder::maxStateBytes);
        directory.ifPresent(path -> builder.dataDirectory(path.resolve(id)));
        return options.apply(builder);
    }

    /** Starts nodes n1, n2, … with their data in memory. */
    public static TestCluster inMemory(int size) {
        return new TestCluster(size, Optional.empty(), ELECTION_TIMEOUT).startAll();
    }

    /** The same with another election timeout. */
    public static TestCluster inMemory(int size, Duration electionTimeout) {
        return new TestCluster(size, Optional.empty(), electionTimeout).startAll();
    }

    /** Starts nodes n1, n2, … with data in subdirectories. */
    public static TestCluster durable(int size, Path directory) {
        return new TestCluster(size, Optional.of(directory), ELECTION_TIMEOUT).startAll();
    }

    /** Describes nodes n1, n2, … with data in subdirectories; none runs yet. */
    public static TestCluster stopped(int size, Path directory) {
        return new TestCluster(size, Optional.of(directory), ELECTION_TIMEOUT);
    }

    /** Sets options of the nodes that are started from now on. */
    public void describe(UnaryOperator<CoordinationNode.Builder> more) {
        options = more;
    }

    /** Starts nodes n1, n2, … with their data in memory, each with its own limit of the state. */
    public static TestCluster withMaxStateBytes(long... limits) {
        TestCluster cluster = new TestCluster(limits.length, Optional.empty(), ELECTION_TIMEOUT.multipliedBy(4));
        for (int i = 0; i < limits.length; i++) {
            cluster.maxStateBytes.put("n" + (i + 1), limits[i]);
        }
        return cluster.startAll();
    }

    private TestCluster startAll() {
        boolean started = false;
        try {
            cluster.ids().forEach(this::start);
            // Clients wait for a few seconds only, and an election may take longer.
            awaitLeader();
            started = true;
            return this;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    /** Starts a node that does not run. */
    public CoordinationNode start(String id) {
        return cluster.start(id);
    }

    /** The data directory of a node. */
    public Path dataDirectory(String id) {
        return directory.orElseThrow().resolve(id);
    }

    /** Stops a node. A leader transfers its leadership first. */
    public void stop(String id) {
        cluster.stop(id);
    }

    /** Waits for a leader and returns it. */
    public String awaitLeader() {
        return cluster.awaitLeader(LONG_WAIT);
    }

    /** A running follower. */
    public String awaitFollower() {
        String leader = awaitLeader();
        return nodes().stream()
                .map(node -> node.id().value())
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** A running node. */
    public CoordinationNode node(String id) {
        return cluster.node(id);
    }

    /** All running nodes. */
    public Collection<CoordinationNode> nodes() {
        return cluster.nodes();
    }

    /** All client addresses, for {@code Session.connect}. */
    public String clientAddresses() {
        return cluster.clientAddresses();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
