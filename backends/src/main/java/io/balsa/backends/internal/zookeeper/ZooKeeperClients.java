package io.balsa.backends.internal.zookeeper;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;

/** Opens and checks clients of ZooKeeper. */
public final class ZooKeeperClients {
    private static final int RETRY_MILLIS = 200;

    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofMillis(Integer.MAX_VALUE);

    private ZooKeeperClients() {}

    /**
     * Checks options.
     *
     * @param path of the node above all others
     * @param acl the access rights of these nodes
     */
    public static void requireValid(String path, Duration requestTimeout, Duration sessionTimeout, List<ACL> acl) {
        PathUtils.validatePath(path);
        if (path.equals("/") || path.equals("/zookeeper") || path.startsWith("/zookeeper/")) {
            throw new IllegalArgumentException("the path " + path + " is ZooKeeper's own; name one like /balsa/locks");
        }
        Durations.requireBetween(SHORTEST, LONGEST, "the request timeout", requestTimeout);
        Durations.requireBetween(SHORTEST, LONGEST, "the session timeout", sessionTimeout);
        if (acl.isEmpty()) {
            throw new IllegalArgumentException("the access control list is empty, so no client could use the nodes;"
                    + " name those that may, or use ZooDefs.Ids.OPEN_ACL_UNSAFE");
        }
    }

    /**
     * Starts a client. Does not wait for a connection.
     *
     * @param servers the addresses, such as {@code host1:2181,host2:2181,host3:2181}
     */
    public static CuratorFramework connect(String servers, Duration requestTimeout, Duration sessionTimeout) {
        Objects.requireNonNull(servers, "servers");
        if (servers.isBlank()) {
            throw new IllegalArgumentException(
                    "no server of ZooKeeper is named; name them as in host1:2181,host2:2181,host3:2181");
        }
        int sessionMillis = Math.toIntExact(sessionTimeout.toMillis());
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .sessionTimeoutMs(sessionMillis)
                .connectionTimeoutMs(Math.min(Math.toIntExact(requestTimeout.toMillis()), sessionMillis))
                .retryPolicy(new RetryOneTime(RETRY_MILLIS))
                // Use only the given addresses. Those that the servers have for each other may not be reachable from
                // here.
                .ensembleTracker(false)
                .build();
        client.start();
        return client;
    }

    /**
     * Checks a client of the application.
     *
     * @throws IllegalArgumentException if it was not started, or was closed
     */
    public static void requireStarted(CuratorFramework client) {
        Objects.requireNonNull(client, "client");
        if (client.getState() != CuratorFrameworkState.STARTED) {
            throw new IllegalArgumentException(
                    "the Curator client is " + client.getState() + "; call start() before it is used here");
        }
    }
}
