package shop;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.net.ServerSocket;
import java.time.Duration;

/** Embeds a node, and takes a lock from it over TCP. */
public final class Orders {
    public static void main(String[] arguments) throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        try (CoordinationNode node = CoordinationNode.builder("n1")
                        .member("n1", "127.0.0.1:" + port)
                        .inMemory()
                        .start();
                Session session = Session.connect(node.clientAddress());
                DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
                LockLease lease = locks.acquire("orders", Duration.ofMinutes(1), Duration.ofMinutes(1))) {
            System.out.println("holds the lock with token " + lease.token());
        }
    }
}
