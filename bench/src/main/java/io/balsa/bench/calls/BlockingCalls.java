package io.balsa.bench.calls;

import io.balsa.bench.DelayedLinks;
import io.balsa.bench.OwnJvmBenchmark;
import io.balsa.bench.balsa.EmbeddedGroup;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.lock.NativeLockService;
import io.balsa.bench.peer.SofaJRaftReads;
import io.balsa.bench.replication.Setting;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockTimes;
import io.balsa.lock.NativeLock;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Warmup;

/** Sets up a blocking call on one of three durable voters in this JVM. Each kind of read looks up one key. */
@Warmup(iterations = 3, time = 3)
@Measurement(iterations = 3, time = 3)
public abstract class BlockingCalls extends OwnJvmBenchmark {
    private static final String KEY = "key";
    private static final byte[] VALUE = new byte[128];
    private static final LockTimes LOCK_TIMES = LockTimes.waitAtMost(Duration.ofMinutes(1));

    /** The measured call. The first three are those of {@link RaftGroup}. */
    public enum Call {
        READ,
        READ_SHARED,
        PROPOSE,
        EMBEDDED_GET,
        REMOTE_GET,
        /** {@code withLock} on ten free keys. */
        TEN_LOCKS,
        SOFA_JRAFT,
        /** No Raft: a map behind a {@link ReentrantReadWriteLock}. */
        LOCKED_MAP
    }

    @Param({"READ", "READ_SHARED", "SOFA_JRAFT"})
    public Call call;

    @Param({"LEADER", "FOLLOWER"})
    public Role member;

    @Param({"LINEARIZABLE", "LEASE"})
    public ReadConsistency consistency;

    Supplier<?> measured;
    Supplier<?> write;

    private final Map<String, byte[]> map = new HashMap<>(Map.of(KEY, VALUE));

    final void open(int roundTripMillis) throws Exception {
        try {
            Setting setting = new Setting(3, Setting.Durability.FSYNC, Setting.Network.TCP, newDirectory());
            DelayedLinks links = closeLater(new DelayedLinks(roundTripMillis));
            switch (call) {
                case READ, READ_SHARED, PROPOSE -> openGroup(setting, links);
                case EMBEDDED_GET, REMOTE_GET, TEN_LOCKS -> openSession(setting, links);
                case SOFA_JRAFT -> openSofaJRaft(setting, links);
                case LOCKED_MAP -> openMap();
            }
            var unused = write.get();
        } catch (Exception e) {
            closeParts();
            throw e;
        }
    }

    private void openGroup(Setting setting, DelayedLinks links) throws Exception {
        RaftGroup<?> group = closeLater(EmbeddedGroup.start(setting, member == Role.LEADER, options -> {}, links))
                .member();
        write = () -> group.propose(VALUE).join();
        measured = switch (call) {
            case READ -> () -> group.read(consistency, state -> map.get(KEY)).join();
            case READ_SHARED -> () -> group.readShared(consistency, state -> map.get(KEY));
            default -> write;
        };
    }

    private void openSession(Setting setting, DelayedLinks links) throws IOException {
        LockService nodes = closeLater(NativeLockService.embedded(setting.directory(), member, links));
        Session session = closeLater(call == Call.REMOTE_GET ? Session.connect(nodes.address()) : nodes.session());
        write = () -> session.keyValues().put(KEY, VALUE);
        if (call == Call.TEN_LOCKS) {
            DistributedLock locks = closeLater(NativeLock.on(session));
            measured = () -> locks.withLock(keysOfThisThread(), LOCK_TIMES, held -> KEY);
        } else {
            measured = () -> session.keyValues().get(KEY, consistency);
        }
    }

    private static List<String> keysOfThisThread() {
        return IntStream.range(0, 10)
                .mapToObj(i -> Thread.currentThread().getName() + "-" + i)
                .toList();
    }

    private void openSofaJRaft(Setting setting, DelayedLinks links) throws Exception {
        SofaJRaftReads reads = closeLater(SofaJRaftReads.start(setting, member == Role.LEADER, consistency, links));
        measured = () -> reads.read(() -> map.get(KEY)).join();
        write = () -> {
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            reads.group().submit(VALUE, failure::complete);
            if (failure.join() != null) {
                throw new IllegalStateException("a command failed", failure.join());
            }
            return VALUE;
        };
    }

    private void openMap() {
        ReadWriteLock lock = new ReentrantReadWriteLock();
        measured = () -> holding(lock.readLock(), () -> map.get(KEY));
        write = () -> holding(lock.writeLock(), () -> map.put(KEY, VALUE));
    }

    private static Object holding(Lock lock, Supplier<?> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    /** Runs a call, and records its latency. */
    final Object timed(Supplier<?> operation) {
        long began = System.nanoTime();
        Object result = operation.get();
        latencies.record(System.nanoTime() - began);
        return result;
    }
}
