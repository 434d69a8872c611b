package io.balsa.backends.internal.redis;

import static org.awaitility.Awaitility.await;

import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A master, its replica and three sentinels. The user of {@link #uri} may use only the keys and channels of the default prefix. */
public final class RedisDeployment implements AutoCloseable {
    private static final String USER = "--user app on >secret ~balsa:* &balsa:* +@all -@dangerous +role";

    public final RedisProcess master;
    public final RedisProcess replica;
    public final List<RedisProcess> sentinels = new ArrayList<>();

    /** Starts them. The sentinels fail over only on command, or after {@link #detectFailures}. */
    public RedisDeployment(Path directory) {
        master = new RedisProcess(directory.resolve("master"), USER.split(" ", -1));
        replica = new RedisProcess(
                directory.resolve("replica"), (USER + " --replicaof 127.0.0.1 " + master.port()).split(" ", -1));
        for (int i = 0; i < 3; i++) {
            sentinels.add(RedisProcess.sentinel(
                    directory.resolve("sentinel" + i),
                    "sentinel monitor main 127.0.0.1 " + master.port() + " 2",
                    "sentinel down-after-milliseconds main 600000",
                    "sentinel failover-timeout main 600000"));
        }
        start();
    }

    private Stream<RedisProcess> all() {
        return Stream.concat(Stream.of(master, replica), sentinels.stream());
    }

    public List<Integer> ports() {
        return all().map(RedisProcess::port).toList();
    }

    public RedisURI uri() {
        return RedisURI.create(sentinels.stream()
                .map(sentinel -> "127.0.0.1:" + sentinel.port())
                .collect(Collectors.joining(",", "redis-sentinel://app:secret@", "#main")));
    }

    /** Returns when all know each other. */
    public void start() {
        master.start();
        replica.start();
        awaitReplication();
        sentinels.forEach(RedisProcess::start);
        sentinels.forEach(sentinel -> await().until(
                        () -> sentinel.ask("SENTINEL SENTINELS main").equals("*2")
                                && sentinel.ask("SENTINEL REPLICAS main").equals("*1")));
    }

    /** Returns when the replica has all writes so far. */
    public void awaitReplication() {
        String marker = UUID.randomUUID().toString();
        master.command("SET " + marker + " 1");
        await().until(() -> replica.ask("EXISTS " + marker).equals(":1"));
    }

    public void detectFailures() {
        sentinels.forEach(
                sentinel -> sentinel.command("SENTINEL SET main down-after-milliseconds 3000 failover-timeout 10000"));
    }

    /** Starts a {@code SENTINEL FAILOVER} as soon as the sentinel considers the replica eligible. */
    public void startFailover() {
        await().until(() -> sentinels.get(2).ask("SENTINEL FAILOVER main").equals("+OK"));
    }

    @Override
    public void close() {
        all().forEach(RedisProcess::close);
    }
}
