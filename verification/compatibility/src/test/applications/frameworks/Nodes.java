package shop;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** What the manual's classes for Quarkus and Micronaut refer to, and what both applications do. */
final class Nodes {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    static final SessionOptions SESSION = SessionOptions.builder()
            .openInBackground(true)
            .requestTimeout(TIMEOUT)
            .build();

    /** A directory, the port of the node, and that of the web server. */
    static String[] arguments;

    private Nodes() {}

    static CoordinationNode start() {
        return CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + arguments[1])
                .dataDirectory(Path.of(arguments[0]))
                .start();
    }

    static String lock(DistributedLock locks, String when) {
        try (LockLease lease = locks.acquire("orders", TIMEOUT, TIMEOUT)) {
            return "> " + when + ": " + lease.isValid();
        }
    }

    static void request() throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + arguments[2] + "/").toURL().openStream()) {
            System.out.println(new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
