package io.balsa.raft.internal.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testrules.TestTimeouts;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of the tasks when a thread can't start, or fails between two turns. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ThreadFailureTest {
    private static final long PATIENCE_MILLIS = 10_000;
    private final OutOfMemoryError noThread = new OutOfMemoryError("unable to create native thread");

    private final WorkerThread home = new WorkerThread("home", System::nanoTime);
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

    private final Semaphore failedStarts = new Semaphore(0);
    private volatile boolean hasThreads;

    @AfterEach
    void endThread() throws InterruptedException {
        hasThreads = true;
        home.stop();
        assertThat(home.join(PATIENCE_MILLIS)).isTrue();
    }

    /** Its start fails until {@link #hasThreads} is set. */
    private WorkerThread thatCannotStart() {
        return new WorkerThread("away", System::nanoTime) {
            @Override
            Thread newThread(Runnable turns, String threadName) {
                if (!hasThreads) {
                    failedStarts.release();
                    throw noThread;
                }
                return super.newThread(turns, threadName);
            }
        };
    }

    /** Tells of its first turn and of its end. */
    private static class Quiet implements Task {
        private final CountDownLatch turn = new CountDownLatch(1);
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public int doWork() {
            turn.countDown();
            return 0;
        }

        @Override
        public long idleNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public void onClose() {
            closed.countDown();
        }
    }

    /** Starts a task on the home thread and waits for its first turn. */
    private TaskSlot startAtHome() throws InterruptedException {
        Quiet task = new Quiet();
        TaskSlot slot = new ThreadSlot(TaskKind.DRIVER, home, Optional.empty());
        slot.start(task, failures::add);
        assertThat(task.turn.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        return slot;
    }

    private void assertWaitsForItsThread(TaskSlot slot, Quiet task) throws InterruptedException {
        slot.start(task, failures::add);
        failedStarts.acquire(2);
        startAtHome();
        assertThat(task.turn.getCount()).isOne();
        hasThreads = true;
        task.turn.await();
        assertStops(slot, task);
    }

    private void assertStops(TaskSlot slot, Quiet task) throws InterruptedException {
        slot.stop();
        assertThat(slot.join(PATIENCE_MILLIS)).isTrue();
        assertThat(task.closed.getCount()).isZero();
        assertThat(failures).isEmpty();
    }

    @Test
    void aLongTurnWaitsForItsThread() throws InterruptedException {
        assertWaitsForItsThread(MovableSlot.withOwnThread(TaskKind.APPLY, home, thatCannotStart(), 1), new Quiet() {
            @Override
            public boolean mayTakeLong() {
                return true;
            }
        });
    }

    @Test
    void aSlowTaskStaysAtHomeUntilItsThreadHasStarted() throws InterruptedException {
        Semaphore turnsAtHome = new Semaphore(0);
        CountDownLatch moved = new CountDownLatch(1);
        Quiet busy = new Quiet() {
            @Override
            public int doWork() {
                if (home.isCurrent()) {
                    turnsAtHome.release();
                } else {
                    moved.countDown();
                }
                return 1;
            }
        };
        TaskSlot slot = MovableSlot.withOwnThread(TaskKind.LOG, home, thatCannotStart(), 1);
        slot.start(busy, failures::add);
        failedStarts.acquire();
        turnsAtHome.drainPermits();
        turnsAtHome.acquire(2);
        hasThreads = true;
        moved.await();
        assertStops(slot, busy);
    }

    @Test
    void aFailureBetweenTwoTurnsIsReportedToAllTasksOfTheThread() throws InterruptedException {
        TaskSlot first = startAtHome();
        TaskSlot second = new ThreadSlot(TaskKind.DRIVER, home, Optional.empty());
        IllegalStateException failure = new IllegalStateException("between two turns");
        second.start(
                new Quiet() {
                    @Override
                    public boolean mayWait() {
                        throw failure;
                    }
                },
                failures::add);
        assertThat(first.join(PATIENCE_MILLIS)).isTrue();
        assertThat(second.join(PATIENCE_MILLIS)).isTrue();
        assertThat(failures).containsExactly(failure, failure);
        startAtHome();
    }

    @Test
    void aNewTaskWaitsForItsThread() throws InterruptedException {
        WorkerThread own = thatCannotStart();
        assertWaitsForItsThread(new ThreadSlot(TaskKind.BULK, own, Optional.of(own)), new Quiet());
    }

    @Test
    void aTaskThatWasStoppedMeanwhileIsClosed() throws InterruptedException {
        Quiet task = new Quiet();
        WorkerThread own = thatCannotStart();
        TaskSlot slot = new ThreadSlot(TaskKind.BULK, own, Optional.empty());
        slot.start(task, failures::add);
        own.stop();
        hasThreads = true;
        assertStops(slot, task);
    }
}
