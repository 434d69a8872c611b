package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.testrules.TestTimeouts;
import io.netty.channel.EventLoop;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TestTimeouts.TEST_SECONDS)
class CallbackLoopTest {
    /** Runs what the loop passes on, also when a busy machine makes a short callback last. */
    @AutoClose("shutdownNow")
    private final ExecutorService others = Executors.newCachedThreadPool(DaemonThreads.named("others"));

    private final NetworkThreads threads = NetworkThreads.ofNode("callback-loop-test", true);
    private final EventLoop loop = threads.nextLoop();
    private final Executor callbacks = threads.callbacks(others);

    @AfterEach
    void close() {
        threads.close();
    }

    /** Runs something on the thread of the loop. */
    private <T> T onLoop(Callable<T> task) throws Exception {
        return loop.submit(task).get();
    }

    private void callBack(Runnable callback) throws Exception {
        onLoop(() -> {
            callbacks.execute(callback);
            return null;
        });
    }

    /** Not each one does: a busy machine may delay a callback so much that another thread runs it. */
    @Test
    void aCallbackRunsOnTheThreadOfTheLoopButNotAsAPartOfIt() throws Exception {
        CompletableFuture<String> thread;
        do {
            CompletableFuture<String> next = new CompletableFuture<>();
            callBack(() -> {
                assertThat(loop.inEventLoop()).isFalse();
                next.complete(Thread.currentThread().getName());
            });
            thread = next;
        } while (!thread.get().equals("balsa-network-callback-loop-test-1-callbacks"));
        assertThat((boolean) onLoop(loop::inEventLoop)).isTrue();
    }

    @Test
    void callbacksOfOtherThreadsRunElsewhere() throws Exception {
        CompletableFuture<String> thread = new CompletableFuture<>();
        callbacks.execute(() -> thread.complete(Thread.currentThread().getName()));
        assertThat(thread.get()).isEqualTo("others");
    }

    @Test
    void aCallbackMayWaitForTheLoopAndForOtherCallbacks() throws Exception {
        CompletableFuture<Void> next = new CompletableFuture<>();
        CompletableFuture<Boolean> isReplaced = new CompletableFuture<>();
        onLoop(() -> {
            callbacks.execute(() -> {
                Thread present =
                        loop.submit(Thread::currentThread).syncUninterruptibly().getNow();
                next.join();
                isReplaced.complete(present != Thread.currentThread());
            });
            callbacks.execute(() -> next.complete(null));
            return null;
        });
        assertThat(isReplaced.get()).isTrue();
    }

    /** An executor of the application may run its tasks at once. */
    @Test
    void aCallbackThatIsPassedOnMayWaitForTheLoopToo() throws Exception {
        Executor here = threads.callbacks(Runnable::run);
        CountDownLatch left = new CountDownLatch(2);
        Runnable waits = () -> {
            loop.submit(() -> {}).syncUninterruptibly();
            left.countDown();
            awaitUninterruptibly(left);
        };
        onLoop(() -> {
            here.execute(waits);
            here.execute(waits);
            return null;
        });
        left.await();
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aCallbackMayCloseTheThreads() throws Exception {
        CompletableFuture<Boolean> hasEnded = new CompletableFuture<>();
        callBack(() -> {
            threads.close();
            hasEnded.complete(loop.isTerminated());
        });
        assertThat(hasEnded.get()).isTrue();
    }

    @Test
    void theLastCallbacksRunAfterTheEndOfTheLoop() throws Exception {
        CountDownLatch last = new CountDownLatch(1);
        loop.execute(() -> {
            var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            callbacks.execute(last::countDown);
        });
        last.await();
    }

    @Test
    void aCallbackThatFailsHarmsNothing() throws Exception {
        callBack(() -> {
            throw new IllegalStateException("planted");
        });
        CountDownLatch next = new CountDownLatch(1);
        callBack(next::countDown);
        next.await();
    }

    /** An interrupted thread can't write to the log: that would close its file. */
    @Test
    void anInterruptReachesCallbacksOnly() throws Exception {
        CompletableFuture<Boolean> inCallback = new CompletableFuture<>();
        callBack(() -> {
            Thread.currentThread().interrupt();
            inCallback.complete(Thread.currentThread().isInterrupted());
        });
        assertThat(inCallback.get()).isTrue();
        CompletableFuture<Boolean> inNext = new CompletableFuture<>();
        callBack(() -> inNext.complete(Thread.currentThread().isInterrupted()));
        assertThat(inNext.get()).isFalse();
        assertThat(onLoop(() -> Thread.currentThread().isInterrupted())).isFalse();
        assertThat(onLoop(() -> {
                    Thread.currentThread().interrupt();
                    return Thread.currentThread().isInterrupted();
                }))
                .isFalse();
    }

    @Test
    void eachCallbackRunsOnceAlthoughSomeBlock() throws Exception {
        int count = 10_000;
        AtomicIntegerArray runs = new AtomicIntegerArray(count);
        CountDownLatch left = new CountDownLatch(count);
        IntFunction<Runnable> callback = number -> () -> {
            if (number == count / 4 || number == count / 2) {
                loop.submit(() -> {}).syncUninterruptibly();
            }
            runs.incrementAndGet(number);
            left.countDown();
        };
        int together = 100;
        for (int i = 0; i < count; i += together) {
            int begin = i;
            loop.execute(() ->
                    IntStream.range(begin, begin + together).mapToObj(callback).forEach(callbacks::execute));
        }
        left.await();
        assertThat(IntStream.range(0, count).map(runs::get)).containsOnly(1);
    }
}
