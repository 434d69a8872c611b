package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.lock.NativeLock;
import io.balsa.lock.NativeReadWriteLock;
import io.balsa.lock.NativeSemaphore;
import io.balsa.lock.ThreadBoundLock;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A thread that waits for its own lock is told so, whichever kinds of lock meet. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SelfWaitTest extends OneNodeTest {
    private static final Duration TTL = Duration.ofHours(1);
    private static final Duration WAIT = Duration.ofMillis(20);

    static class Orders {
        @BalsaLock(value = "orders", waitAtMost = "20ms")
        void locked(Runnable body) {
            body.run();
        }

        @BalsaLock("orders")
        CompletableFuture<Void> future(Runnable body) {
            body.run();
            return CompletableFuture.completedFuture(null);
        }

        @BalsaLock("orders")
        Mono<Void> mono(Runnable body) {
            body.run();
            return Mono.empty();
        }
    }

    private static void assertSelfWait(Class<? extends Exception> type, ThrowingCallable acquisition) {
        assertThatThrownBy(acquisition).isInstanceOf(type).hasMessageContaining("this thread waits for itself");
    }

    @Test
    void aLeaseAgainstEveryOtherKind() {
        try (DistributedLock locks = NativeLock.on(observer);
                NativeReadWriteLock shared = NativeReadWriteLock.on(observer)) {
            locks.acquire("a", TTL);
            assertSelfWait(LockNotAcquiredException.class, () -> locks.acquire("a", TTL, WAIT));
            assertSelfWait(
                    LockNotAcquiredException.class, () -> shared.readLock().acquire("a", TTL, WAIT));
            assertSelfWait(IllegalStateException.class, new ThreadBoundLock(locks, "a", TTL)::lock);
            assertSelfWait(IllegalStateException.class, new ThreadBoundLock(shared.readLock(), "a", TTL)::lock);
        }
    }

    @Test
    void aReaderThatWantsToWrite() {
        try (NativeReadWriteLock locks = NativeReadWriteLock.on(observer)) {
            locks.readLock().acquire("b", TTL);
            assertSelfWait(IllegalStateException.class, new ThreadBoundLock(locks.writeLock(), "b", TTL)::lock);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aThreadThatChangesBetweenReadingAndWritingIsToldToRelease(boolean holdsWrite) {
        try (NativeReadWriteLock locks = NativeReadWriteLock.on(observer)) {
            String key = "changes-" + holdsWrite;
            new ThreadBoundLock(holdsWrite ? locks.writeLock() : locks.readLock(), key, TTL).lock();
            DistributedLock wanted = holdsWrite ? locks.readLock() : locks.writeLock();
            List<ThrowingCallable> acquisitions =
                    List.of(new ThreadBoundLock(wanted, key, TTL)::lock, () -> wanted.acquire(key, TTL, WAIT));
            assertThat(acquisitions).allSatisfy(acquisition -> assertThatThrownBy(acquisition)
                    .hasMessageContaining("release it first, since a writer can't take the read lock")
                    .hasMessageNotContaining("ThreadBoundLock"));
        }
    }

    @Test
    void aThreadThatReentersIsToldWhichLockAllowsIt() {
        try (DistributedLock locks = NativeLock.on(observer);
                DistributedLock others = NativeLock.on(observer)) {
            new ThreadBoundLock(locks, "reenters", TTL).lock();
            List<ThrowingCallable> acquisitions = List.of(
                    new ThreadBoundLock(others, "reenters", TTL)::lock, () -> locks.acquire("reenters", TTL, WAIT));
            assertThat(acquisitions).allSatisfy(acquisition -> assertThatThrownBy(acquisition)
                    .hasMessageContaining("both times through a ThreadBoundLock of the same DistributedLock"));
        }
    }

    @Test
    void theHolderOfTheLastPermit() {
        try (NativeSemaphore semaphore = NativeSemaphore.on(observer, 1)) {
            DistributedLock permit = semaphore.permits(1);
            permit.acquire("c", TTL);
            assertSelfWait(LockNotAcquiredException.class, () -> permit.acquire("c", TTL, WAIT));
        }
    }

    @Test
    void anotherSessionIsAnotherHolder() throws InterruptedException {
        try (Session other = node.openSession();
                DistributedLock theirs = NativeLock.on(other);
                DistributedLock own = NativeLock.on(observer)) {
            theirs.acquire("d", TTL);
            assertThat(new ThreadBoundLock(own, "d", TTL).tryLock(20, TimeUnit.MILLISECONDS))
                    .isFalse();
            assertThatThrownBy(() -> own.acquire("d", TTL, WAIT)).hasMessageNotContaining("itself");
        }
    }

    @Test
    void theBodyOfAnAsynchronousMethodAgainstAThreadBoundLock() {
        TestApplications.single().withBean(Orders.class).run(context -> {
            Orders orders = context.getBean(Orders.class);
            DistributedLock locks = context.getBean(DistributedLock.class);
            ThreadBoundLock same = new ThreadBoundLock(locks, "orders", TTL);
            ThreadBoundLock other = new ThreadBoundLock(locks, "other", TTL);
            Runnable body = () -> {
                assertSelfWait(IllegalStateException.class, () -> same.tryLock(20, TimeUnit.MILLISECONDS));
                other.lock();
                try {
                    assertThat(other.isHeldByCurrentThread()).isTrue();
                } finally {
                    other.unlock();
                }
            };
            orders.future(body).join();
            orders.mono(body).block();
        });
    }

    @Test
    void aBorrowedLeaseCountsUntilItsScopeEnds() throws InterruptedException {
        try (DistributedLock locks = NativeLock.on(observer)) {
            ThreadBoundLock lock = new ThreadBoundLock(locks, "e", TTL);
            Registration scope = ThreadBoundLock.workUnder(
                    locks.tryAcquireAsync("e", TTL, WAIT).join().orElseThrow());
            assertSelfWait(IllegalStateException.class, lock::lock);
            scope.close();
            assertThat(lock.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    @Test
    void theAnnotationAgainstAThreadBoundLock() {
        TestApplications.single().withBean(Orders.class).run(context -> {
            Orders orders = context.getBean(Orders.class);
            ThreadBoundLock lock = new ThreadBoundLock(context.getBean(DistributedLock.class), "orders", TTL);
            assertSelfWait(IllegalStateException.class, () -> orders.locked(lock::lock));
            lock.lock();
            try {
                assertSelfWait(LockNotAcquiredException.class, () -> orders.locked(() -> {}));
            } finally {
                lock.unlock();
            }
        });
    }
}
