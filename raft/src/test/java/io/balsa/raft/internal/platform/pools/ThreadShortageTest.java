package io.balsa.raft.internal.platform.pools;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.group.workers.WorkerPool;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.testrules.AtThreadLimit;
import io.balsa.testrules.TestTimeouts;
import io.balsa.testrules.ThreadLimit;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Each way in which Balsa hands a task to a thread, while the kernel lets none start. */
class ThreadShortageTest {
    private static final String STANDBY = "balsa-standby";

    @AtThreadLimit
    void tasksThatMayBlockWaitForTheirOwnThread(ThreadLimit limit) throws Exception {
        Runnable release = ThreadShortage.prepare();
        Map<String, Executor> ways = waysThatWait();
        limit.reach();
        Map<String, CompletableFuture<String>> threads = new LinkedHashMap<>();
        ways.forEach((way, executor) -> threads.put(way, threadOf(executor)));
        get(threadOf(task -> new ThreadTimer("later").schedule(MILLISECONDS.toNanos(300), task)));
        threads.forEach((way, thread) -> assertThat(thread).as(way).isNotDone());

        limit.lift();
        for (String way : ways.keySet()) {
            assertThat(get(threads.get(way))).as(way).isNotIn(STANDBY, "main");
            assertThat(get(threadOf(ways.get(way)))).as(way).isNotIn(STANDBY, "main");
        }
        release.run();
        limit.awaitExit(STANDBY);
    }

    private static Map<String, Executor> waysThatWait() {
        ThreadTimer blocking = ThreadTimer.forBlockingTasks("blocking");
        Map<String, Executor> ways = new LinkedHashMap<>();
        ways.put("application threads", new ApplicationThreads("few"));
        ways.put("application threads in order", new ApplicationThreads("one", 1));
        ways.put("a delayed task", task -> ApplicationThreads.schedule(Duration.ZERO, task));
        ways.put("callbacks", new WorkerPool("n1"));
        ways.put("a pool", new QueuingPool(2, Duration.ofMillis(1), new LinkedBlockingQueue<>(), Thread::new));
        ways.put("a scheduler", new SchedulingPool("scheduler"));
        ways.put("a timer for blocking tasks", task -> blocking.schedule(0, task));
        ways.put("a thread of its own", task -> ThreadShortage.startThread("own", task));
        ways.put("a log line", task -> Log.queue().offer(task::run, 0));
        ways.put("the application's cached pool", new RetryingExecutor(Executors.newCachedThreadPool()));
        ways.put("the application's fixed pool", new RetryingExecutor(Executors.newFixedThreadPool(2)));
        return ways;
    }

    @AtThreadLimit
    void timersAndUrgentTasksRunDuringTheShortage(ThreadLimit limit) throws Exception {
        Runnable unused = ThreadShortage.prepare();
        ThreadTimer timer = new ThreadTimer("timer");
        ApplicationThreads listeners = new ApplicationThreads("listeners", 1);
        List<Executor> ways = List.of(
                task -> timer.schedule(MILLISECONDS.toNanos(20), task),
                task -> listeners.execute(Urgent.task(task)),
                task -> ApplicationThreads.schedule(Duration.ZERO, Urgent.task(task)),
                task -> ThreadShortage.startThread("own", Urgent.task(task)),
                new SchedulingPool("loop", true));
        limit.reach();
        listeners.execute(() -> {});
        for (Executor way : ways) {
            assertThat(get(threadOf(way))).isEqualTo(STANDBY);
        }

        limit.lift();
        Awaitility.await().until(() -> get(threadOf(ways.get(0))).equals("timer"));
    }

    @AtThreadLimit
    void tasksKeepTheirOrderAndRunOnce(ThreadLimit limit) throws Exception {
        Runnable unused = ThreadShortage.prepare();
        List<Executor> ways = List.of(
                new QueuingPool(1, Duration.ofSeconds(1), new LinkedBlockingQueue<>(), Thread::new),
                new RetryingExecutor(Executors.newSingleThreadExecutor()),
                // It queues a task before it fails to start a thread.
                new RetryingExecutor(new ThreadPoolExecutor(0, 1, 1, SECONDS, new LinkedBlockingQueue<>())));
        for (Executor way : ways) {
            BlockingQueue<Integer> ran = new LinkedBlockingQueue<>();
            limit.reach();
            List.of(1, 2, 3).forEach(number -> way.execute(() -> ran.add(number)));
            limit.lift();
            way.execute(() -> ran.add(4));
            get(threadOf(way));
            assertThat(ran).containsExactly(1, 2, 3, 4);
        }
    }

    @AtThreadLimit
    void aCallbackMayWaitForAFuture(ThreadLimit limit) throws Exception {
        Runnable unused = ThreadShortage.prepare();
        WorkerPool callbacks = new WorkerPool("n1");
        CompletableFuture<Thread> running = new CompletableFuture<>();
        CountDownLatch isShort = new CountDownLatch(1);
        CompletableFuture<String> response = new CompletableFuture<>();
        CompletableFuture<String> result = CompletableFuture.supplyAsync(
                () -> {
                    running.complete(Thread.currentThread());
                    await(isShort);
                    for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors() + 4; i++) {
                        CompletableFuture<Void> soon = new CompletableFuture<>();
                        ApplicationThreads.schedule(Duration.ofMillis(5), Urgent.task(() -> soon.complete(null)));
                        soon.join();
                    }
                    return response.join();
                },
                callbacks);
        get(running);
        limit.reach();
        isShort.countDown();
        Awaitility.await().pollInSameThread().until(() -> response.getNumberOfDependents() > 0 || result.isDone());
        CompletableFuture<String> next = threadOf(callbacks);
        Awaitility.await()
                .pollInSameThread()
                .until(() -> running.join().getState() == Thread.State.WAITING || result.isDone());
        response.complete("done");
        assertThat(get(result)).isEqualTo("done");

        limit.lift();
        get(next);
        CountDownLatch second = new CountDownLatch(1);
        Future<?> first = CompletableFuture.runAsync(() -> await(second), callbacks);
        callbacks.execute(second::countDown);
        get(first);
    }

    @AtThreadLimit
    void anExecutorThatBlocksOrThrowsInARetryLosesNoTask(ThreadLimit limit) throws Exception {
        Runnable unused = ThreadShortage.prepare();
        CountDownLatch offered = new CountDownLatch(1);
        CountDownLatch unblock = new CountDownLatch(1);
        Executor faulty = new RetryingExecutor(task -> {
            new Thread(offered::countDown).start();
            await(unblock);
            throw new IllegalStateException("on purpose");
        });
        limit.reach();
        List<Future<String>> threads = List.of(threadOf(faulty), threadOf(faulty));
        limit.lift();
        await(offered);
        limit.reach();
        get(threadOf(task -> new ThreadTimer("timer").schedule(0, task)));
        unblock.countDown();
        assertThat(get(threads.get(0))).isEqualTo("balsa-backlog");
        limit.lift();
        assertThat(get(threads.get(1))).isEqualTo("balsa-backlog");
    }

    @AtThreadLimit
    void aQuickContinuationThatBlocksDoesNotHoldTheNetworkThread(ThreadLimit limit) throws Exception {
        try (NetworkThreads threads = NetworkThreads.ofNode("n1", true)) {
            Executor callbacks = threads.callbacks(new ApplicationThreads("others"));
            Executor fromLoop = task -> threads.nextLoop().execute(() -> callbacks.execute(task));
            get(threadOf(fromLoop));
            limit.reach();
            CountDownLatch blocked = new CountDownLatch(1);
            CountDownLatch unblock = new CountDownLatch(1);
            fromLoop.execute(() -> {
                blocked.countDown();
                await(unblock);
            });
            await(blocked);
            get(threadOf(threads.nextLoop()));

            CompletableFuture<String> next = threadOf(fromLoop);
            limit.lift();
            get(next);
            unblock.countDown();
            get(threadOf(fromLoop));
        }
        limit.awaitExit("balsa-network", STANDBY);
    }

    @AtThreadLimit
    void aNameIsResolvedAfterTheShortage(ThreadLimit limit) throws Exception {
        try (NetworkThreads threads = NetworkThreads.create("client", 2)) {
            limit.reach();
            Future<?> addresses = threads.resolve("localhost");
            get(threadOf(threads.nextLoop()));
            get(threadOf(threads.nextLoop()));
            limit.lift();
            get(addresses);
        }
        limit.awaitExit("balsa-");
    }

    @AtThreadLimit
    void aPoolThatAFailoverNeedsKeepsOneThread(ThreadLimit limit) throws Exception {
        QueuingPool pool =
                new QueuingPool(4, Duration.ofNanos(1), new KeptThreadQueue(8), task -> new Thread(task, "kept"));
        CountDownLatch together = new CountDownLatch(4);
        for (int i = 0; i < 4; i++) {
            pool.execute(() -> {
                together.countDown();
                await(together);
            });
        }
        await(together);
        Awaitility.await().until(() -> pool.getPoolSize() == 1);
        Runnable unused = ThreadShortage.prepare();
        limit.reach();
        get(threadOf(pool));
        pool.shutdown();
        limit.awaitExit("kept");
    }

    @AtThreadLimit
    void aCloseLeavesNettysGlobalExecutorIntact(ThreadLimit limit) throws Exception {
        NetworkThreads threads = NetworkThreads.create("client", 1);
        limit.reach();
        threads.close();
        limit.lift();
        limit.awaitExit("balsa-");
        get(threadOf(GlobalEventExecutor.INSTANCE));
    }

    @AtThreadLimit
    void theCallerGetsTheErrorIfNothingWouldRetry(ThreadLimit limit) throws Exception {
        QueuingPool pool = new QueuingPool(1, Duration.ofSeconds(1), new LinkedBlockingQueue<>(), Thread::new);
        limit.reach();
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(OutOfMemoryError.class);
        assertThatThrownBy(() -> NetworkThreads.create("client", 1)).isInstanceOf(OutOfMemoryError.class);
        assertThat(pool.getQueue()).isEmpty();
        limit.lift();
        get(threadOf(pool));
        assertThat(limit.threads(STANDBY)).isEmpty();
    }

    @AtThreadLimit
    void theStandbyThreadKeepsNoApplicationInMemory(ThreadLimit limit) throws Exception {
        WeakReference<ClassLoader> undeployed = deployApplication();
        Awaitility.await().until(() -> {
            System.gc();
            return undeployed.get() == null;
        });
        assertThat(limit.threads(STANDBY)).hasSize(1);
    }

    /** Starts the standby thread, and leaves it to other applications. */
    public static final class Application {
        public static void deploy() {
            Runnable unused = ThreadShortage.prepare();
        }

        private Application() {}
    }

    private static WeakReference<ClassLoader> deployApplication() throws Exception {
        String name = Application.class.getName();
        byte[] code;
        try (InputStream file = Application.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            code = file.readAllBytes();
        }
        var loader = new ClassLoader(ThreadShortage.class.getClassLoader()) {
            final Class<?> application = defineClass(name, code, 0, code.length);
        };
        loader.application.getMethod("deploy").invoke(null);
        return new WeakReference<>(loader);
    }

    private static CompletableFuture<String> threadOf(Executor executor) {
        Supplier<String> name = () -> Thread.currentThread().getName();
        return CompletableFuture.supplyAsync(name, executor);
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(TestTimeouts.TEST_SECONDS, SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
