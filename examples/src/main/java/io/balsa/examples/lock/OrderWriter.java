package io.balsa.examples.lock;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.NativeLock;
import io.balsa.lock.fencing.FileFence;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** An application with a Balsa node in it, of which three run. They take turns to write orders to one file. */
public final class OrderWriter {
    static final int ORDERS = 4;

    private OrderWriter() {}

    /**
     * Runs one of the instances.
     *
     * @param arguments the name of this node, and the addresses of all three: {@code n1 host:port host:port host:port}
     */
    // An example prints what it does.
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws IOException, InterruptedException {
        String id = arguments[0];
        FileFence store = FileFence.of(Path.of("orders"));
        try (CoordinationNode node = CoordinationNode.builder(id)
                        .member("n1", arguments[1])
                        .member("n2", arguments[2])
                        .member("n3", arguments[3])
                        .followMemberList()
                        .dataDirectory(Path.of("data", id))
                        .start();
                Session session = node.openSession()) { // waits for the others
            DistributedLock locks = NativeLock.on(session);
            for (int i = 1; i <= ORDERS; i++) {
                String order = "order " + i + " of " + id + "\n";
                // The call waits up to 30 s for the lock, renews it, and releases it.
                locks.withLock("orders", Duration.ofSeconds(30), held -> {
                    // The fence rejects a token that is older than one it has seen.
                    return store.guard(held.token(), file -> {
                        System.out.print("token " + held.token() + ": " + order);
                        file.append(order.getBytes(StandardCharsets.UTF_8));
                        return null;
                    });
                });
            }
            new CountDownLatch(1).await(); // the node takes part until the process ends; two of three must run
        }
    }
}
