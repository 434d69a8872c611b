package io.balsa.bench.lock;

import io.balsa.bench.DelayedLinks;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Three members of etcd, which is installed on this machine. Only its key-values are measured. */
final class EtcdService implements LockService {
    static final String PROGRAM = "etcd";
    private static final int MEMBERS = 3;
    private static final String HOST = "127.0.0.1";

    private final ServerProcesses processes = new ServerProcesses();
    private final List<Integer> clientPorts;

    private EtcdService(List<Integer> clientPorts) {
        this.clientPorts = clientPorts;
    }

    static EtcdService start(Path directory, DelayedLinks links) throws IOException, InterruptedException {
        Path program = InstalledProgram.find(PROGRAM);
        List<Integer> ports = LocalPorts.free(2 * MEMBERS);
        EtcdService service = new EtcdService(ports.subList(0, MEMBERS));
        service.start(program, ports.subList(MEMBERS, 2 * MEMBERS), directory, links);
        return service;
    }

    private void start(Path program, List<Integer> peerPorts, Path directory, DelayedLinks links)
            throws IOException, InterruptedException {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            members.add("n" + i + "=" + url(peerPorts.get(i)));
        }
        for (int i = 0; i < MEMBERS; i++) {
            links.relay(peerPorts.get(i), peerPorts.get(i));
            processes.start(
                    List.of(
                            program.toString(),
                            "--name=n" + i,
                            "--data-dir=" + directory.resolve("n" + i),
                            "--listen-peer-urls=http://" + links.listenHost() + ":" + peerPorts.get(i),
                            "--initial-advertise-peer-urls=" + url(peerPorts.get(i)),
                            "--listen-client-urls=" + url(clientPorts.get(i)),
                            "--advertise-client-urls=" + url(clientPorts.get(i)),
                            "--initial-cluster=" + String.join(",", members),
                            "--logger=zap",
                            "--log-level=error"),
                    directory.resolve("etcd" + i + ".log"));
        }
        processes.await("a cluster of etcd at ports " + clientPorts, () -> clientPorts.stream()
                .allMatch(EtcdService::serves));
    }

    private static String url(int port) {
        return "http://" + HOST + ":" + port;
    }

    private static boolean serves(int port) {
        return ServerProbe.ask(port, "GET /health HTTP/1.0\r\n\r\n").contains("\"health\":\"true\"");
    }

    @Override
    public String address() {
        return clientPorts.stream().map(port -> HOST + ":" + port).collect(Collectors.joining(","));
    }

    @Override
    public DistributedLock open(int outstanding, LockOptions options) {
        throw new UnsupportedOperationException("locks of etcd are not measured");
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
