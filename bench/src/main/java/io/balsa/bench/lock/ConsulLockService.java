package io.balsa.bench.lock;

import io.balsa.bench.replication.MemberRole;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.consul.ConsulLock;
import io.balsa.lock.consul.ConsulLockOptions;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Locks of three Consul servers, with the program that is installed on this machine. */
final class ConsulLockService implements LockService {
    static final String PROGRAM = "consul";
    private static final int SERVERS = 3;
    private static final String HOST = "127.0.0.1";
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    /** Consul counts connections by address, and all clients of a benchmark share one. */
    private static final int MAX_CONNECTIONS = 10_000;

    /** The maximum of {@link ConsulLockOptions}. */
    private static final int MAX_REQUESTS = 128;

    private final ServerProcesses processes = new ServerProcesses();
    private final List<Integer> ports;
    private int leader;

    /** @param ports of each server three: for clients, for its peers, for gossip */
    private ConsulLockService(List<Integer> ports) {
        this.ports = ports;
    }

    /** @param raftMultiplier scales the timeouts of Raft: 5 by default, and 1 in Consul's guide for production */
    static ConsulLockService start(Path directory, int raftMultiplier) throws IOException, InterruptedException {
        Path program = InstalledProgram.find(PROGRAM);
        ConsulLockService service = new ConsulLockService(LocalPorts.free(3 * SERVERS));
        for (int i = 0; i < SERVERS; i++) {
            service.start(i, program, directory.resolve("server" + (i + 1)), raftMultiplier);
        }
        service.processes.await("a leader of Consul", service::hasLeader);
        service.processes.await("a write at Consul", service::takesWrites);
        return service;
    }

    private void start(int index, Path program, Path data, int raftMultiplier) throws IOException {
        Files.createDirectories(data);
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "agent",
                "-server",
                "-bootstrap-expect=" + SERVERS,
                "-node=n" + (index + 1),
                "-disable-host-node-id",
                "-data-dir=" + data,
                "-bind=" + HOST,
                "-client=" + HOST,
                "-http-port=" + httpPort(index),
                "-server-port=" + peerPort(index),
                "-serf-lan-port=" + gossipPort(index),
                "-serf-wan-port=-1",
                "-dns-port=-1",
                "-log-level=warn",
                "-hcl=disable_update_check = true",
                "-hcl=connect { enabled = false }",
                "-hcl=performance { raft_multiplier = " + raftMultiplier + " }",
                // TERM then does what "consul leave" does. By default, a server would just exit.
                "-hcl=leave_on_terminate = true",
                // This only shortens the wait until a restarted server has its vote again.
                "-hcl=autopilot { server_stabilization_time = \"1s\" }",
                "-hcl=limits { http_max_conns_per_client = " + MAX_CONNECTIONS + " }"));
        for (int i = 0; i < SERVERS; i++) {
            command.add("-retry-join=" + HOST + ":" + gossipPort(i));
        }
        command.add("-retry-interval=1s");
        processes.start(command, data.resolve("consul.log"));
    }

    private int httpPort(int index) {
        return ports.get(3 * index);
    }

    private int peerPort(int index) {
        return ports.get(3 * index + 1);
    }

    private int gossipPort(int index) {
        return ports.get(3 * index + 2);
    }

    /** The servers elect a leader when all three have found each other. */
    private boolean hasLeader() {
        String answer = ServerProbe.ask(httpPort(0), "GET /v1/status/leader HTTP/1.0\r\n\r\n");
        for (int i = 0; i < SERVERS; i++) {
            if (answer.contains('"' + HOST + ":" + peerPort(i) + '"')) {
                leader = i;
                return true;
            }
        }
        return false;
    }

    private boolean takesWrites() {
        return ServerProbe.ask(httpPort(leader), "PUT /v1/kv/serves HTTP/1.0\r\nContent-Length: 0\r\n\r\n")
                .trim()
                .endsWith("true");
    }

    @Override
    public ServerProcesses processes() {
        return processes;
    }

    @Override
    public MemberRole roleOf(int server) {
        String response = ServerProbe.ask(httpPort(server), "GET /v1/operator/raft/configuration HTTP/1.0\r\n\r\n");
        String self = Stream.of(response.split("}", -1))
                .filter(entry -> entry.contains('"' + HOST + ":" + peerPort(server) + '"'))
                .findFirst()
                .orElse("");
        return MemberRole.of(self.contains("\"Voter\":true"), self.contains("\"Leader\":true"));
    }

    /** A follower stands for the application's local agent: it forwards requests, and holds them during an election. */
    @Override
    public DistributedLock openForFailover(int currentLeader) {
        return ConsulLock.connect(HOST + ":" + httpPort((currentLeader + 1) % SERVERS));
    }

    @Override
    public String address() {
        return "http://" + HOST + ":" + httpPort(leader);
    }

    @Override
    public DistributedLock open(int outstanding, LockOptions options) {
        return ConsulLock.connect(
                HOST + ":" + httpPort(leader),
                ConsulLockOptions.defaults()
                        .withRequestTimeout(REQUEST_TIMEOUT)
                        .withRequests(Math.min(outstanding, MAX_REQUESTS)),
                options);
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
