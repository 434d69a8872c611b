package io.balsa.bench.cluster;

import io.balsa.bench.Findings;
import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * What a change of leader costs many clients of a cluster with a key. Each has a session with the default options, and
 * holds a lock. The score is the time from the fault until every client has completed a new write.
 *
 * <p>The clients share one JVM, where real ones have a JVM each. In a failover their thousands of threads starve its
 * optimizing compiler, and deoptimized code then runs in the interpreter. So that JVM uses only the quick compiler.
 */
@Fork(
        value = 1,
        jvmArgsPrepend = {"-Xms1g", "-Xmx1g", "-XX:TieredStopAtLevel=1"})
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 0)
@Measurement(iterations = 1)
public class ManyClientsBenchmark extends OwnJvmBenchmark {
    /** The finding for the clients that have lost their session or their lock. */
    public static final String LOST = "clients that lost a lock";

    /** The finding for the clients whose session was suspended. */
    public static final String SUSPENDED = "suspended clients";

    private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RETURN_LIMIT = Duration.ofMinutes(2);

    /** How clients prove who they are. */
    public enum Login {
        /** A file from {@code balsa key client}. */
        KEY,
        /** A password of its own for each client. */
        PASSWORD
    }

    /** What happens to the leader. */
    public enum Fault {
        KILL,
        FREEZE,
        STOP,
        /** The manual's procedure, with the leader last. The score counts from the leader's stop. */
        ROLLING_RESTART
    }

    @Param
    public Fault fault;

    @Param("1000")
    public int clients;

    @Param("KEY")
    public Login login;

    @Param("15")
    public int lockSeconds;

    /** The wait of a rolling restart between the health check and the next node. */
    @Param("0")
    public int pauseSeconds;

    private final Queue<Client> holders = new ConcurrentLinkedQueue<>();
    private KeyedCluster cluster;
    private int leader;

    private static final class Client implements AutoCloseable {
        private final String name;
        private final Session session;
        private final DistributedLock locks;
        private LockLease lease;
        private volatile boolean wasSuspended;
        private volatile boolean wasLost;

        Client(String name, Session session) {
            this.name = name;
            this.session = session;
            this.locks = NativeLock.on(session, LockOptions.renewing());
        }

        /** Also replaces a lock that an earlier iteration has lost. */
        void hold(Duration ttl) {
            if (lease == null) {
                session.addListener(state -> {
                    if (state == SessionState.SUSPENDED) {
                        wasSuspended = true;
                    } else if (state == SessionState.LOST) {
                        wasLost = true;
                    }
                });
            }
            if (lease == null || !lease.isValid()) {
                lease = locks.acquire(name, ttl, OPEN_TIMEOUT);
            }
            wasSuspended = false;
            wasLost = false;
        }

        CompletableFuture<?> writeUntilApplied(long deadlineNanos) {
            return session.keyValues()
                    .putAsync(name, new byte[1])
                    .exceptionallyCompose(failure -> System.nanoTime() - deadlineNanos < 0
                            ? writeUntilApplied(deadlineNanos).thenApply(_ -> 0L)
                            : CompletableFuture.failedFuture(failure));
        }

        @Override
        public void close() {
            session.close();
            locks.close();
        }
    }

    @Setup
    public void start() throws IOException {
        cluster = closeLater(new KeyedCluster(newDirectory()));
        cluster.start();
        if (login == Login.PASSWORD) {
            addUsers();
        }
        closeLater(this::closeClients);
        IntStream.range(0, clients).parallel().forEach(client -> holders.add(connect(client)));
    }

    private Client connect(int client) {
        SessionOptions.Builder options = SessionOptions.builder().openTimeout(OPEN_TIMEOUT);
        switch (login) {
            case KEY -> options.tls(cluster.clientFile());
            case PASSWORD ->
                options.tls(cluster.publicPart()).credentials(Credentials.password(nameOf(client), passwordOf(client)));
        }
        return new Client(nameOf(client), Session.connect(cluster.addresses(), options.build()));
    }

    private void addUsers() {
        try (StateClient operator = cluster.operator()) {
            IntStream.range(0, clients).parallel().forEach(client -> operator.users()
                    .add(nameOf(client), Optional.of(passwordOf(client)), Set.of(Users.ADMIN), false));
        }
    }

    private static String nameOf(int client) {
        return "client-" + client;
    }

    private static String passwordOf(int client) {
        return "password of client " + client;
    }

    /** Takes the locks, and restarts the followers if the fault is a rolling restart. */
    @Setup(Level.Iteration)
    public void prepare() throws IOException, InterruptedException {
        holders.forEach(client -> client.hold(Duration.ofSeconds(lockSeconds)));
        leader = cluster.leader();
        if (fault == Fault.ROLLING_RESTART) {
            for (int i = 1; i < KeyedCluster.NODES; i++) {
                cluster.processes().stop((leader + i) % KeyedCluster.NODES, "TERM");
                cluster.processes().restartStopped();
                cluster.awaitHealth();
                Thread.sleep(Duration.ofSeconds(pauseSeconds));
            }
        }
    }

    @Benchmark
    public void failOver() throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + RETURN_LIMIT.toNanos();
        switch (fault) {
            case KILL -> cluster.processes().stop(leader, "KILL");
            case FREEZE -> cluster.processes().freeze(leader);
            case STOP -> cluster.processes().stop(leader, "TERM");
            case ROLLING_RESTART -> {
                cluster.processes().stop(leader, "TERM");
                cluster.processes().restartStopped();
            }
        }
        CompletableFuture.allOf(holders.stream()
                        .map(client -> client.writeUntilApplied(deadlineNanos))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** Restarts the former leader, and waits until each lock would have expired unless it was renewed. */
    @TearDown(Level.Iteration)
    public void countLosses() throws IOException, InterruptedException {
        if (fault == Fault.FREEZE) {
            cluster.processes().stop(leader, "KILL");
        }
        cluster.processes().restartStopped();
        Thread.sleep(Duration.ofSeconds(lockSeconds));
        count(LOST, client -> client.wasLost || !client.lease.isValid());
        count(SUSPENDED, client -> client.wasSuspended);
    }

    private void count(String finding, Predicate<Client> condition) {
        long count = holders.stream().filter(condition).count();
        Findings.current().put(finding, (double) count, "");
    }

    private void closeClients() {
        try (ExecutorService closers = Executors.newFixedThreadPool(16)) {
            holders.forEach(client -> closers.execute(client::close));
        }
    }
}
