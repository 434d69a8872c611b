package io.balsa.bench.lock;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.redis.RedisLock;
import io.balsa.lock.redis.RedisLockOptions;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Locks of one Redis server that is installed on this machine. */
final class RedisLockService implements LockService {
    static final String PROGRAM = "redis-server";
    private static final String HOST = "127.0.0.1";
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private final ServerProcesses processes = new ServerProcesses();
    private final int port;

    private RedisLockService(int port) {
        this.port = port;
    }

    static RedisLockService start(Path directory, int replicas) throws IOException, InterruptedException {
        Path program = InstalledProgram.find(PROGRAM);
        RedisLockService service = new RedisLockService(LocalPorts.free());
        service.start(program, service.port, directory, "");
        for (int port : LocalPorts.free(replicas)) {
            Path data = Files.createDirectory(directory.resolve("replica-" + port));
            service.start(program, port, data, " --replicaof " + HOST + " " + service.port);
        }
        return service;
    }

    private void start(Path program, int port, Path directory, String role) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "--dir", directory.toString(), "--save", ""));
        String options = "--appendonly yes --appendfsync always --repl-diskless-sync-delay 0 --bind " + HOST;
        command.addAll(List.of((options + " --port " + port + role).split(" ", -1)));
        processes.start(command, directory.resolve("redis.log"));
        processes.await("a Redis server at port " + port, () -> ServerProbe.ask(port, "INFO replication\r\nQUIT\r\n")
                .matches("(?s).*(role:master|master_link_status:up).*"));
    }

    @Override
    public String address() {
        return "redis://" + HOST + ":" + port;
    }

    @Override
    public DistributedLock open(int outstanding, LockOptions options) {
        return RedisLock.connect(
                RedisURI.create(HOST, port), RedisLockOptions.defaults().withRequestTimeout(REQUEST_TIMEOUT), options);
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
