package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.lock.LockLostException.Outcome;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the caller of {@code withLock} gets if a lock is lost before or during the work. */
@Timeout(TestTimeouts.TEST_SECONDS)
class LostWorkTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final LockTimes TIMES = LockTimes.waitAtMost(WAIT);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);

    /** The fake session grants the key again. */
    private void lose(String key) {
        locks.acquireAsync(key, WAIT).join().close();
    }

    private static LockLostException lossOf(ThrowingCallable call) {
        return (LockLostException) Futures.unwrap(catchThrowable(call));
    }

    private static <T> T call(
            DistributedLock on, boolean isAsync, List<String> keys, LockTimes times, LockedWork<T, Exception> work)
            throws Exception {
        return isAsync
                ? on.withLockAsync(keys, times, held -> CompletableFuture.completedFuture(work.run(held)))
                        .join()
                : on.withLock(keys, times, work);
    }

    @ParameterizedTest
    @CsvSource({
        "false,RETURNED,receipt",
        "false,RETURNED,",
        "false,FAILED,",
        "true,RETURNED,receipt",
        "true,RETURNED,",
        "true,FAILED,"
    })
    void theExceptionHasTheOutcome(boolean isAsync, Outcome outcome, String value) {
        IOException failure = outcome == Outcome.FAILED ? new IOException("of the work") : null;
        for (List<String> keys : List.of(List.of("b"), List.of("a", "b"))) {
            LockLostException first = lossOf(() -> call(locks, isAsync, keys, TIMES, held -> {
                lose("b");
                if (failure != null) {
                    throw failure;
                }
                return value;
            }));
            assertThat(first.outcome()).isEqualTo(isAsync ? Outcome.RUNNING : outcome);
            LockLostException lost = first.whenFinished().join();
            assertThat(lost.key()).isEqualTo("b");
            assertThat(lost.outcome()).isEqualTo(outcome);
            assertThat(lost.result()).isEqualTo(Optional.ofNullable(value));
            assertThat(lost.getCause()).isSameAs(failure);
            assertThat(lost.getSuppressed()).isEmpty();
            assertThat(locks.metrics().held()).isZero();
        }
    }

    @Test
    void whileHeldDistinguishesCancelledWorkFromWorkThatNeverBegan() {
        LockLease lease = locks.acquire("a", WAIT);
        CompletableFuture<HeldRun<String>> run = WhileHeld.runWhileHeldAsync(lease, CompletableFuture<String>::new);
        lose("a");
        assertThat(lossOf(run.join()::orElseThrow).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(lossOf(WhileHeld.runWhileHeld(lease, () -> "ran")::orElseThrow)
                        .outcome())
                .isEqualTo(Outcome.NOT_STARTED);
    }

    @Test
    void theExceptionIsSerializableWithAnyResult() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(LockLostException.of("a", null, true, new Object(), null));
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            assertThat(((LockLostException) in.readObject()).outcome()).isEqualTo(Outcome.RETURNED);
        }
    }

    /** Locks that lose the key "a" once: after the given grant, or instead of it if the session expires. */
    private DistributedLock losingAt(int request, boolean expires) {
        AtomicInteger requests = new AtomicInteger();
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            if (requests.incrementAndGet() != request) {
                return method.invoke(locks, arguments);
            }
            try {
                if (expires) {
                    throw new SessionExpiredException("planted");
                }
                return method.invoke(locks, arguments);
            } finally {
                lose("a");
            }
        };
        return (DistributedLock)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {DistributedLock.class}, handler);
    }

    /** The first release is that of {@link #lose}. */
    @ParameterizedTest
    @CsvSource({
        "a,1,false,a a",
        "a b c,1,false,a a b c",
        "a b c,2,false,a b a b c",
        "a b c,3,false,a b c a b c",
        "a b c,3,true,a b a b c"
    })
    void aLossBeforeTheWorkStartsTheAcquisitionOver(String keys, int request, boolean expires, String releases)
            throws Exception {
        for (boolean isAsync : List.of(false, true)) {
            session.released.clear();
            AtomicInteger runs = new AtomicInteger();
            call(
                    losingAt(request, expires),
                    isAsync,
                    List.of(keys.split(" ", -1)),
                    TIMES,
                    held -> runs.incrementAndGet());
            assertThat(runs).hasValue(1);
            assertThat(session.released).map(LockId::name).containsExactly(releases.split(" ", -1));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itDoesNotExtendTheWait(boolean isAsync) {
        Throwable failure = catchThrowable(() -> call(
                losingAt(2, false), isAsync, List.of("a", "b"), LockTimes.waitAtMost(Duration.ZERO), held -> "ran"));
        assertThat(Futures.unwrap(failure))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContainingAll("'a'", "lost before the work began");
        assertThat(locks.metrics().held()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "inner,false",
        "inner block,false",
        "inner outer,false",
        "outer inner,false",
        "interrupt inner,true",
        "interrupt inner block,true",
        "interrupt inner outer,true",
        "interrupt outer inner,true",
        "interrupt unnoticed block,true"
    })
    void onlyTheApplicationsInterruptOutlastsTheCall(String steps, boolean isInterrupted) {
        assertThatThrownBy(() -> locks.withLock(
                        "outer",
                        WAIT,
                        outer -> locks.withLock("inner", WAIT, inner -> {
                            for (String step : steps.split(" ", -1)) {
                                switch (step) {
                                    case "interrupt" -> Thread.currentThread().interrupt();
                                    case "block" -> new CompletableFuture<>().get();
                                    case "unnoticed" -> session.remaining(Duration.ZERO);
                                    default -> lose(step);
                                }
                            }
                            return null;
                        })))
                .isInstanceOf(LockLostException.class);
        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
    }
}
