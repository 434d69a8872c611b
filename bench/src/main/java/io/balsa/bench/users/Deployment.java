package io.balsa.bench.users;

import io.balsa.bench.Latencies;
import io.balsa.bench.Products;
import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.Window;
import io.balsa.bench.balsa.BalsaShards;
import io.balsa.bench.balsa.BalsaStores;
import io.balsa.bench.balsa.EmbeddedGroup;
import io.balsa.bench.cluster.ServerCluster;
import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.peer.PeerStores;
import io.balsa.bench.peer.SofaJRaftShards;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.bench.replication.Setting.Network;
import io.balsa.bench.store.RocksStore;
import io.balsa.bench.store.StoreGroup;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.assembly.LocalPorts;
import io.balsa.raft.core.Role;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** A running product with its client, and the operations that an application calls on it. Not thread-safe. */
final class Deployment {
    static final int KEYS = 1024;
    static final byte[] CONTENT = new byte[128];

    private static final Duration TTL = Duration.ofMinutes(5);

    private static final int MANY_KEYS = 100_000;
    /** So many that a name is free again when its turn comes. */
    private static final int LOCKS = 1 << 16;

    private static final byte[] LARGE_CONTENT = new byte[1024];
    private static final EncryptionKeys ENCRYPTION = EncryptionKeys.of(EncryptionKey.parse("5a".repeat(32)));

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final AtomicInteger number = new AtomicInteger();
    private Window.Operation replicate;
    private ServerCluster cluster;
    private ValueWriter client;

    /** Null for other products. */
    private DistributedLock locks;

    private Connector connector;

    private interface Connector {
        ValueWriter call() throws IOException;
    }

    private Deployment() {}

    /** Returns when the product serves. Nothing is left running if that fails. */
    static Deployment start(Work.Setup setup, String product) throws Exception {
        Deployment deployment = new Deployment();
        try {
            ScratchDirectory scratch = ScratchDirectory.create();
            deployment.parts.push(scratch::delete);
            Path directory = scratch.path().toAbsolutePath();
            if (setup == Work.Setup.GROUP_OF_STORES) {
                deployment.putInto(deployment.keep(startStores(product, 3, directory)));
            } else if (setup.shards() > 0) {
                deployment.startShards(setup.shards(), product, directory);
            } else if (setup.isGroup()) {
                deployment.startGroup(setup, product, directory);
            } else {
                deployment.startServers(setup, product, directory);
            }
            return deployment;
        } catch (Exception e) {
            deployment.close();
            throw e;
        }
    }

    private void startGroup(Work.Setup setup, String product, Path directory) throws Exception {
        Durability durability = setup == Work.Setup.GROUP_ON_DISK ? Durability.FSYNC : Durability.MEMORY;
        Setting setting = new Setting(3, durability, Network.TCP, directory);
        ReplicationGroup group = keep(
                switch (product) {
                    case Work.BALSA, Work.BEFORE, Work.LARGE -> EmbeddedGroup.start(setting, member -> {});
                    case Work.ENCRYPTED -> EmbeddedGroup.start(setting, member -> member.encryption(ENCRYPTION));
                    case Work.QUICK ->
                        EmbeddedGroup.start(
                                setting, member -> member.quickState().quickContinuations());
                    case Work.BARE, Work.BARE_LARGE -> new BareGroup(directory);
                    default -> Products.named(product).start(setting);
                });
        byte[] command = product.endsWith(Work.LARGE) ? LARGE_CONTENT : CONTENT;
        replicate = completion -> group.submit(command, completion);
    }

    private void startShards(int groups, String product, Path directory) throws Exception {
        ReplicationGroup shards = keep(
                Work.isBalsa(product)
                        ? BalsaShards.start(groups, directory)
                        : SofaJRaftShards.start(groups, directory));
        replicate = completion -> shards.submit(CONTENT, completion);
    }

    /** Returns when the group has a leader. */
    static StoreGroup startStores(String product, int members, Path directory) throws Exception {
        return Work.isBalsa(product)
                ? BalsaStores.start(members, directory)
                : PeerStores.start(product, members, directory);
    }

    private void putInto(StoreGroup group) {
        replicate = completion ->
                group.submit(RocksStore.put(next(MANY_KEYS) * 7919L % MANY_KEYS, CONTENT.length), completion);
    }

    private void startServers(Work.Setup setup, String product, Path directory) throws Exception {
        if (Work.isBalsa(product) && setup == Work.Setup.EMBEDDED_NODES) {
            locks = keep(NativeLock.on(keep(startNodes(directory).openSession()), LockOptions.renewing()));
            return;
        }
        if (Work.isBalsa(product)) {
            cluster = keep(
                    setup == Work.Setup.SECURED_SERVERS
                            ? ServerCluster.startSecured(directory)
                            : ServerCluster.start(directory));
            Session session = cluster.connect();
            client = keep(new ValueWriter.Balsa(session));
            locks = keep(NativeLock.on(session, LockOptions.renewing()));
            connector = () -> new ValueWriter.Balsa(cluster.connect());
            return;
        }
        Backend backend = backendOf(product);
        String address = keep(backend.serve(directory)).address();
        if (product.equals(Work.THREE_REDIS)) {
            RedisReplicas.attach(
                    address, List.of(startRedis(directory.resolve("b")), startRedis(directory.resolve("c"))));
        }
        connector = () -> ValueWriter.connect(backend, address);
        client = keep(connector.call());
    }

    /** Starts three nodes in this JVM, and returns their leader. */
    private CoordinationNode startNodes(Path directory) throws Exception {
        List<Integer> ports = LocalPorts.free(3);
        List<CoordinationNode> nodes = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            CoordinationNode.Builder node = CoordinationNode.builder("n" + i).dataDirectory(directory.resolve("n" + i));
            for (int member = 0; member < ports.size(); member++) {
                node.member("n" + member, "127.0.0.1:" + ports.get(member));
            }
            nodes.add(keep(node.start()));
        }
        nodes.forEach(node -> node.awaitReady(TTL));
        return nodes.stream()
                .filter(node -> node.status().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    /** Balsa's own for a product that needs no installed program. */
    static Backend backendOf(String product) {
        return switch (product) {
            case Work.REDIS, Work.THREE_REDIS -> Backend.REDIS;
            case Work.ETCD -> Backend.ETCD;
            default -> Backend.NATIVE;
        };
    }

    /** Returns its address. */
    private String startRedis(Path directory) throws Exception {
        return keep(Backend.REDIS.start(Files.createDirectory(directory))).address();
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    /** One more client with a connection of its own, which the caller closes. */
    Load.Client connect(Work work, int firstKey) throws IOException {
        if (work == Work.HANDOVER) {
            Session session = cluster.connect();
            DistributedLock own = NativeLock.on(session, LockOptions.renewing());
            return new Load.Client(turn -> own.acquire("contended", TTL, TTL).close(), () -> {
                own.close();
                session.close();
            });
        }
        ValueWriter writer = connector.call();
        return new Load.Client(turn -> writer.putAndWait("key-" + (firstKey + turn) % KEYS, CONTENT), writer::close);
    }

    /** Does what must precede the work, and returns its asynchronous operation. */
    Window.Operation prepare(Work work) throws TimeoutException {
        return switch (work) {
            case REPLICATE_DURABLY, REPLICATE_IN_MEMORY, REPLICATE_STORE, ONE_GROUP, SOME_GROUPS, MANY_GROUPS ->
                replicate;
            case PUT, SECURED, SESSIONS -> put(KEYS);
            case LOCK -> completion -> client.lock("lock-" + next(LOCKS), completion);
            case LEASE, EMBEDDED_LEASE, HANDOVER -> locks == null ? prepare(Work.LOCK) : this::lease;
            case MANY_KEYS -> {
                fill(MANY_KEYS);
                yield put(MANY_KEYS);
            }
            case NEW_LEADER -> {
                ServerCluster.transferLeadership(cluster.addresses());
                yield put(KEYS);
            }
            case READ -> {
                fill(KEYS);
                yield completion -> client.get("key-" + next(KEYS), completion);
            }
        };
    }

    /** As in README's first example. */
    private void lease(ReplicationGroup.Completion completion) {
        var unused = locks.acquireAsync("lock-" + next(LOCKS), TTL, TTL)
                .thenCompose(LockLease::releaseAsync)
                .whenComplete((released, failure) -> completion.done(failure));
    }

    /** Visits all keys with a prime stride: in their sorted order, the servers would find them in the CPU's cache. */
    private Window.Operation put(int keys) {
        return completion -> client.put("key-" + next(keys) * 7919L % keys, CONTENT, completion);
    }

    private int next(int bound) {
        return Math.floorMod(number.getAndIncrement(), bound);
    }

    private void fill(int keys) throws TimeoutException {
        Window writes = new Window(Work.USUAL_IN_FLIGHT);
        Window.Operation put = put(keys);
        for (int i = 0; i < keys; i++) {
            writes.submit(put, Latencies.current());
        }
        writes.drain();
    }

    void close() throws Exception {
        while (!parts.isEmpty()) {
            parts.pop().close();
        }
    }
}
