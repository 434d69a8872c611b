package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.statemachine.session.SessionState;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The validity of leases, with a manual clock. */
class NativeLeaseTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final List<String> lost = new ArrayList<>();
    private final LeasingLock byHand = lock(LockOptions.defaults());
    private final LeasingLock byItself = lock(LockOptions.renewing());

    private LeasingLock lock(LockOptions options) {
        return new LeasingLock(new NativeBackend(session), options, time);
    }

    private LockLease acquire(LeasingLock lock) {
        LockLease lease = lock.acquire("orders", TTL);
        lease.onLost(() -> lost.add(lease.id()));
        return lease;
    }

    /** Each lease has a TTL of 10 s. Times are in ms. Answers are for the last renewal that was sent. */
    @ParameterizedTest(name = "{0}")
    @Tag("case-68")
    @Tag("case-72")
    @Tag("case-75")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            ends a little before its TTL  | acquire, left 9900, pass 9899, valid, lost 0, pass 1, invalid, lost 1, renew 10000, not renewed
            ends with the next grant      | acquire, acquire, lost 1, valid
            ends during a suspension      | acquire, pass 1000, suspend 8899, valid, pass 1, lost 1, acquire, suspend 9900, invalid, pass 0, lost 2
            ends with its session         | acquire, session 5, left 5, lose session, invalid, lost 1
            a renewal counts when sent    | acquire, pass 5000, renew 10000, pass 1000, grant, renewed, left 8900, pass 8899, valid, pass 1, lost 1
            ... also after a suspension   | acquire, renew 600000, grant, suspend 540000, renew 300000, grant, renewed, left 297000
            an unsent one, session lost   | acquire, renew 10000, session 0, fail, not renewed, lost 1
            renews just before a third    | acquire renewing, pass 3133, quiet, pass 1, asks 10000, grant, pass 3134, asks 10000, grant, valid, lost 0
            ... at once after suspensions | acquire renewing, suspend 4000, pass 0, asks 10000, grant, left 9900, pass 9899, lost 0
            a shorter TTL counts later    | acquire renewing, renew 3000, grant, left 9900, pass 7939, quiet, pass 1, asks 3000, grant, pass 939, quiet, pass 1, asks 3000, grant, pending 1
            a renewal without a response  | acquire renewing, pass 3334, asks 10000, pass 6565, lost 0, pass 1, lost 1, pending 0
            no renewal after its expiry   | acquire renewing, suspend 9900, pass 0, lost 1, quiet, pending 0
            a longer TTL counts at once   | acquire renewing, renew 30000, grant, pass 9399, quiet, pass 1, asks 30000
            the cluster says it is lost   | acquire renewing, pass 3334, refuse, invalid, lost 1, pending 0
            a release is no loss          | acquire renewing, pass 3334, release, grant, invalid, lose session, pass 60000, quiet, lost 0
            """)
    void aLease(String name, String steps) {
        LockLease lease = null;
        CompletableFuture<Boolean> renewed = null;
        for (String step : steps.split(", ", -1)) {
            String action = step.replaceAll(" ?\\d+", "");
            long number = Long.parseLong("0" + step.replaceAll("\\D", ""));
            FakeSession.Renewal last =
                    session.renewals.isEmpty() ? null : session.renewals.get(session.renewals.size() - 1);
            switch (action) {
                case "acquire" -> lease = acquire(byHand);
                case "acquire renewing" -> lease = acquire(byItself);
                case "release" -> assertThat(lease.release()).isTrue();
                case "renew" -> renewed = lease.renewAsync(Duration.ofMillis(number));
                case "grant" -> last.grant();
                case "refuse" -> last.answer().complete(Optional.empty());
                case "fail" -> last.answer().completeExceptionally(new NotAppliedException("no server had it"));
                case "pass" -> time.advanceMillis(number);
                case "suspend" -> time.suspendMillis(number);
                case "session" -> session.remaining(Duration.ofMillis(number));
                case "lose session" -> session.become(SessionState.LOST);
                case "left" -> assertThat(lease.remaining()).as(steps).isEqualTo(Duration.ofMillis(number));
                case "valid", "invalid" -> assertThat(lease.isValid()).as(steps).isEqualTo(action.equals("valid"));
                case "renewed", "not renewed" ->
                    assertThat(renewed).as(steps).isCompletedWithValue(action.equals("renewed"));
                case "asks" -> {
                    assertThat(last.ttl()).as(steps).isEqualTo(Duration.ofMillis(number));
                    assertThat(last.answer()).as(steps).isNotDone();
                }
                case "quiet" ->
                    assertThat(last == null || last.answer().isDone()).as(steps).isTrue();
                case "lost" -> assertThat(lost).as(steps).hasSize((int) number).doesNotHaveDuplicates();
                case "pending" -> assertThat(time.pending()).as(steps).isEqualTo(number);
                default -> throw new IllegalArgumentException(step);
            }
        }
    }

    @Test
    void isRenewedWhileItsReleaseWaitsBehindEarlierWrites() {
        LockLease lease = acquire(byItself);
        CompletableFuture<Boolean> queued = new CompletableFuture<>();
        session.releases.add(queued);
        CompletableFuture<Boolean> released = lease.releaseAsync();

        time.advanceMillis(3_334);
        time.advanceMillis(3_334);
        assertThat(session.renewals).hasSize(2);
        assertThat(lease.isValid()).isFalse();

        queued.complete(true);
        time.advanceMillis(60_000);
        assertThat(released).isCompletedWithValue(true);
        assertThat(session.renewals).hasSize(2);
    }

    @Test
    void theSessionKnowsOnlyOfLeasesThatAreHeld() {
        for (int round = 0; round < 3; round++) {
            int before = session.listeners();
            NativeBackend backend = new NativeBackend(session);
            LeasingLock another = new LeasingLock(backend, LockOptions.defaults(), time);
            assertThat(backend.bound()).isZero();
            LockLease released = another.acquire("released", TTL);
            another.acquire("lost", TTL);
            assertThat(backend.bound()).isEqualTo(2);
            released.release();
            assertThat(backend.bound()).isEqualTo(1);
            time.advanceMillis(10_000);
            assertThat(backend.bound()).isZero();
            another.close();
            assertThat(session.listeners()).isEqualTo(before);
        }
        session.become(SessionState.LOST);
        LockLease late = acquire(byHand);
        assertThat(late.isValid()).isFalse();
        assertThat(lost).hasSize(1);
    }

    @Test
    void triesAgainWhileTheClusterDoesNotAnswerAndIsLostInTime() {
        LockLease lease = acquire(byItself);
        for (int step = 0; step < 990; step++) {
            time.advanceMillis(10);
            session.renewals.forEach(
                    renewal -> renewal.answer().completeExceptionally(new NotAppliedException("no leader")));
        }
        assertThat(session.renewals)
                .as("from 3.1 s on, each 833 ms, up to 9.9 s")
                .hasSize(9);
        assertThat(lease.isValid()).isFalse();
        assertThat(lost).containsExactly(lease.id());
        assertThat(time.pending()).isZero();
    }

    @Test
    void aReleaseThatFailedCanBeTriedAgain() {
        LockLease lease = acquire(byHand);
        session.releases.add(CompletableFuture.failedFuture(new OutcomeUnknownException("no answer")));
        assertThatThrownBy(lease::release).isInstanceOf(OutcomeUnknownException.class);
        assertThat(lease.isValid()).as("it may be free already").isFalse();
        assertThat(lease.release()).isTrue();
        assertThat(byHand.metrics().released()).as("once").isEqualTo(1);
    }

    @Test
    void anAcquisitionIsCountedBeforeItsAnswer() {
        session.holdsAcquisitionsBack();
        CompletableFuture<LockMetrics> granted =
                byHand.tryAcquireAsync("orders", TTL).thenApply(lease -> byHand.metrics());
        session.grantHeldBack();
        assertThat(granted.join().acquired()).isEqualTo(1);
        assertThat(granted.join().waiting()).isZero();
        session.holdsAcquisitionsBack();
        byHand.tryAcquireAsync("orders", TTL).cancel(false);
        assertThat(byHand.metrics().notAcquired()).isEqualTo(1);
    }

    @Test
    void aGrantThatArrivesDuringTheCloseIsReleased() {
        session.onNextAcquisition(byHand::close);
        assertThatThrownBy(() -> byHand.acquire("orders", TTL)).isInstanceOf(NotAppliedException.class);
        assertThat(session.released).hasSize(1);
        assertThat(time.pending()).isZero();
    }

    @Test
    void aGrantWhoseCallerHasJustCancelledIsReleased() {
        LockLease first = acquire(byItself);
        session.holdsAcquisitionsBack();
        CompletableFuture<LockLease> second = byItself.acquireAsync("orders", TTL);
        // Runs when the second lease exists, and before its caller has it.
        first.onLost(() -> second.cancel(false));
        session.grantHeldBack();
        assertThat(second).isCancelled();
        assertThat(session.released).hasSize(1);
        assertThat(time.pending()).isZero();
    }

    @Test
    void closeThrowsNothing() {
        session.releases.add(CompletableFuture.failedFuture(new NotAppliedException("no leader")));
        acquire(byHand).close();
        assertThat(session.releasedInBackground).isEqualTo(session.released);
        assertThat(session.released).hasSize(1);
        assertThat(lost).isEmpty();
    }

    /** The release was sent, so its answer decides the result, not the interrupt. */
    @Test
    void anInterruptedThreadClosesALeaseToTheEnd() throws Exception {
        LockLease lease = acquire(byHand);
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        session.releases.add(answer);
        FutureTask<Boolean> closing = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            lease.close();
            return answer.isDone() && Thread.interrupted();
        });
        new Thread(closing).start();
        await().atMost(TestTimeouts.DEFAULT).until(() -> !lease.isValid());
        answer.complete(true);
        assertThat(closing.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .as("answered, and still interrupted")
                .isTrue();
    }

    @Test
    void aListenerAddedAfterTheLossIsCalledAtOnceAndOnce() {
        LockLease lease = acquire(byHand);
        time.advanceMillis(10_000);
        lease.onLost(() -> lost.add("late"));
        assertThat(lost).containsExactly(lease.id(), "late");
        session.become(SessionState.LOST);
        assertThat(lost).hasSize(2);
    }

    @Test
    void aListenerThatFailsHidesNothingFromTheNext() {
        LockLease lease = byHand.acquire("orders", TTL);
        lease.onLost(() -> {
            throw new IllegalStateException("the listener's own fault");
        });
        lease.onLost(() -> lost.add("told"));
        time.advanceMillis(10_000);
        assertThat(lost).containsExactly("told");
    }
}
