package io.balsa.spring.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.Locks;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.test.util.ReflectionTestUtils;

/** Checks the provider as ShedLock uses it, between two instances of an application. */
@Timeout(60)
@Tag("slow")
@OnBothKindsOfThread
class BalsaLockProviderTest extends OneNodeTest {
    private static final AtomicInteger RUNS = new AtomicInteger();

    private String task;
    private final List<Session> sessions = new ArrayList<>();
    private BalsaLockProvider one;
    private BalsaLockProvider two;

    @BeforeEach
    void startInstances(TestInfo test) {
        // The lock of a task may outlive its test, which runs twice.
        task = test.getTestMethod().orElseThrow().getName() + "-" + RUNS.incrementAndGet();
        one = instance();
        two = instance();
    }

    private BalsaLockProvider instance() {
        return new BalsaLockProvider(
                options -> {
                    Session session = node.openSession(options);
                    sessions.add(session);
                    return session;
                },
                SessionOptions.defaults());
    }

    @AfterEach
    void stopInstances() {
        one.close();
        two.close();
    }

    private LockConfiguration configuration(Duration atMost, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), task, atMost, atLeast);
    }

    private Optional<SimpleLock> lock(LockProvider instance) {
        return instance.lock(configuration(ofMinutes(5), ZERO));
    }

    /** A short lock may have ended before its grant arrives. Then there is none, and this asks again. */
    private SimpleLock locked(LockProvider instance, Duration atMost, Duration atLeast) {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(ZERO)
                .until(() -> instance.lock(configuration(atMost, atLeast)), Optional::isPresent)
                .orElseThrow();
    }

    private boolean isRunning() {
        return observer.locks().show("shedlock/" + task).isHeld();
    }

    private LockInfo atLeast() {
        return observer.locks().show("shedlock-at-least/" + task);
    }

    @Test
    void oneInstanceAtATimeHasTheLock() {
        for (int i = 0; i < 5; i++) {
            SimpleLock lock = lock(one).orElseThrow();
            assertThat(isRunning()).isTrue();
            assertThat(lock(one)).isEmpty();
            assertThat(lock(two)).isEmpty();
            lock.unlock();
            assertThat(isRunning()).isFalse();
            lock(two).orElseThrow().unlock();
        }
    }

    @Test
    void tasksAreIndependent() {
        SimpleLock lock = lock(one).orElseThrow();
        task = task + "2";
        lock(two).orElseThrow().unlock();
        lock.unlock();
    }

    @Test
    void aLockEndsAfterLockAtMostForAlthoughItsProcessLives() {
        for (Duration atMost : List.of(ofMillis(20), ofMillis(300))) {
            SimpleLock lock = locked(one, atMost, ZERO);
            Awaitility.await().pollInterval(ofMillis(5)).until(() -> !isRunning());
            SimpleLock next = lock(two).orElseThrow();
            lock.unlock();
            assertThat(isRunning()).as("the next holder's").isTrue();
            next.unlock();
        }
    }

    @Test
    void aLockIsKeptUntilLockAtMostForWhenItsProcessDies() {
        locked(one, ofMinutes(5), ZERO);
        sessions.get(0).detach();
        assertThat(lock(two)).isEmpty();
        assertThat(observer.locks()
                        .show("shedlock/" + task)
                        .holder()
                        .orElseThrow()
                        .remaining())
                .isLessThanOrEqualTo(ofMinutes(5));
    }

    @Test
    void aLockIsKeptForLockAtLeastForWhateverTheOthersAskFor() {
        locked(one, ofMinutes(5), ofMinutes(4)).unlock();
        for (BalsaLockProvider instance : List.of(one, two)) {
            assertThat(lock(instance)).isEmpty();
            assertThat(instance.lock(configuration(ofSeconds(20), ofSeconds(10))))
                    .isEmpty();
        }
        assertThat(isRunning()).isFalse();
    }

    @Test
    void aLockIsKeptForLockAtLeastForWhenTheApplicationEnds() {
        locked(one, ofMinutes(5), ofMinutes(4)).unlock();
        one.close();
        assertThat(lock(two)).isEmpty();
        assertThat(atLeast().holder().orElseThrow().remaining()).isLessThanOrEqualTo(ofMinutes(4));
    }

    /** It has ignored the interrupt. The JVM may go on, and the task with it. */
    @Test
    void aTaskThatOutlivesTheApplicationKeepsItsLock() {
        SimpleLock running = lock(one).orElseThrow();
        one.close();
        assertThat(lock(two)).isEmpty();
        running.unlock();
    }

    /** It may do other work by then. */
    @Test
    void aThreadWhoseLockIsOverIsNotInterruptedAtTheEnd() throws InterruptedException {
        CountDownLatch hasLock = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            locked(one, ofMillis(200), ZERO);
            hasLock.countDown();
            try {
                end.await();
                wasInterrupted.complete(false);
            } catch (InterruptedException e) {
                wasInterrupted.complete(true);
            }
        });
        thread.start();
        hasLock.await();
        Awaitility.await().until(() -> !isRunning());
        one.stop();
        end.countDown();
        assertThat(wasInterrupted.join()).isFalse();
    }

    @Test
    void theSessionEndsWithTheApplicationUnlessALockOutlivesIt() {
        locked(one, ofMinutes(5), ofMillis(1)).unlock();
        Awaitility.await().until(() -> !atLeast().isHeld());
        String marker = task + "-marker";
        assertThat(sessions.get(0).locks().acquire(marker, ofMinutes(5), ZERO)).isPresent();
        one.close();
        // The end waits for the cluster's answer for a second only.
        Awaitility.await().until(() -> !observer.locks().show(marker).isHeld());

        locked(two, ofMinutes(5), ofMinutes(4)).unlock();
        assertThat(sessions.get(1).locks().acquire(marker, ofMinutes(5), ZERO)).isPresent();
        two.close();
        assertThat(observer.locks().show(marker).isHeld()).isTrue();
        assertThatThrownBy(() -> lock(two))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
    }

    /** As the last instance of a cluster, which has no majority. */
    @Test
    void theEndIsNotHeldUpByAClusterThatDoesNotAnswer() {
        Session real = node.openSession();
        CompletableFuture<Void> end = new CompletableFuture<>();
        Session silent = (Session) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Session.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "closeAsync" -> end;
                    case "close" -> throw new AssertionError("waits for the whole request timeout");
                    default -> method.invoke(real, arguments);
                });
        try (BalsaLockProvider provider = new BalsaLockProvider(options -> silent, SessionOptions.defaults())) {
            lock(provider).orElseThrow().unlock();
        }
        assertThat(end).isNotDone();
        real.close();
    }

    /** Otherwise the task would not run for the rest of {@code lockAtMostFor}. */
    @Test
    void aLockWhoseReleaseFailedIsReleasedWhenTheClusterAnswersAgain() {
        Session session = node.openSession();
        Locks failing = (Locks) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Locks.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("release")) {
                        throw new NotAppliedException("there is no leader");
                    }
                    return method.invoke(session.locks(), arguments);
                });
        Session withoutLeader = (Session) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Session.class},
                (proxy, method, arguments) ->
                        method.getName().equals("locks") ? failing : method.invoke(session, arguments));
        try (BalsaLockProvider provider = new BalsaLockProvider(options -> withoutLeader, SessionOptions.defaults())) {
            lock(provider).orElseThrow().unlock();
            Awaitility.await().atMost(ofSeconds(30)).until(() -> !isRunning());
            locked(provider, ofMinutes(5), ofMinutes(4)).unlock();
        }
        assertThat(isRunning()).as("after the end of the application").isFalse();
    }

    /** An application may make up the names of its tasks. */
    @Test
    void nothingIsRememberedOfTasksWhoseTimeIsOver() {
        for (int i = 0; i < 3; i++) {
            task = "task" + RUNS.incrementAndGet();
            locked(one, ofMinutes(5), ofMillis(1)).unlock();
            Awaitility.await().until(() -> !atLeast().isHeld());
        }
        assertThat(lock(one)).isPresent();
        assertThat(((Map<?, ?>) ReflectionTestUtils.getField(one, "latest")).keySet())
                .hasToString("[shedlock/" + task + "]");
    }

    @Test
    void aLockIsExtendedSeveralTimes() {
        SimpleLock lock = locked(one, ofMinutes(1), ZERO);
        lock = lock.extend(ofMinutes(2), ZERO).orElseThrow();
        lock = lock.extend(ofMinutes(5), ZERO).orElseThrow();
        assertThat(observer.locks()
                        .show("shedlock/" + task)
                        .holder()
                        .orElseThrow()
                        .remaining())
                .isGreaterThan(ofMinutes(2));
        lock.unlock();
        assertThat(isRunning()).isFalse();
    }

    @Test
    void anExtensionMayBringTheEndNearer() {
        assertThat(locked(one, ofMinutes(5), ofMinutes(4)).extend(ofMillis(150), ZERO))
                .isPresent();
        Awaitility.await().until(() -> lock(two).isPresent());
    }

    @Test
    void anExtensionMayKeepTheLockForLonger() {
        SimpleLock lock = locked(one, ofMinutes(5), ZERO);
        lock.extend(ofMinutes(5), ofMinutes(4)).orElseThrow().unlock();
        assertThat(lock(two)).isEmpty();
        assertThat(atLeast().isHeld()).isTrue();
    }

    @Test
    void aLockThatHasEndedIsNotExtended() {
        SimpleLock lock = locked(one, ofMillis(1), ZERO);
        Awaitility.await().until(() -> !isRunning());
        assertThat(lock.extend(ofMinutes(5), ZERO)).isEmpty();
        assertThat(isRunning()).isFalse();
        assertThat((Map<?, ?>) ReflectionTestUtils.getField(one, "holders"))
                .as("threads that the end of the application waits for")
                .isEmpty();
    }

    @Test
    void aLockThatWasUnlockedOrExtendedIsOfNoUseAnyMore() {
        SimpleLock lock = lock(one).orElseThrow();
        SimpleLock extended = lock.extend(ofMinutes(5), ZERO).orElseThrow();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> lock.extend(ofMinutes(5), ZERO)).isInstanceOf(IllegalStateException.class);
        assertThat(isRunning()).isTrue();
        extended.unlock();
        assertThatThrownBy(extended::unlock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> extended.extend(ofMinutes(5), ZERO)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aLockForLongerThanTheClusterKeepsOneIsRefused() {
        assertThatThrownBy(() -> locked(one, Duration.ofHours(25), ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lockAtMostFor of task '" + task + "' is PT25H")
                .hasMessageContaining("at most PT24H");
    }

    @Test
    void tasksOfManyThreadsExcludeEachOther() throws Exception {
        assertExclusive(List.of(one, two), 10, (instance, action) -> {
            AtomicBoolean ran = new AtomicBoolean();
            Runnable task = () -> {
                action.run();
                ran.set(true);
            };
            while (!ran.get()) {
                new DefaultLockingTaskExecutor(instance)
                        .executeWithLock(task, configuration(ofMinutes(5), ofMillis(1)));
            }
        });
    }
}
