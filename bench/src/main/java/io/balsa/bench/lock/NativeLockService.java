package io.balsa.bench.lock;

import io.balsa.bench.DelayedLinks;
import io.balsa.bench.cluster.ServerCluster;
import io.balsa.bench.replication.MemberRole;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three nodes of Balsa: servers with the jar that users run, or embedded in this JVM. */
public final class NativeLockService implements LockService {
    private final List<Session> sessions = new ArrayList<>();
    private final List<CoordinationNode> nodes = new ArrayList<>();
    private ServerCluster servers;
    private Role caller;

    private NativeLockService() {}

    static NativeLockService of(ServerCluster servers) {
        NativeLockService service = new NativeLockService();
        service.servers = servers;
        return service;
    }

    static NativeLockService embedded(Path directory, Role caller) throws IOException {
        return embedded(directory, caller, new DelayedLinks(0));
    }

    /** Starts nodes that members and remote clients reach through the links. Sessions open on a node with the caller's role. */
    public static NativeLockService embedded(Path directory, Role caller, DelayedLinks links) throws IOException {
        NativeLockService service = new NativeLockService();
        List<Integer> ports = LocalPorts.free(3);
        service.caller = caller;
        for (int i = 0; i < ports.size(); i++) {
            CoordinationNode.Builder node = CoordinationNode.builder("n" + i).dataDirectory(directory.resolve("n" + i));
            for (int member = 0; member < ports.size(); member++) {
                node.member("n" + member, "127.0.0.1:" + ports.get(member));
            }
            int clientPort = LocalPorts.free();
            links.relay(clientPort, clientPort);
            links.relay(ports.get(i), ports.get(i));
            service.nodes.add(
                    node.listenHost(links.listenHost()).clientPort(clientPort).start());
        }
        service.nodes.forEach(node -> node.awaitReady(Duration.ofMinutes(2)));
        return service;
    }

    private CoordinationNode node(Role role) {
        return nodes.stream()
                .filter(node -> node.status().role() == role)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public StateClient client(SessionOptions options, boolean writes) {
        return servers == null
                ? node(writes ? Role.LEADER : caller).withoutSession(options)
                : StateClient.connect(address(), options);
    }

    @Override
    public String address() {
        return servers == null ? node(caller).clientAddress() : servers.addresses();
    }

    @Override
    public Session session() throws IOException {
        Session session = servers == null ? node(caller).openSession() : servers.connect();
        sessions.add(session);
        return session;
    }

    @Override
    public DistributedLock open(int outstanding, LockOptions options) throws IOException {
        return NativeLock.on(session(), options);
    }

    @Override
    public ServerProcesses processes() {
        return servers == null ? LockService.super.processes() : servers.processes();
    }

    @Override
    public MemberRole roleOf(int server) {
        return servers.roleOf(server);
    }

    @Override
    public DistributedLock openForFailover(int leader) throws IOException {
        return NativeLock.on(session());
    }

    @Override
    public void closeSessions() {
        sessions.forEach(Session::close);
        sessions.clear();
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(CoordinationNode::close);
        if (servers != null) {
            servers.close();
        }
    }
}
