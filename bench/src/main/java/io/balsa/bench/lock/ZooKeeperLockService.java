package io.balsa.bench.lock;

import io.balsa.bench.DelayedLinks;
import io.balsa.bench.cluster.ServerProcess;
import io.balsa.bench.replication.MemberRole;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.zookeeper.ZooKeeperLock;
import io.balsa.lock.zookeeper.ZooKeeperLockOptions;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Locks of a ZooKeeper ensemble: its servers run the classes that this JVM has of it. */
final class ZooKeeperLockService implements LockService {
    private static final int SERVERS = 3;
    private static final String HOST = "127.0.0.1";
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    /** Else they would say nothing, as the one of this JVM's own peers do. */
    private static final String LOGGING = "<configuration><appender name='console'"
            + " class='ch.qos.logback.core.ConsoleAppender'><encoder><pattern>%d %-5level %logger{20}: %msg%n</pattern>"
            + "</encoder></appender><root level='ERROR'><appender-ref ref='console'/></root></configuration>";

    private final ServerProcesses processes = new ServerProcesses();
    private final List<Integer> ports;
    private final DelayedLinks links;
    private int leaderPort;

    /** @param ports of each server three: for clients, for its peers, for elections */
    private ZooKeeperLockService(List<Integer> ports, DelayedLinks links) {
        this.ports = ports;
        this.links = links;
    }

    static ZooKeeperLockService start(Path directory, DelayedLinks links) throws IOException, InterruptedException {
        ZooKeeperLockService service = new ZooKeeperLockService(LocalPorts.free(3 * SERVERS), links);
        Path logging = Files.writeString(directory.resolve("logback.xml"), LOGGING);
        for (int i = 0; i < SERVERS; i++) {
            service.start(i, directory.resolve("server" + (i + 1)), logging);
        }
        service.processes.await("a leader of ZooKeeper", service::hasLeader);
        return service;
    }

    private void start(int index, Path data, Path logging) throws IOException {
        Files.createDirectories(data);
        Files.writeString(data.resolve("myid"), String.valueOf(index + 1));
        Path configuration = data.resolve("zoo.cfg");
        try (OutputStream out = Files.newOutputStream(configuration)) {
            configurationOf(index, data).store(out, null);
        }
        for (int port : ports.subList(3 * index + 1, 3 * index + 3)) {
            links.relay(port, port);
        }
        processes.start(
                ServerProcess.java(
                        "-Dzookeeper.forceSync=yes",
                        "-Dzookeeper.admin.enableServer=false",
                        "-Dzookeeper.jmx.log4j.disable=true",
                        "-Dlogback.configurationFile=" + logging,
                        QuorumPeerMain.class.getName(),
                        configuration.toString()),
                data.resolve("zookeeper.log"));
    }

    private Properties configurationOf(int index, Path data) {
        Properties properties = new Properties();
        properties.setProperty("tickTime", "2000");
        // The default of two ticks would lengthen the session of NeighborsBenchmark's lock.
        properties.setProperty("minSessionTimeout", "3000");
        properties.setProperty("initLimit", "10");
        properties.setProperty("syncLimit", "5");
        properties.setProperty("dataDir", data.toString());
        properties.setProperty("clientPortAddress", HOST);
        properties.setProperty("clientPort", String.valueOf(ports.get(3 * index)));
        for (int i = 0; i < SERVERS; i++) {
            String host = i == index ? links.listenHost() : HOST;
            properties.setProperty("server." + (i + 1), host + ":" + ports.get(3 * i + 1) + ":" + ports.get(3 * i + 2));
        }
        return properties;
    }

    private boolean hasLeader() {
        for (int i = 0; i < SERVERS; i++) {
            if (roleOf(i) == MemberRole.LEADER) {
                leaderPort = ports.get(3 * i);
                return true;
            }
        }
        return false;
    }

    @Override
    public ServerProcesses processes() {
        return processes;
    }

    @Override
    public MemberRole roleOf(int server) {
        String response = ServerProbe.ask(ports.get(3 * server), "srvr");
        return MemberRole.of(response.contains("Mode: "), response.contains("Mode: leader"));
    }

    @Override
    public DistributedLock openForFailover(int leader) {
        return ZooKeeperLock.connect(IntStream.range(0, SERVERS)
                .mapToObj(server -> HOST + ":" + ports.get(3 * server))
                .collect(Collectors.joining(",")));
    }

    @Override
    public String address() {
        return HOST + ":" + leaderPort;
    }

    @Override
    public DistributedLock open(int outstanding, LockOptions options) {
        return ZooKeeperLock.connect(
                HOST + ":" + leaderPort, ZooKeeperLockOptions.defaults().withRequestTimeout(REQUEST_TIMEOUT), options);
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
