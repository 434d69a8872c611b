package io.balsa.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Checks the locks of a registry as Spring Integration uses them, between two sessions that stand for two processes. */
@Timeout(60)
// The tests lose locks, and leave them held by other threads.
@SuppressWarnings("LockNotBeforeTry")
@Tag("slow")
@OnBothKindsOfThread
class BalsaLockRegistryTest extends OneNodeTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private String key;
    private Instance one;
    private Instance two;

    private record Instance(Session session, DistributedLock locks, BalsaLockRegistry registry)
            implements AutoCloseable {
        static Instance start() {
            Session session = node.openSession();
            DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
            return new Instance(session, locks, new BalsaLockRegistry(locks, TTL, "integration/"));
        }

        @Override
        public void close() {
            locks.close();
            session.close();
        }
    }

    @BeforeEach
    void startProcesses(TestInfo test) {
        key = test.getTestMethod().orElseThrow().getName();
        one = Instance.start();
        two = Instance.start();
    }

    @AfterEach
    void stopProcesses() {
        threads.shutdownNow();
        one.close();
        two.close();
    }

    private LockInfo atTheCluster() {
        return observer.locks().show("integration/" + key);
    }

    /** Takes the lock away from its holder, as the end of its time to live does. */
    private void loseLock() {
        observer.locks().release(atTheCluster().holder().orElseThrow().id());
        Lock next = two.registry().obtain(key);
        next.lock();
        next.unlock();
    }

    @Test
    void aLockIsHeldAtTheClusterUntilItIsUnlocked() throws InterruptedException {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        assertThat(atTheCluster().isHeld()).isTrue();
        lock.unlock();
        assertThat(atTheCluster().isHeld()).isFalse();

        lock.lockInterruptibly();
        assertThat(atTheCluster().isHeld()).isTrue();
        lock.unlock();
        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
        assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();
        lock.unlock();
        assertThat(atTheCluster().isHeld()).isFalse();
    }

    @Test
    void aThreadLocksAgainWhatItHas() throws InterruptedException {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        Lock again = one.registry().obtain(key);
        assertThat(again).isSameAs(lock);
        again.lock();
        again.lockInterruptibly();
        assertThat(again.tryLock()).isTrue();
        assertThat(again.tryLock(1, TimeUnit.SECONDS)).isTrue();
        for (int i = 0; i < 4; i++) {
            again.unlock();
            assertThat(atTheCluster().isHeld()).isTrue();
        }
        lock.unlock();
        assertThat(atTheCluster().isHeld()).isFalse();
    }

    @Test
    void locksOfDifferentKeysAreIndependent() {
        Lock lock = one.registry().obtain(key);
        Lock other = one.registry().obtain(key + "-2");
        assertThat(other).isNotSameAs(lock);
        lock.lock();
        assertThat(other.tryLock()).isTrue();
        other.unlock();
        lock.unlock();
    }

    @Test
    void anotherThreadOfTheSameProcessWaits() throws Exception {
        excludesAnotherThread(one.registry());
    }

    @Test
    void aThreadOfAnotherProcessWaits() throws Exception {
        excludesAnotherThread(two.registry());
    }

    private void excludesAnotherThread(BalsaLockRegistry itsRegistry) throws Exception {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        Lock its = itsRegistry.obtain(key);
        assertThat(onAnotherThread(its::tryLock).get()).isFalse();
        assertThat(onAnotherThread(() -> its.tryLock(20, TimeUnit.MILLISECONDS)).get())
                .isFalse();

        AtomicReference<String> order = new AtomicReference<>("");
        CountDownLatch asks = new CountDownLatch(1);
        Future<?> waiting = onAnotherThread(() -> {
            asks.countDown();
            its.lockInterruptibly();
            order.updateAndGet(before -> before + "second");
            its.unlock();
            return null;
        });
        asks.await();
        order.updateAndGet(before -> before + "first ");
        lock.unlock();
        waiting.get();
        assertThat(order).hasValue("first second");
    }

    @Test
    void onlyTheThreadThatLockedItUnlocksIt() throws Exception {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        assertThat(onAnotherThread(() -> failureOf(lock::unlock)).get())
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("does not own lock '" + key + "'");
        assertThat(atTheCluster().isHeld()).isTrue();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void anInterruptEndsAWaitThatAllowsIt() throws Exception {
        for (Instance process : List.of(one, two)) {
            Lock lock = one.registry().obtain(key);
            lock.lock();
            Lock its = process.registry().obtain(key);
            for (Waiting wait : List.<Waiting>of(its::lockInterruptibly, () -> its.tryLock(1, TimeUnit.HOURS))) {
                CompletableFuture<Thread> waiter = new CompletableFuture<>();
                Future<Throwable> failure = onAnotherThread(() -> {
                    waiter.complete(Thread.currentThread());
                    return failureOf(wait);
                });
                waiter.get().interrupt();
                assertThat(failure.get()).isInstanceOf(InterruptedException.class);
            }
            lock.unlock();
            its.lock();
            its.unlock();
        }
    }

    @Test
    void anInterruptDoesNotEndLock() throws Exception {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        CompletableFuture<Thread> waiter = new CompletableFuture<>();
        Lock its = two.registry().obtain(key);
        Future<Boolean> interrupted = onAnotherThread(() -> {
            waiter.complete(Thread.currentThread());
            its.lock();
            its.unlock();
            return Thread.interrupted();
        });
        waiter.get().interrupt();
        lock.unlock();
        assertThat(interrupted.get()).isTrue();
    }

    @Test
    void unlockTellsThatTheLockWasLost() {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        loseLock();
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(ConcurrentModificationException.class)
                .hasMessageContaining("lock '" + key + "' was lost before it was unlocked");
        assertThat(lock.tryLock()).as("free again").isTrue();
        lock.unlock();
    }

    @Test
    void aLostLockIsNotLockedAgainBeforeItIsUnlocked() {
        Lock lock = one.registry().obtain(key);
        lock.lock();
        one.session().close();
        assertThatThrownBy(lock::tryLock)
                .isInstanceOf(CannotAcquireLockException.class)
                .hasMessageContaining("lost");
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void aHolderRenewsItsLock() throws Exception {
        Lock lock = one.registry().obtain(key);
        assertThatThrownBy(() -> one.registry().renewLock(key)).isInstanceOf(IllegalMonitorStateException.class);
        lock.lock();
        one.registry().renewLock(key);
        one.registry().renewLock(key, Duration.ofMinutes(5));
        assertThat(atTheCluster().holder().orElseThrow().remaining()).isGreaterThan(Duration.ofMinutes(2));
        assertThat(onAnotherThread(() -> failureOf(() -> one.registry().renewLock(key)))
                        .get())
                .isInstanceOf(IllegalMonitorStateException.class);
        loseLock();
        assertThatThrownBy(() -> one.registry().renewLock(key))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("lost");
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    }

    @Test
    void locksAreRenewedWhateverTheirOptionsSay() {
        DistributedLock locks = NativeLock.on(one.session());
        BalsaLockRegistry registry = new BalsaLockRegistry(locks, Duration.ofSeconds(6), "integration/");
        Lock lock = registry.obtain(key);
        lock.lock();
        Awaitility.await().until(() -> locks.metrics().renewals() > 1);
        lock.unlock();
        locks.close();
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry")
    void aLockTakesATimeToLive() throws Exception {
        var lock = one.registry().obtain(key);
        Duration ttl = Duration.ofMinutes(5);
        lock.lock(ttl);
        assertThat(atTheCluster().holder().orElseThrow().remaining()).isGreaterThan(Duration.ofMinutes(2));
        assertThat(lock.tryLock(Duration.ZERO, ttl)).isTrue();
        lock.unlock();
        lock.unlock();
        assertThat(atTheCluster().isHeld()).isFalse();
        assertThat(lock).isEqualTo(one.registry().obtain(key)).hasSameHashCodeAs(lock);
        assertThat(lock.toString()).contains(key);
    }

    @Test
    void unusedLocksAreForgottenAndLockedOnesAreNot() {
        one.registry().obtain(key).lock();
        List<Lock> referred = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Lock lock = one.registry().obtain(key + i);
            if (i < 3) {
                referred.add(lock);
            }
        }
        Awaitility.await().until(() -> {
            System.gc();
            return one.registry().size() == 4;
        });
        one.registry().expireUnusedOlderThan(0);
        assertThat(one.registry().obtain(key + 2)).isSameAs(referred.get(2));
        one.registry().obtain(key).unlock();
        assertThat(atTheCluster().isHeld()).isFalse();
    }

    @Test
    void threadsThatObtainTheLockAnewEachTimeExcludeEachOther() throws Exception {
        assertExclusive(List.of(one.registry(), two.registry()), 25, (registry, action) -> {
            registry.obtain(key).lockInterruptibly();
            action.run();
            registry.obtain(key).unlock();
            registry.expireUnusedOlderThan(0);
        });
    }

    @Test
    void aKeyThatIsNoStringIsRefused() {
        assertThatThrownBy(() -> one.registry().obtain(17))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must be a string, not a java.lang.Integer");
        assertThatThrownBy(() -> one.registry().obtain(null)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aClusterThatDoesNotAnswerIsTold() {
        one.locks().close();
        Lock lock = one.registry().obtain(key);
        assertThatThrownBy(lock::lock)
                .isInstanceOf(CannotAcquireLockException.class)
                .hasMessageStartingWith("lock '" + key + "' can't be acquired: ");
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void springIntegrationElectsALeaderByIt() throws Exception {
        Candidate first = new Candidate("first", key);
        Candidate second = new Candidate("second", key);
        LockRegistryLeaderInitiator firstInitiator = initiator(one.registry(), first);
        firstInitiator.start();
        first.granted.get();
        LockRegistryLeaderInitiator secondInitiator = initiator(two.registry(), second);
        secondInitiator.start();
        one.session().close();
        first.revoked.get();
        second.granted.get();
        firstInitiator.stop();
        secondInitiator.stop();
        second.revoked.get();
    }

    @SuppressWarnings({"rawtypes", "unchecked"})
    private static LockRegistryLeaderInitiator initiator(LockRegistry registry, Candidate candidate) {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry, candidate);
        initiator.setHeartBeatMillis(20);
        initiator.setBusyWaitMillis(20);
        return initiator;
    }

    private static final class Candidate extends DefaultCandidate {
        private final CompletableFuture<Void> granted = new CompletableFuture<>();
        private final CompletableFuture<Void> revoked = new CompletableFuture<>();

        Candidate(String id, String role) {
            super(id, role);
        }

        @Override
        public void onGranted(Context context) {
            granted.complete(null);
        }

        @Override
        public void onRevoked(Context context) {
            revoked.complete(null);
        }
    }

    @FunctionalInterface
    private interface Waiting {
        void run() throws Exception;
    }

    private static Throwable failureOf(Waiting action) {
        try {
            action.run();
            return null;
        } catch (Exception failure) {
            return failure;
        }
    }

    private <T> Future<T> onAnotherThread(Callable<T> task) {
        return threads.submit(task);
    }
}
