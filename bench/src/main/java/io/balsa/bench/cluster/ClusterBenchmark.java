package io.balsa.bench.cluster;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.raft.port.ReadConsistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** Operations of each product's own client on durable servers: a session of Balsa, Lettuce for Redis, or gRPC for etcd. */
public class ClusterBenchmark extends LoadBenchmark {
    private static final byte[] VALUE = new byte[128];

    /** So many that a name is free again when its turn comes. */
    private static final int LOCKS = 1 << 16;

    /** In their sorted order, the servers would find the keys in the CPU's cache. */
    private static final int PRIME_STRIDE = 7_919;

    /** How the load differs from that of one asynchronous client. */
    public enum Variant {
        NONE,
        /** Each put in flight has a thread and a connection of its own, and blocks. */
        BLOCKING,
        /** Balsa's leader changes after the warm-up. */
        NEW_LEADER
    }

    /** Also {@code REDIS} for locks and puts, {@code ETCD}, and {@code SECURED} for puts. */
    @Param("NATIVE")
    public Backend backend;

    @Param
    public Operation operation;

    @Param({"1", "16", "256"})
    public int outstanding;

    /** Per put: 1, or 2 for a transaction. */
    @Param("1")
    public int keys;

    @Param("1024")
    public int keySpace;

    @Param("CONTINUATION")
    public ClosedLoop.Client next;

    @Param("NONE")
    public Variant variant;

    private record Blocking(ValueWriter client, ExecutorService thread) {}

    private static final ThreadLocal<Blocking> CALLER = new ThreadLocal<>();

    private final AtomicLong position = new AtomicLong();
    private final List<Blocking> blocking = new ArrayList<>();
    private int nextBlocking;
    private LockService servers;
    private ValueWriter client;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        servers = serve(backend, directory);
        client = closeLater(ValueWriter.connect(backend, servers));
        for (int i = 0; variant == Variant.BLOCKING && i < outstanding; i++) {
            blocking.add(new Blocking(
                    closeLater(ValueWriter.connect(backend, servers)), Executors.newSingleThreadExecutor()));
            closeLater(blocking.get(i).thread()::shutdown);
        }
        if (operation != Operation.LOCK && operation != Operation.PUT) {
            writeKeys();
        }
        return ClosedLoop.of(next, outstanding);
    }

    private void writeKeys() throws TimeoutException {
        Window puts = new Window(WARM_UP_OUTSTANDING);
        for (int i = 0; i < keySpace; i++) {
            puts.operate(completion -> client.put(key(keySpace), VALUE, completion), latencies);
        }
        puts.drain();
    }

    @Override
    protected boolean takesMoreLoad() {
        return variant != Variant.BLOCKING;
    }

    @Override
    protected void warmedUp() {
        if (variant == Variant.NEW_LEADER) {
            ServerCluster.transferLeadership(servers.address());
        }
    }

    @Benchmark
    public void operate() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        switch (operation) {
            case LOCK -> client.lock(key(LOCKS), completion);
            case PUT -> put(key(keySpace), completion);
            case STRONG_GET -> client.get(key(keySpace), ReadConsistency.LINEARIZABLE, completion);
            case LEASE_GET -> client.get(key(keySpace), ReadConsistency.LEASE, completion);
            case SESSION_GET -> client.get(key(keySpace), ReadConsistency.SESSION, completion);
            case LOCAL_GET -> client.get(key(keySpace), ReadConsistency.LOCAL, completion);
        }
    }

    private String key(int bound) {
        return "key-" + position.addAndGet(PRIME_STRIDE) % bound;
    }

    private void put(String key, ReplicationGroup.Completion completion) {
        if (variant == Variant.BLOCKING) {
            putAndWait(key, completion);
        } else if (keys == 1) {
            client.put(key, VALUE, completion);
        } else {
            client.putBoth(key, key + "-other", VALUE, completion);
        }
    }

    /** A thread that has completed a put also makes the next one, so no thread switch is added. */
    private void putAndWait(String key, ReplicationGroup.Completion completion) {
        Blocking own = CALLER.get() == null ? blocking.get(nextBlocking++ % outstanding) : CALLER.get();
        own.thread().execute(() -> {
            CALLER.set(own);
            try {
                own.client().putAndWait(key, VALUE);
                completion.done(null);
            } catch (RuntimeException e) {
                completion.done(e);
            }
        });
    }
}
