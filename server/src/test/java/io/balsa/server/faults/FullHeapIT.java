package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.KeyValueCache;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap of an application is full for a while, and then free again. Its client must go on. */
@Tag("full")
class FullHeapIT {
    @TempDir
    private Path directory;

    @Test
    void theClientRenewsWatchesAndWritesAfterwards() {
        try (JarCluster cluster = JarCluster.start(directory, 1);
                JarProcess application = JarProcess.startClass(
                        directory, List.of("-Xmx48m"), Application.class, List.of(cluster.addresses()))) {
            application.awaitLine("ready"::equals);
            for (int i = 0; !application.out().contains("free") && application.isAlive(); i++) {
                cluster.put("setting/changing", String.valueOf(i));
            }
            cluster.put("setting/last", "seen");

            Cli.Result ended = application.awaitEnd();
            assertThat(ended.succeeded())
                    .as(ended.err())
                    .contains("the cache follows", "the lock is renewed", "the lease agrees");
        }
    }

    /** A class whose static initializer meets a full heap is unusable from then on. So may be a new switch. */
    @Test
    void backgroundWorkRunsNoStaticInitializer() {
        try (JarCluster cluster = JarCluster.start(directory, 1);
                JarProcess application = JarProcess.startClass(
                        directory, List.of("-Xlog:class+init:stdout:none"), Idle.class, List.of(cluster.addresses()))) {
            application.awaitLine("ready"::equals);
            cluster.put("setting/last", "seen");

            assertThat(application
                            .awaitEnd()
                            .succeeded()
                            .lines()
                            .dropWhile(line -> !line.equals("ready"))
                            .takeWhile(line -> !line.equals("done"))
                            .filter(line -> line.contains("Initializing '")))
                    .isNotEmpty()
                    .filteredOn(line -> line.contains("'io/balsa/") && !line.contains("$$Lambda"))
                    .filteredOn(line -> !line.contains("(no method)") || line.contains("$$TypeSwitch"))
                    .isEmpty();
        }
    }

    @Test
    void aTimerSurvivesAFailureThatItCanNotLog() {
        try (JarProcess application =
                JarProcess.startClass(directory, List.of("-Xmx16m"), FailingTask.class, List.of())) {
            assertThat(application.awaitEnd().succeeded()).contains("the timer goes on");
        }
    }

    /** Has a timer whose task fills the heap to the last byte, and then throws. */
    public static final class FailingTask {
        @SuppressWarnings("UnusedVariable")
        private static volatile Object hoard;

        private static volatile Thread failing;

        private FailingTask() {}

        public static void main(String[] arguments) throws Exception {
            ThreadTimer timer = new ThreadTimer("timer");
            RuntimeException failure = new IllegalStateException("on purpose");
            CompletableFuture<Void> ready = new CompletableFuture<>();
            timer.schedule(0, () -> {
                ready.join();
                Thread current = Thread.currentThread();
                for (int size = 1 << 16; size > 0; ) {
                    try {
                        Object[] link = new Object[size];
                        link[0] = hoard;
                        hoard = link;
                    } catch (OutOfMemoryError full) {
                        size /= 2;
                    }
                }
                failing = current;
                throw failure;
            });
            // Links what the loop needs while the heap has capacity.
            boolean isRunning = isRunning(Thread.currentThread());
            ready.complete(null);
            while (isRunning) {
                isRunning = failing == null || isRunning(failing);
            }
            hoard = null;

            CompletableFuture<String> next = new CompletableFuture<>();
            timer.schedule(0, () -> next.complete("the timer goes on"));
            System.out.println(next.get(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }

        private static boolean isRunning(Thread thread) {
            return thread.getState() == Thread.State.RUNNABLE;
        }
    }

    /** Holds a lock and a cache until the lock has been renewed twice, and the cache has seen a change. */
    public static final class Idle {
        private Idle() {}

        public static void main(String[] arguments) {
            try (Session session = Session.connect(arguments[0], Application.options());
                    DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
                    KeyValueCache cache = KeyValueCache.open(session.keyValues(), "setting/", JarProcess.PATIENCE);
                    LockLease lease = locks.acquire("job", Application.TTL, Duration.ZERO)) {
                long before = locks.metrics().renewals();
                System.out.println("ready");
                await().atMost(JarProcess.PATIENCE)
                        .until(() -> cache.get("last").isPresent()
                                && (locks.metrics().renewals() > before + 1 || !lease.isValid()));
                System.out.println("done");
            }
        }
    }

    /** Holds a lock and a cache, and writes, while another thread takes all memory that becomes free. */
    public static final class Application {
        private static final Duration TTL = Duration.ofSeconds(9);
        private static final long FULL_NANOS = TimeUnit.SECONDS.toNanos(4);

        @SuppressWarnings("UnusedVariable")
        private static volatile Object hoard;

        private Application() {}

        static SessionOptions options() {
            return SessionOptions.builder()
                    .ttl(TTL)
                    .openTimeout(JarProcess.PATIENCE)
                    .requestTimeout(JarProcess.PATIENCE)
                    .build();
        }

        public static void main(String[] arguments) throws InterruptedException {
            try (Session session = Session.connect(arguments[0], options());
                    DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
                    KeyValueCache cache = KeyValueCache.open(session.keyValues(), "setting/", JarProcess.PATIENCE)) {
                LockLease lease = locks.acquire("job", TTL, Duration.ZERO);
                CountDownLatch lost = new CountDownLatch(1);
                lease.onLost(lost::countDown);
                System.out.println("ready");
                fillHeap();
                System.out.println("free");

                await().atMost(JarProcess.PATIENCE)
                        .until(() -> cache.get("last").isPresent());
                System.out.println("the cache follows");
                try (LockLease later = await().atMost(JarProcess.PATIENCE)
                        .ignoreExceptionsInstanceOf(RequestException.class)
                        .until(
                                () -> locks.acquire("later", Duration.ofSeconds(3), JarProcess.PATIENCE),
                                LockLease::isValid)) {
                    long before = locks.metrics().renewals();
                    await().atMost(JarProcess.PATIENCE)
                            .until(() -> locks.metrics().renewals() > before + 1 || !later.isValid());
                    System.out.println(locks.metrics().renewals() > before ? "the lock is renewed" : "no renewals");
                }
                if (lease.isValid() || lost.await(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                    System.out.println("the lease agrees");
                }
            }
        }

        private static void fillHeap() {
            int size = 1 << 16;
            for (long began = System.nanoTime(); System.nanoTime() - began < FULL_NANOS; ) {
                try {
                    Object[] link = new Object[size];
                    link[0] = hoard;
                    hoard = link;
                } catch (OutOfMemoryError full) {
                    size = size > 1 ? size / 2 : 1;
                }
            }
            hoard = null;
        }
    }
}
