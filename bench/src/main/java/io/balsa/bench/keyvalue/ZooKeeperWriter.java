package io.balsa.bench.keyvalue;

import io.balsa.bench.replication.ReplicationGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** One session of ZooKeeper's own client. A key is a node below the root. */
record ZooKeeperWriter(ZooKeeper client) implements ValueWriter {
    private static final int MAX_ATTEMPTS = 60;

    static ZooKeeperWriter connect(String address, Duration sessionTimeout) throws IOException {
        return new ZooKeeperWriter(new ZooKeeper(address, (int) sessionTimeout.toMillis(), event -> {}));
    }

    @Override
    public void put(String key, byte[] value, ReplicationGroup.Completion completion) {
        client.setData(
                "/" + key,
                value,
                -1,
                (code, path, context, stat) -> {
                    if (Code.get(code) == Code.NONODE) {
                        create(key, value, completion);
                    } else {
                        complete(completion, code);
                    }
                },
                null);
    }

    private void create(String key, byte[] value, ReplicationGroup.Completion completion) {
        client.create(
                "/" + key,
                value,
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, path, context, name) -> {
                    if (Code.get(code) == Code.NODEEXISTS) {
                        put(key, value, completion);
                    } else {
                        complete(completion, code);
                    }
                },
                null);
    }

    private static void complete(ReplicationGroup.Completion completion, int code) {
        completion.done(Code.get(code) == Code.OK ? null : KeeperException.create(Code.get(code)));
    }

    @Override
    public void lock(String name, ReplicationGroup.Completion completion) {
        throw new UnsupportedOperationException("its locks are measured by LockBenchmark");
    }

    /** An ephemeral node, which lasts as long as the session. */
    @Override
    public Callable<Boolean> hold(String name, Duration ttl) throws KeeperException, InterruptedException {
        String path = client.create("/" + name, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        if (client.getSessionTimeout() != ttl.toMillis()) {
            throw new IllegalStateException("the session lasts " + client.getSessionTimeout() + " ms, not " + ttl);
        }
        return () -> exists(path);
    }

    /** A disconnected client learns only at its next connection whether the session has expired. */
    private boolean exists(String path) throws KeeperException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.exists(path, false) != null;
            } catch (KeeperException.SessionExpiredException e) {
                return false;
            } catch (KeeperException.ConnectionLossException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
