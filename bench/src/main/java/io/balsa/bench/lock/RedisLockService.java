package io.balsa.bench.lock;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.redis.RedisLock;
import io.balsa.lock.redis.RedisLockOptions;
import io.balsa.raft.assembly.LocalPorts;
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
        service.start(program, service.port, directory);
        List<String> addresses = new ArrayList<>();
        for (int port : LocalPorts.free(replicas)) {
            service.start(program, port, Files.createDirectory(directory.resolve("replica-" + port)));
            addresses.add("redis://" + HOST + ":" + port);
        }
        if (replicas > 0) {
            RedisReplicas.attach(service.address(), addresses);
        }
        return service;
    }

    private void start(Path program, int port, Path directory) throws IOException, InterruptedException {
        processes.start(
                List.of(
                        program.toString(),
                        "--bind",
                        HOST,
                        "--port",
                        String.valueOf(port),
                        "--dir",
                        directory.toString(),
                        "--save",
                        "",
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        "always"),
                directory.resolve("redis.log"));
        processes.await("a Redis server at port " + port, () -> serves(port));
    }

    private static boolean serves(int port) {
        return ServerProbe.ask(port, "PING\r\nQUIT\r\n").startsWith("+PONG");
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
