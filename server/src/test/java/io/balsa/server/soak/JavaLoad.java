package io.balsa.server.soak;

import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.put;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/** The clients that use the Java library or the command line. Their keys are reused, so that the state stops growing early. */
final class JavaLoad {
    static final int LARGE_KEYS = 8;

    private static final int MAX_VALUE_BYTES = (1 << 20) - 32;
    private static final SessionOptions OPTIONS = SessionOptions.builder()
            .ttl(ofSeconds(30))
            .requestTimeout(ofSeconds(15))
            .build();

    private final JarCluster cluster;
    private final Clients clients;
    private final Ledger ledger;
    private final Path directory;

    JavaLoad(JarCluster cluster, Clients clients, Ledger ledger, Path directory) {
        this.cluster = cluster;
        this.clients = clients;
        this.ledger = ledger;
        this.directory = directory;
    }

    void start() {
        inSession(
                "java small values",
                ofMillis(50),
                (session, random) -> write(session, "small/" + random.nextInt(500), random.nextInt(2_000)));
        inSession(
                "java large values",
                ofMillis(500),
                (session, random) -> write(
                        session, "large/" + random.nextInt(LARGE_KEYS), random.nextInt(100_000, MAX_VALUE_BYTES)));
        inSession("java burst", ofSeconds(15), JavaLoad::burst);
        inSession("java expiring values", ofMillis(250), (session, random) -> session.keyValues()
                .put("expiring/" + random.nextLong(), "x", Lifetime.of(ofSeconds(5))));
        inSession("java transactions", ofMillis(250), this::transact);
        inSession("java lock 1", ofMillis(200), JavaLoad::lock);
        inSession("java lock 2", ofMillis(200), JavaLoad::lock);
        inSession("java fast watch", ofMillis(100), (session, random) -> watch(session, "small/", Duration.ZERO));
        inSession("java slow watch", ofMillis(100), (session, random) -> watch(session, "large/", ofSeconds(3)));
        clients.start("java short sessions", ofSeconds(2), this::visit);
        clients.start("java stalled backup", ofSeconds(5), this::stall);
        clients.start("backup", ofSeconds(45), this::backUp);
    }

    /** Starts a client that keeps its session until that expires. */
    private void inSession(String name, Duration pause, BiConsumer<Session, Random> step) {
        AtomicReference<Session> current = new AtomicReference<>();
        Runnable close = () -> {
            Session session = current.getAndSet(null);
            if (session != null) {
                session.close();
            }
        };
        clients.afterwards(close);
        clients.start(name, pause, random -> {
            if (current.get() == null) {
                current.set(Session.connect(cluster.addresses(), OPTIONS));
            }
            try {
                step.accept(current.get(), random);
            } catch (SessionExpiredException e) {
                close.run();
                throw e;
            }
        });
    }

    private void write(Session session, String key, int bytes) {
        ledger.check(key, session.keyValues().get(key).map(KeyValue::text).orElse(""));
        String value = ledger.begin(key, bytes);
        session.keyValues().put(key, value);
        ledger.acknowledge(key, value);
    }

    /** More at once than the leader may have uncommitted. */
    private static void burst(Session session, Random random) {
        byte[] value = new byte[random.nextInt(500_000, MAX_VALUE_BYTES)];
        CompletableFuture<?>[] writes = new CompletableFuture<?>[12];
        for (int i = 0; i < writes.length; i++) {
            writes[i] = session.keyValues().putAsync("burst/" + i % 2, value);
        }
        Throwable failure = CompletableFuture.allOf(writes)
                .handle((done, thrown) -> thrown == null ? null : thrown.getCause())
                .join();
        if (failure != null) {
            throw failure instanceof RequestException expected ? expected : new IllegalStateException(failure);
        }
    }

    private void transact(Session session, Random random) {
        String key = "transaction/" + random.nextInt(50);
        ledger.check(key, session.keyValues().get(key).map(KeyValue::text).orElse(""));
        String value = ledger.begin(key, random.nextInt(500));
        // The result of a large read is stored until the client has it.
        String read = (random.nextInt(8) == 0 ? "large/" : "small/") + random.nextInt(LARGE_KEYS);
        session.transaction()
                .then(put(key, value), add(counter("transactions"), 1), get(read))
                .commit();
        ledger.acknowledge(key, value);
    }

    private static void lock(Session session, Random random) {
        session.locks()
                .acquire("lock/" + random.nextInt(2), ofSeconds(5), ofSeconds(2))
                .ifPresent(grant -> session.locks().release(grant.id()));
    }

    private void watch(Session session, String prefix, Duration perEvent) {
        KeyWatch watch = session.keyValues().watch(KeyRange.of(prefix).withValues(), changes -> clients.hold(perEvent));
        try (watch) {
            clients.hold(ofSeconds(20));
        }
    }

    /** Leaves its locks and watches to the end of its session. */
    private void visit(Random random) {
        try (Session session = Session.connect(cluster.addresses(), OPTIONS)) {
            String name = "visitor/" + random.nextLong();
            session.locks().acquire(name, ofSeconds(60), Duration.ZERO);
            session.locks().watch(name, holders -> {});
            session.keyValues().watch(KeyRange.of(name), changes -> {});
            session.keyValues().list(KeyRange.of("small/"));
        }
    }

    /** Asks for chunks of a backup, stops reading from the socket, and abandons the backup. */
    private void stall(Random random) throws IOException {
        String id = cluster.ids().get(random.nextInt(cluster.ids().size()));
        try (NettyRaftService node =
                new NettyRaftService(HostAndPort.parse(cluster.address(id)), "", ServiceConnectionLimits.DEFAULT)) {
            ClientResponse first = node.submit(ClientRequest.SnapshotPart.FIRST).join();
            if (!(first instanceof ClientResponse.SnapshotPart chunk)) {
                throw new IOException(first.toString());
            }
            ClientRequest again = new ClientRequest.SnapshotPart(chunk.index(), 0);
            // Blocks the thread that reads the connection.
            CompletableFuture<Void> stalled = node.submit(again).thenRun(() -> clients.hold(ofSeconds(20)));
            for (int i = 0; i < 40; i++) {
                CompletableFuture<?> unused = node.submit(again);
            }
            stalled.join();
        }
        // Each backup causes a snapshot. Most should come from the size of the log.
        clients.hold(ofSeconds(30));
    }

    private void backUp(Random random) throws IOException {
        Path file = directory.resolve("soak.backup");
        Files.deleteIfExists(file);
        Cli.Result saved = cluster.cli("backup", "save", file.toString());
        if (saved.exitCode() != 0) {
            throw new IOException(saved.err());
        }
        Cli.run("backup", "inspect", file.toString()).succeeded();
    }
}
