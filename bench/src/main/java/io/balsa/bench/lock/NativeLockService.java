package io.balsa.bench.lock;

import io.balsa.bench.cluster.ServerCluster;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.assembly.LocalPorts;
import io.balsa.raft.core.Role;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Three nodes of Balsa: servers with the jar that users run, or embedded in this JVM. */
final class NativeLockService implements LockService {
    private final Deque<Closeable> parts = new ArrayDeque<>();
    private ServerCluster servers;
    private CoordinationNode embeddedLeader;

    private NativeLockService() {}

    static NativeLockService of(ServerCluster servers) {
        NativeLockService service = new NativeLockService();
        service.servers = servers;
        service.parts.push(servers::close);
        return service;
    }

    static NativeLockService embedded(Path directory) throws IOException {
        NativeLockService service = new NativeLockService();
        List<Integer> ports = LocalPorts.free(3);
        List<CoordinationNode> nodes = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            CoordinationNode.Builder node = CoordinationNode.builder("n" + i).dataDirectory(directory.resolve("n" + i));
            for (int member = 0; member < ports.size(); member++) {
                node.member("n" + member, "127.0.0.1:" + ports.get(member));
            }
            nodes.add(node.start());
            service.parts.push(nodes.get(i)::close);
        }
        nodes.forEach(node -> node.awaitReady(Duration.ofMinutes(2)));
        service.embeddedLeader = nodes.stream()
                .filter(node -> node.status().role() == Role.LEADER)
                .findFirst()
                .orElseThrow();
        return service;
    }

    @Override
    public String address() {
        return servers == null ? embeddedLeader.clientAddress() : servers.addresses();
    }

    @Override
    public Session session() throws IOException {
        Session session = servers == null ? embeddedLeader.openSession() : servers.connect();
        parts.push(session::close);
        return session;
    }

    @Override
    public DistributedLock open(int outstanding, LockOptions options) throws IOException {
        return NativeLock.on(session(), options);
    }

    @Override
    public void close() throws IOException {
        if (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } finally {
                close();
            }
        }
    }
}
