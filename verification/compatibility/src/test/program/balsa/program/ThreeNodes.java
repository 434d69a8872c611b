package balsa.program;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Starts three nodes in one process, acquires a lock, releases it, and closes all. The arguments are a directory and three free ports. With
 * the further argument {@code return}, {@code main} returns while the nodes run, and another thread closes them.
 */
public final class ThreeNodes {
    private static final int NODES = 3;
    private static final long TIME_TO_END_MILLIS = 10_000;

    private static volatile boolean closed;

    private ThreeNodes() {}

    public static void main(String[] arguments) throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        List<CoordinationNode> nodes =
                start(Path.of(arguments[0]), List.of(arguments).subList(1, 1 + NODES));
        Session session = nodes.get(0)
                .openSession(SessionOptions.builder()
                        .requestTimeout(Duration.ofSeconds(30))
                        .build());
        DistributedLock locks = NativeLock.on(session, LockOptions.defaults());
        LockLease lease = locks.acquire("orders", Duration.ofSeconds(30), Duration.ofSeconds(30));
        System.out.println("locked, valid: " + lease.isValid());
        if (arguments.length > 1 + NODES) {
            closeAfter(Thread.currentThread(), nodes);
            return;
        }
        lease.close();
        locks.close();
        session.close();
        nodes.forEach(CoordinationNode::close);
        System.out.println("closed, threads left: " + left(before));
    }

    /** Uses a daemon thread, so that only the nodes keep the process running. */
    private static void closeAfter(Thread main, List<CoordinationNode> nodes) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> System.out.println("the process ends, nodes closed: " + closed)));
        Thread closing = new Thread(() -> {
            try {
                main.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            // When the last node is closed, the process may end before the next line of this thread.
            nodes.subList(1, NODES).forEach(CoordinationNode::close);
            closed = true;
            nodes.get(0).close();
        });
        closing.setDaemon(true);
        closing.start();
    }

    private static List<CoordinationNode> start(Path directory, List<String> ports) {
        List<CoordinationNode> nodes = new ArrayList<>();
        for (int i = 1; i <= NODES; i++) {
            CoordinationNode.Builder node =
                    CoordinationNode.builder("n" + i).dataDirectory(directory.resolve("n" + i));
            for (int member = 1; member <= NODES; member++) {
                node.member("n" + member, "127.0.0.1:" + ports.get(member - 1));
            }
            nodes.add(node.start());
        }
        return nodes;
    }

    /** The threads that do not end within {@link #TIME_TO_END_MILLIS}. Threads of the JDK do not count. */
    private static List<String> left(Set<Thread> before) throws InterruptedException {
        List<String> left = new ArrayList<>();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            ThreadGroup group = thread.getThreadGroup();
            boolean isOfJdk = group == null
                    || group.getName().equals("system")
                    || thread.getName().startsWith("ForkJoinPool.commonPool");
            if (!isOfJdk && !before.contains(thread)) {
                thread.join(TIME_TO_END_MILLIS);
                if (thread.isAlive()) {
                    left.add(thread.getName());
                }
            }
        }
        return left;
    }
}
