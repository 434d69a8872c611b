package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.backend.Holding;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.testrules.TestTimeouts;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leases that a release or a renewal by key affects, with a manual clock. */
@SuppressWarnings("deprecation") // What is deprecated goes on working.
class LeasesByKeyTest {
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final String KEY = "orders";

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final Map<String, ExecutorService> threads = new HashMap<>();

    private LeasingLock locks(NativeBackend backend) {
        return new LeasingLock(backend, LockOptions.defaults(), time);
    }

    @AfterEach
    void endThreads() {
        threads.values().forEach(ExecutorService::shutdown);
    }

    /**
     * The threads A, B and C wait for the lock by a blocking call, ask for it through a future and wait for that, or go on in a
     * continuation of the future.
     */
    @ParameterizedTest(name = "{0}")
    @Tag("case-73")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            after a loss            | A waits, time passes, B waits, A can't renew, A can't release, A can't release, B renews, B releases
            after a pause           | A asks, B waits, A can't release, B releases
            a second release        | A waits, A releases, B waits, A can't release, B releases
            after a failure         | B waits, A fails, A can't release, B releases
            handed over             | A waits, B renews, B releases, A can't release, A waits, B releases
            handed over by two      | A waits, C releases, B waits, C can't release, B releases
            from a future           | A asks, B renews, B releases, A asks, B releases, A asks, A releases
            from a lost future      | A asks, time passes, B asks, C can't renew, C can't release, C renews, C releases
            own future is lost      | A asks, time passes, B asks, A can't renew, A can't release, A can't release, B renews, B releases
            ... for long            | A asks, time passes, time passes, B asks, A can't renew, A can't release, A can't release, B releases
            ... and asked again     | A asks, time passes, A asks, C renews, C releases
            own future twice        | A asks, A releases, B asks, A can't renew, A can't release, B releases
            lost in a continuation  | A goes on, time passes, time passes, B asks, A can't renew, A can't release, B releases
            in any continuation     | A goes on, B releases, B goes on, A releases, A goes on, A releases, B goes on, A releases
            lost after a hand-over  | A waits, time passes, B waits, C can't renew, C can't release, B releases
            handed over by many     | A waits, A ends, C releases, B waits, B ends, C releases, A waits, A ends, C releases
            handed over later       | A asks, A releases, time passes, B waits, A renews, A releases
            own future after a wait | A waits, A releases, A asks, A releases
            another's future        | A waits, A releases, B asks, A can't release, C releases
            second after a future   | A asks, C releases, B waits, C can't renew, C can't release, B releases
            """)
    void aCallByKeyMeansTheLeaseOfItsCaller(String name, String steps) throws Exception {
        play(new NativeBackend(session), steps);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            own permits  | A waits, A waits, B waits, A releases, A releases, A can't release, B releases
            from futures | A asks, B asks, C releases, C releases, C can't release
            """)
    void ofSeveralPermitsAThreadReleasesItsOwn(String name, String steps) throws Exception {
        play(new NativeBackend(session, false, LockRequest::shared), steps);
    }

    /** The second time, each thread compacts its history after each step. */
    private void play(NativeBackend backend, String steps) throws Exception {
        play(locks(backend), steps, 0);
        play(locks(backend), steps, 40);
    }

    private void play(LeasingLock locks, String steps, int otherKeys) throws Exception {
        session.grantsRenewals();
        for (String step : steps.split(", ", -1)) {
            String thread = step.substring(0, step.indexOf(' '));
            if (step.endsWith(" ends")) {
                ExecutorService ending = threads.remove(thread);
                Thread ended = ending.submit(Thread::currentThread).get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
                ending.shutdown();
                ended.join();
                continue;
            }
            threads.computeIfAbsent(thread, none -> Executors.newSingleThreadExecutor())
                    .submit(() -> {
                        play(locks, step, step.substring(thread.length() + 1));
                        for (int i = 0; i < otherKeys; i++) {
                            locks.acquire(step + i, TTL).close();
                        }
                    })
                    .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void play(LeasingLock locks, String step, String action) {
        switch (action) {
            case "passes" -> time.advanceMillis(TTL.toMillis());
            case "waits" -> locks.acquire(KEY, TTL);
            case "asks" -> locks.acquireAsync(KEY, TTL).join();
            case "goes on" -> assertThat(locks.acquireAsync(KEY, TTL)).isDone();
            case "fails" -> {
                session.failsAcquisitions(new NotAppliedException("no leader"));
                assertThatThrownBy(() -> locks.acquire(KEY, TTL)).isInstanceOf(NotAppliedException.class);
                session.failsAcquisitions(null);
            }
            case "renews", "can't renew" ->
                assertThat(locks.renew(KEY, TTL)).as(step).isEqualTo(action.equals("renews"));
            case "releases", "can't release" ->
                assertThat(locks.release(KEY)).as(step).isEqualTo(action.equals("releases"));
            default -> throw new IllegalArgumentException(step);
        }
    }

    @Test
    void locksThatAreLeftToRunOutAreForgottenInTheEnd() {
        NativeBackend backend = new NativeBackend(session);
        LeasesByKey leases = new LeasesByKey(time);
        LostLeases lost = new LostLeases(time);
        for (int i = 0; i <= LostLeases.MAX; i++) {
            Holding holding = new Holding("key" + i, "id", i, TTL, time.nanoTime());
            lost.add(new BackendLease(
                    backend, time, false, new LockMeter(), holding, leases, leases.asks(holding.key(), true)));
        }
        assertThat(lost.oldest("key0")).as("too many").isEmpty();
        assertThat(lost.oldest("key1")).isPresent();
        time.advanceMillis(TTL.toMillis());
        assertThat(lost.oldest("key1")).as("too old").isEmpty();
    }

    @Test
    void aKeyThatIsNoTextIsRefused() {
        LeasingLock locks = locks(new NativeBackend(session));
        assertThatThrownBy(() -> locks.acquire("\ud800", TTL))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("half of a surrogate pair");
        assertThatThrownBy(() -> locks.isLocked("\ud800")).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aThreadRetainsNeitherReleasedLeasesNorTheirOldKeys(boolean isBlocking) throws Exception {
        LeasingLock locks = locks(new NativeBackend(session));
        List<WeakReference<Object>> garbage = new ArrayList<>();
        IntStream.range(0, 1_500).forEach(order -> {
            String key = "order-" + order;
            try (LockLease lease = isBlocking
                    ? locks.acquire(key, TTL)
                    : locks.acquireAsync(key, TTL).join()) {
                garbage.add(new WeakReference<>(order < 1_480 ? key : lease));
            }
        });
        FutureTask<LockLease> next = new FutureTask<>(() -> locks.acquire("order-501", TTL));
        new Thread(next).start();
        try (LockLease ofOther = next.get()) {
            assertThat(locks.release(ofOther.key())).isFalse();
        }
        // The manual timer may still refer to cancelled tasks.
        time.advanceMillis(TTL.toMillis());
        session.released.clear();
        Awaitility.await().until(() -> {
            System.gc();
            return garbage.stream().allMatch(reference -> reference.refersTo(null));
        });
        locks.close();
    }
}
