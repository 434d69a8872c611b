package io.balsa.contracts;

import io.balsa.backends.internal.consul.ConsulAgent;
import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.backends.internal.redis.RedisDeployment;
import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.SocketAddressResolver;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooDefs;

/** The products as they are deployed, for the contract suites. Clients may access only their own part of the data. */
public final class Installations {
    static final String CONSUL_RULES =
            """
            key_prefix "" { policy = "deny" }
            key_prefix "balsa/locks/" { policy = "write" }
            session_prefix "" { policy = "deny" }
            session_prefix "client" { policy = "write" }
            service_prefix "secret" { policy = "deny" }
            """;

    private Installations() {}

    /** Opens a client of the suite over a client of Redis. */
    interface RedisOpener<C, O> {
        C open(RedisClient client, RedisURI uri, O options);
    }

    static <C, O> TestedService<C, O> sentinels(Path directory, RedisOpener<C, O> opener) {
        RedisDeployment redis = new RedisDeployment(directory);
        RedisClient threads = RedisClient.create();
        List<RedisClient> clients = new ArrayList<>();
        Servers servers = new RunningServers(redis.ports(), redis::close, redis::start, () -> {
            clients.forEach(RedisClient::shutdown);
            threads.shutdown();
            redis.close();
        });
        return new TcpService<>(servers, (proxies, options) -> {
            // Sentinels name the master's own port, so the client translates each port to that of its proxy.
            SocketAddressResolver viaProxy = new SocketAddressResolver() {
                @Override
                public SocketAddress resolve(RedisURI uri) {
                    String proxy = proxies.split(",", -1)[redis.ports().indexOf(uri.getPort())];
                    return super.resolve(RedisURI.create("redis://" + proxy));
                }
            };
            RedisClient client = RedisClient.create(threads.getResources()
                    .mutate()
                    .socketAddressResolver(viaProxy)
                    .build());
            clients.add(client);
            return opener.open(client, redis.uri(), options);
        });
    }

    /** A client agent in front of a server. The suite kills only the agent. */
    public static Servers consulAgent(Path directory, String... settings) {
        ConsulServer server = new ConsulServer(directory.resolve("server"), settings);
        ConsulAgent agent =
                new ConsulAgent(server, directory.resolve("agent"), "client", server.token("app", CONSUL_RULES));
        return new RunningServers(List.of(agent.port()), agent::kill, agent::start, () -> {
            agent.close();
            server.close();
        });
    }

    static <C, O> TestedService<C, O> zooKeeper(Path directory, BiFunction<CuratorFramework, O, C> opener) {
        ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(directory);
        try (CuratorFramework admin = curator(ensemble.address(), "admin");
                CuratorFramework app = curator(ensemble.address(), "app")) {
            app.create().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath("/app");
            admin.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath("/");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        List<CuratorFramework> clients = new ArrayList<>();
        Servers servers = new RunningServers(ensemble.ports(), ensemble::kill, ensemble::start, () -> {
            clients.forEach(CuratorFramework::close);
            ensemble.close();
        });
        return new TcpService<>(servers, (address, options) -> {
            CuratorFramework client = curator(address, "app");
            clients.add(client);
            return opener.apply(client, options);
        });
    }

    static CuratorFramework curator(String address, String user) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(address)
                .ensembleTracker(false)
                .sessionTimeoutMs(12_000)
                .authorization("digest", (user + ":secret").getBytes(StandardCharsets.UTF_8))
                .retryPolicy(new RetryOneTime(100))
                .build();
        client.start();
        return client;
    }
}
