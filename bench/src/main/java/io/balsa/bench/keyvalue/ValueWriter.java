package io.balsa.bench.keyvalue;

import io.balsa.bench.cluster.ServerCluster;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Transactions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** A client that writes and reads values under keys, over one connection. */
public interface ValueWriter extends AutoCloseable {
    /** A TTL that outlasts any overload. */
    Duration LONG_TTL = Duration.ofMinutes(10);

    /** Starts to write a value, and does not wait. */
    void put(String key, byte[] value, ReplicationGroup.Completion completion);

    /** Starts to write the same value under two keys in one transaction, and does not wait. */
    default void putBoth(String key, String other, byte[] value, ReplicationGroup.Completion completion) {
        throw new UnsupportedOperationException("its transactions are not measured");
    }

    /** Starts to read the value of a key, and does not wait. */
    default void get(String key, ReadConsistency consistency, ReplicationGroup.Completion completion) {
        throw new UnsupportedOperationException("its reads are not measured");
    }

    /** Starts to acquire a lock that is free, and releases it at once. Does not wait. */
    void lock(String name, ReplicationGroup.Completion completion);

    /** Acquires a free lock, and renews it. Call the result once, at the end: it says whether the lock has lasted. */
    default Callable<Boolean> hold(String name, Duration ttl) throws Exception {
        throw new UnsupportedOperationException("its held locks are not measured");
    }

    @Override
    void close();

    /** Like {@link #put}, as a blocking call. */
    default void putAndWait(String key, byte[] value) {
        CompletableFuture<Object> done = new CompletableFuture<>();
        put(key, value, failure -> Futures.complete(done, key, failure));
        done.join();
    }

    /**
     * Connects to running servers.
     *
     * @throws IllegalArgumentException if this backend is not measured
     */
    static ValueWriter connect(Backend backend, LockService servers) throws IOException {
        return switch (backend) {
            case NATIVE, EMBEDDED, EMBEDDED_FOLLOWER, SECURED -> new Balsa(servers.session());
            default -> connect(backend, servers.address(), LONG_TTL);
        };
    }

    /**
     * Connects by the address alone, as another process must.
     *
     * @param ttl for ZooKeeper's session and etcd's lease, to which their locks belong
     * @throws IllegalArgumentException if this backend is not measured, or needs more than an address
     */
    static ValueWriter connect(Backend backend, String address, Duration ttl) throws IOException {
        return switch (backend) {
            case NATIVE ->
                new Balsa(
                        Session.connect(address, ServerCluster.sessionOptions().build()));
            case REDIS, THREE_REDIS -> Redis.connect(address);
            case ETCD -> EtcdWriter.connect(address, ttl);
            case ZOOKEEPER -> ZooKeeperWriter.connect(address, ttl);
            default ->
                throw new IllegalArgumentException(
                        "this benchmark writes no values at " + backend + "; use NATIVE, ETCD or ZOOKEEPER");
        };
    }

    /** A session at Balsa's servers. */
    record Balsa(Session session) implements ValueWriter {
        @Override
        public void putAndWait(String key, byte[] value) {
            session.keyValues().put(key, value);
        }

        @Override
        public void put(String key, byte[] value, ReplicationGroup.Completion completion) {
            var unused = session.keyValues()
                    .putAsync(key, value)
                    .whenComplete((version, failure) -> completion.done(failure));
        }

        @Override
        public void putBoth(String key, String other, byte[] value, ReplicationGroup.Completion completion) {
            var unused = session.transaction()
                    .then(Transactions.put(key, value), Transactions.put(other, value))
                    .commitAsync()
                    .whenComplete((result, failure) -> completion.done(failure));
        }

        @Override
        public void get(String key, ReadConsistency consistency, ReplicationGroup.Completion completion) {
            var unused = session.keyValues()
                    .getAsync(key, consistency)
                    .whenComplete((value, failure) -> completion.done(failure));
        }

        @Override
        public void lock(String name, ReplicationGroup.Completion completion) {
            var unused = session.locks()
                    .acquireAsync(name, Duration.ofMinutes(5), Duration.ZERO)
                    .thenCompose(grant ->
                            session.locks().releaseAsync(grant.orElseThrow().id()))
                    .whenComplete((released, failure) -> completion.done(
                            failure != null || released ? failure : new IllegalStateException(name + " was lost")));
        }

        @Override
        public Callable<Boolean> hold(String name, Duration ttl) {
            var lease = NativeLock.on(session, LockOptions.renewing()).acquire(name, ttl);
            // Without the release, closing the session would log the lock as lost.
            return () -> lease.isValid() && lease.release();
        }

        @Override
        public void close() {
            session.close();
        }
    }

    /** A connection of Lettuce. */
    record Redis(RedisClient client, RedisAsyncCommands<String, byte[]> commands) implements ValueWriter {
        private static final byte[] OWNER = "owner".getBytes(StandardCharsets.UTF_8);
        private static final SetArgs IF_FREE =
                SetArgs.Builder.nx().px(Duration.ofMinutes(5).toMillis());
        /** The usual release: only the owner's lock is deleted. */
        private static final String RELEASE =
                "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

        static Redis connect(String address) {
            RedisClient client = RedisClient.create(address);
            return new Redis(
                    client,
                    client.connect(RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE))
                            .async());
        }

        @Override
        public void put(String key, byte[] value, ReplicationGroup.Completion completion) {
            var unused = commands.set(key, value).whenComplete((answer, failure) -> completion.done(failure));
        }

        @Override
        public void lock(String name, ReplicationGroup.Completion completion) {
            String[] keys = {name};
            var unused = commands.set(name, OWNER, IF_FREE)
                    .thenCompose(granted -> commands.<Long>eval(RELEASE, ScriptOutputType.INTEGER, keys, OWNER))
                    .whenComplete((released, failure) -> completion.done(
                            failure == null && released != 1
                                    ? new IllegalStateException("the lock " + name + " was not free")
                                    : failure));
        }

        @Override
        public void close() {
            client.shutdown();
        }
    }
}
