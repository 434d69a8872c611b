package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.Capability;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.HeldLocks;
import io.balsa.lock.HeldRun;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.lock.LockOptions;
import io.balsa.lock.LockTimes;
import io.balsa.lock.UnsupportedCapabilityException;
import io.balsa.lock.WhileHeld;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The common behaviour of every {@link DistributedLock}, tested with real servers. The test of a new lock service extends this class, and returns the
 * service from {@link #start}.
 */
public abstract class DistributedLockContract extends ContractSuite<DistributedLock, LockOptions> {
    /** The shortest TTL of a lease in these tests, which each service must take. */
    protected static final Duration TTL = Duration.ofSeconds(2);

    /** For leases that must not end because a busy machine answers some seconds late. Some tests wait for all of it. */
    private static final Duration STEADY = Duration.ofSeconds(6);

    private static final Duration LONG = Duration.ofMinutes(1);
    /** Its TTL outlasts every wait, so a lock that becomes free was released. */
    private static final LockTimes SCOPED = LockTimes.waitAtMost(PATIENCE).withTtl(PATIENCE.multipliedBy(2));

    private static final int CONTENDERS = 16;
    private static final int ROUNDS = 8;
    private static final int MANY = 1_000;
    private static final int STORM = 200;

    private DistributedLock one;
    private DistributedLock two;
    private DistributedLock renewing;

    @BeforeEach
    void openClients() {
        one = open();
        two = open();
        renewing = open(LockOptions.renewing());
    }

    private DistributedLock open() {
        return open(LockOptions.defaults());
    }

    private boolean fences() {
        return one.supports(Capability.FENCING);
    }

    private static CompletableFuture<Void> lossOf(LockLease lease) {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        lease.onLost(() -> lost.complete(null));
        return lost;
    }

    /** Waits for the lock of the test. Fails if its former holder still believes in it when the next one gets it. */
    private CompletableFuture<LockLease> acquireAfter(LockLease former) {
        return two.acquireAsync(name, LONG, PATIENCE).thenApply(lease -> {
            assertThat(former.isValid()).as("two believe to hold it").isFalse();
            return lease;
        });
    }

    private static <T> Future<T> inAnotherThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "another").start();
        return task;
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** As at the end of an application, which interrupts its tasks and then closes its clients. */
    @Test
    void anInterruptedThreadReleasesWhatItHas() {
        LockLease lease = one.acquire(name, LONG);
        Thread.currentThread().interrupt();
        assertThat(lease.release()).isTrue();
        assertThat(Thread.interrupted()).as("told afterwards").isTrue();
        assertThat(two.isLocked(name)).isFalse();

        one.acquire(name, LONG);
        Thread.currentThread().interrupt();
        one.close();
        assertThat(Thread.interrupted()).as("told afterwards").isTrue();
        assertThat(two.isLocked(name)).isFalse();
    }

    @Test
    @Tag("case-100")
    void keepsSimilarNamesApart() {
        List<LockLease> leases = new ArrayList<>();
        for (String text : SimilarNames.ALL) {
            assertThat(two.isLocked("similar-" + text)).as(text).isFalse();
            leases.add(one.acquire("similar-" + text, LONG));
            assertThat(two.isLocked("similar-" + text)).as(text).isTrue();
        }
        for (LockLease lease : leases) {
            assertThat(lease.release()).isTrue();
            assertThat(two.isLocked(lease.key())).isFalse();
        }
    }

    @Test
    void isHeldUntilItIsReleased() {
        assertThat(one.isLocked(name)).isFalse();
        LockLease lease = one.acquire(name, LONG);
        assertThat(lease.key()).isEqualTo(name);
        assertThat(lease.isValid()).isTrue();
        assertThat(lease.remaining()).isPositive().isLessThanOrEqualTo(LONG);
        assertThat(two.isLocked(name)).isTrue();
        assertThat(two.tryAcquire(name, LONG)).isEmpty();
        assertThatThrownBy(() -> two.acquire(name, LONG, Duration.ofMillis(50)))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("'" + name + "'");
        assertThat(one.tryAcquire(name, LONG))
                .as("two acquisitions exclude each other")
                .isEmpty();
        assertThat(lease.release()).isTrue();
        assertThat(lease.isValid()).isFalse();
        assertThat(lease.release()).as("again").isFalse();
        assertThat(two.isLocked(name)).isFalse();
        assertThat(two.acquire(name, LONG).release()).isTrue();
        assertThat(two.metrics().acquired()).isEqualTo(1);
        assertThat(two.metrics().notAcquired()).isEqualTo(2);
        assertThat(two.metrics().released()).isEqualTo(1);
        assertThat(two.metrics().held()).isZero();
    }

    @Test
    void refusesWhatCannotBe() {
        assertThatThrownBy(() -> one.tryAcquire("", LONG))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("key");
        assertThatThrownBy(() -> one.tryAcquire(name, Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ttl");
        assertThatThrownBy(() -> one.tryAcquire(name, LONG, Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("wait");
        assertThat(one.isLocked(name)).isFalse();
    }

    @Test
    void whatItCannotDoIsAnError() {
        try (LockLease lease = one.acquire(name, LONG)) {
            if (one.supports(Capability.FENCING)) {
                assertThat(lease.token()).isPositive();
            } else {
                assertThatThrownBy(lease::token)
                        .isInstanceOf(UnsupportedCapabilityException.class)
                        .hasMessageContaining("FENCING");
            }
            if (one.supports(Capability.INSPECTION)) {
                assertThat(one.describe(name).holders()).hasSize(1);
                assertThat(one.describe(name).holders().get(0).id()).isEqualTo(lease.id());
            } else {
                assertThatThrownBy(() -> one.describe(name))
                        .isInstanceOf(UnsupportedCapabilityException.class)
                        .hasMessageContaining("INSPECTION");
            }
        }
    }

    @Test
    @Tag("case-67")
    void excludesManyContendingClients() throws Exception {
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        AtomicLong lastToken = new AtomicLong();
        AtomicInteger refused = new AtomicInteger();
        List<DistributedLock> clients =
                IntStream.range(0, CONTENDERS).mapToObj(i -> open()).toList();
        boolean fences = fences();
        ExecutorService threads = Executors.newFixedThreadPool(CONTENDERS);
        try {
            List<Future<?>> runs = new ArrayList<>();
            for (DistributedLock client : clients) {
                runs.add(threads.submit(() -> {
                    for (int round = 0; round < ROUNDS; round++) {
                        try (LockLease lease = client.acquire(name, LONG, PATIENCE)) {
                            most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                            long token = fences ? lease.token() : lastToken.get() + 1;
                            if (lastToken.getAndSet(token) >= token) {
                                refused.incrementAndGet();
                            }
                            inside.decrementAndGet();
                        }
                    }
                }));
            }
            for (Future<?> run : runs) {
                get(run);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(most).as("holders at once").hasValue(1);
        assertThat(refused).as("tokens not larger than the one before").hasValue(0);
    }

    @Test
    @Tag("case-68")
    void runsOutAfterItsTtlAndIsToldBeforeTheNextHasIt() throws Exception {
        LockLease first = one.acquire(name, TTL);
        CompletableFuture<Void> lost = lossOf(first);
        CompletableFuture<LockLease> next = acquireAfter(first);
        get(lost);
        assertThat(first.isValid()).isFalse();
        assertThat(first.renew(TTL)).isFalse();
        LockLease second = get(next);
        assertThat(first.release()).as("cannot affect the successor").isFalse();
        assertThat(two.isLocked(name)).isTrue();
        if (fences()) {
            assertThat(second.token()).isGreaterThan(first.token());
        }
        assertThat(second.release()).isTrue();
        assertThat(one.metrics().lost()).isEqualTo(1);
    }

    @Test
    void anActionEndsWithItsLock() {
        LockLease lease = one.acquire(name, STEADY);
        CountDownLatch never = new CountDownLatch(1);
        HeldRun<Boolean> run = WhileHeld.runWhileHeld(lease, () -> never.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertThat(run).isInstanceOfSatisfying(HeldRun.Lost.class, lost -> {
            assertThat(lost.started()).isTrue();
            assertThat(lost.failure().orElseThrow()).isInstanceOf(InterruptedException.class);
        });
    }

    @Test
    void withLockHoldsAllKeysUntilTheWorkHasThrown() {
        List<String> keys = List.of(name + "-b", name, name);
        IOException failure = new IOException("of the work");
        assertThatThrownBy(() -> one.withLock(keys, SCOPED, held -> {
                    assertThat(keys)
                            .allMatch(two::isLocked)
                            .allMatch(key -> held.lease(key).key().equals(key));
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(keys).noneMatch(two::isLocked);
    }

    @Test
    void withLockKeepsNoKeyIfOneIsNotFree() {
        try (LockLease taken = two.acquire(name + "-b", LONG)) {
            List<String> keys = List.of(taken.key(), name);
            LockTimes noWait = LockTimes.waitAtMost(Duration.ZERO).withTtl(LONG);
            assertThatThrownBy(() -> one.withLock(keys, noWait, held -> "ran"))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining(taken.key());
            assertThat(two.isLocked(name)).isFalse();
            assertThatThrownBy(() -> get(one.withLockAsync(keys, noWait, CompletableFuture::completedFuture)))
                    .hasCauseInstanceOf(LockNotAcquiredException.class);
            assertThat(two.isLocked(name)).isFalse();
        }
    }

    @Test
    void withLockTakesKeysInOppositeOrdersWithoutDeadlock() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            Future<Boolean> other = two.withLockAsync(
                    List.of(name + "-b", name), SCOPED, held -> CompletableFuture.completedFuture(held.isValid()));
            boolean wasHeld = one.withLock(List.of(name, name + "-b"), SCOPED, HeldLocks::isValid);
            assertThat(wasHeld && get(other)).isTrue();
        }
    }

    @Test
    void withLockRenewsUntilTheWorkHasFinishedAlthoughItsCallerGaveUp() throws Exception {
        CompletableFuture<HeldLocks> started = new CompletableFuture<>();
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> call = one.withLockAsync(List.of(name), SCOPED.withTtl(STEADY), held -> {
            started.complete(held);
            return work;
        });
        HeldLocks held = get(started);
        call.cancel(true);
        await().atMost(PATIENCE).until(() -> one.metrics().renewals() > 0);
        assertThat(held.isValid()).isTrue();
        assertThat(two.tryAcquire(name, LONG)).isEmpty();
        work.complete("done");
        assertThat(two.acquire(name, LONG, PATIENCE).release()).isTrue();
    }

    @Test
    void withLockInterruptsWorkAtItsMaximumHoldTime() {
        assertThatThrownBy(() -> one.withLock(
                        List.of(name),
                        SCOPED.holdAtMost(Duration.ofMillis(50)),
                        held -> get(new CompletableFuture<>())))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("maximum hold time");
        assertThat(Thread.interrupted()).isFalse();
        assertThat(two.acquire(name, LONG, PATIENCE).release()).isTrue();
    }

    @Test
    void withLockKeepsTheResultAndTheInterruptOfWorkThatLostItsLock() {
        assertThatThrownBy(() -> one.withLock(List.of(name, name + "-b"), SCOPED, held -> {
                    held.lease(name).close();
                    Thread.currentThread().interrupt();
                    return "receipt";
                }))
                .isInstanceOfSatisfying(LockLostException.class, lost -> assertThat(lost.result())
                        .contains("receipt"));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(two.acquire(name + "-b", LONG, PATIENCE).release()).isTrue();
    }

    /** Whether the client retries a failed release by itself. If not, the suite skips the test of that. */
    protected boolean retriesReleases() {
        return false;
    }

    @Test
    @Tag("full")
    void withLockReleasesAfterAnOutage() {
        assumeThat(retriesReleases())
                .as("this client does not promise to retry releases")
                .isTrue();
        String result = one.withLock(List.of(name), SCOPED, held -> {
            tested.cut(one);
            return "done";
        });
        tested.restore(one);
        assertThat(result).isEqualTo("done");
        assertThat(two.acquire(name, LONG, PATIENCE).release()).isTrue();
    }

    @Test
    void renewsItselfAndStopsExactlyAtTheRelease() {
        LockLease lease = renewing.acquire(name, STEADY);
        // After a third of the TTL each: at the fourth it would have run out otherwise.
        await().atMost(PATIENCE).until(() -> renewing.metrics().renewals() >= 4);
        assertThat(lease.isValid()).isTrue();
        assertThat(lease.renewed()).isLessThan(STEADY);
        assertThat(two.tryAcquire(name, LONG)).isEmpty();
        assertThat(lease.release()).isTrue();
        assertThat(two.acquire(name, LONG).release()).isTrue();
        assertThat(renewing.metrics().lost()).isZero();
    }

    @Test
    void isRenewedByHand() {
        LockLease lease = one.acquire(name, LONG);
        assertThat(lease.renew(LONG)).isTrue();
        assertThat(lease.renewAsync(LONG).join()).isTrue();
        assertThat(lease.remaining()).isPositive();
        assertThat(one.metrics().renewals()).isEqualTo(2);
        lease.close();
    }

    /** Threads that share one lock object exclude each other like two processes. */
    @Test
    @Tag("case-73")
    void aLateReleaseDoesNotEndTheNextHolding() throws Exception {
        LockLease first = one.acquire(name, TTL);
        LockLease next = get(inAnotherThread(() -> one.acquire(name, LONG, PATIENCE)));
        assertThat(first.isValid()).isFalse();
        assertThat(first.renew(LONG)).isFalse();
        assertThat(first.release()).isFalse();
        assertThat(next.renew(LONG)).as("still held").isTrue();
        assertThat(two.tryAcquire(name, LONG)).isEmpty();
        assertThat(get(inAnotherThread(next::release)))
                .as("handed over to another thread")
                .isTrue();
        assertThat(next.isValid()).isFalse();
        assertThat(two.acquire(name, LONG, PATIENCE).release()).isTrue();
    }

    @Test
    @Tag("case-73")
    void onlyItsHolderReleasesIt() {
        LockLease old = one.acquire(name, LONG);
        assertThat(two.isLocked(name)).isTrue();
        assertThat(old.release()).isTrue();
        LockLease next = two.acquire(name, LONG);
        assertThat(old.release()).isFalse();
        assertThat(old.renew(LONG)).isFalse();
        assertThat(next.renew(LONG)).as("still held").isTrue();
        assertThat(next.release()).isTrue();
    }

    @Test
    @Tag("case-75")
    void aHolderThatIsCutOffIsToldBeforeTheNextHasIt() throws Exception {
        LockLease first = renewing.acquire(name, TTL);
        CompletableFuture<Void> lost = lossOf(first);
        tested.cut(renewing);
        LockLease second = get(acquireAfter(first));
        get(lost);
        tested.restore(renewing);
        assertThat(first.isValid()).as("lost for ever").isFalse();
        assertThat(first.renew(TTL)).isFalse();
        assertThat(second.renew(LONG)).isTrue();
        assertThat(second.release()).isTrue();
        LockLease again = awaitAcquired(renewing, name);
        if (fences()) {
            assertThat(again.token()).isGreaterThan(second.token());
        }
        again.close();
    }

    /** As after a long garbage collection: the release of the former holder arrives when another one has the lock. */
    @Test
    @Tag("case-75")
    void aHolderThatStandsStillDoesNoHarmToTheNext() {
        LockLease first = renewing.acquire(name, TTL);
        tested.pause(renewing);
        CompletableFuture<Boolean> late = first.releaseAsync();
        LockLease second = two.acquire(name, LONG, PATIENCE);
        tested.restore(renewing);
        await().atMost(PATIENCE).until(late::isDone);
        awaitAcquired(renewing, name + "-after").close();
        assertThat(second.renew(LONG)).as("still held").isTrue();
        assertThat(renewing.isLocked(name)).isTrue();
        assertThat(second.release()).isTrue();
    }

    @Test
    @Tag("case-75")
    void aConnectionThatIsCutAndRestoredMakesNoSecondHolder() {
        LockLease lease = renewing.acquire(name, TTL);
        tested.cut(renewing);
        tested.restore(renewing);
        neverTwo(lease);
    }

    @Test
    @Tag("case-67")
    void serversThatAreKilledAndStartedAgainMakeNoSecondHolder() {
        LockLease lease = renewing.acquire(name, TTL);
        tested.kill();
        tested.start();
        neverTwo(lease);
    }

    /** Checks that two clients never hold the lock together, until the holder is confirmed again or has lost it. */
    private void neverTwo(LockLease lease) {
        long renewalsBefore = renewing.metrics().renewals();
        await().atMost(PATIENCE).until(() -> {
            Optional<LockLease> other = attempt(two, name);
            boolean both = other.isPresent() && lease.isValid();
            other.ifPresent(LockLease::close);
            assertThat(both).as("two hold it").isFalse();
            return other.isPresent() || renewing.metrics().renewals() > renewalsBefore;
        });
        long token = fences() ? lease.token() : 0;
        lease.close();
        LockLease next = awaitAcquired(two, name);
        if (fences()) {
            assertThat(next.token()).isGreaterThan(token);
        }
        next.close();
    }

    private Optional<LockLease> attempt(DistributedLock client, String key) {
        try {
            return client.tryAcquire(key, TTL);
        } catch (RequestException e) {
            // The servers are not back yet.
            return Optional.empty();
        }
    }

    private LockLease awaitAcquired(DistributedLock client, String key) {
        return await().atMost(PATIENCE)
                .until(() -> attempt(client, key), Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void servesAThousandLocksAtOnce() throws Exception {
        List<LockLease> leases = inBursts(i -> one.acquireAsync(name + i, LONG, LONG));
        assertThat(one.metrics().held()).isEqualTo(MANY);
        assertThat(leases).allMatch(LockLease::isValid);
        assertThat(leases.stream().map(LockLease::id).distinct()).hasSize(MANY);
        assertThat(two.tryAcquire(name + 7, LONG)).isEmpty();
        assertThat(inBursts(i -> leases.get(i).releaseAsync())).containsOnly(true);
        assertThat(one.metrics().held()).isZero();
        assertThat(two.acquire(name + 7, LONG).release()).isTrue();
    }

    /** How many concurrent requests the servers handle within the request timeout, even on a busy host. */
    int burst() {
        return MANY;
    }

    private <T> List<T> inBursts(IntFunction<CompletableFuture<T>> request) throws Exception {
        List<T> results = new ArrayList<>();
        while (results.size() < MANY) {
            for (CompletableFuture<T> response : IntStream.range(results.size(), MANY)
                    .limit(burst())
                    .mapToObj(request)
                    .toList()) {
                results.add(get(response));
            }
        }
        return results;
    }

    @Test
    void codeThatFollowsAFutureMayWaitForOtherLocks() throws Exception {
        List<CompletableFuture<Boolean>> all = new ArrayList<>();
        for (int i = 0; i < CONTENDERS; i++) {
            String inner = name + "-" + i;
            all.add(renewing.acquireAsync(name + i, LONG, LONG).thenApply(lease -> {
                try (LockLease second = renewing.acquire(inner, LONG, PATIENCE)) {
                    return second.renew(LONG) && lease.release();
                }
            }));
        }
        for (CompletableFuture<Boolean> each : all) {
            assertThat(get(each)).isTrue();
        }
        assertThat(renewing.metrics().held()).isZero();
    }

    @Test
    @Tag("case-74")
    void aStormOfCancellationsLeavesNothingBehind() throws Exception {
        DistributedLock three = open();
        LockLease held = one.acquire(name, LONG);
        List<CompletableFuture<LockLease>> waiting = IntStream.range(0, STORM)
                .mapToObj(i -> two.acquireAsync(name, LONG, PATIENCE))
                .toList();
        CompletableFuture<LockLease> last = three.acquireAsync(name, LONG, PATIENCE);
        for (int i = 0; i < STORM; i++) {
            if (!waiting.get(i).cancel(false)) {
                // It was granted just before.
                waiting.get(i).join().close();
            }
            if (i == STORM / 2) {
                assertThat(held.release()).isTrue();
            }
        }
        LockLease lease = get(last);
        assertThat(lease.isValid()).isTrue();
        await().atMost(PATIENCE).until(() -> two.metrics().waiting() == 0);
        assertThat(lease.release()).isTrue();
        await().atMost(PATIENCE).until(() -> !three.isLocked(name));
        assertThat(two.metrics().held()).isZero();
    }

    @Test
    @Tag("case-74")
    void aWaiterThatIsClosedIsSkipped() throws Exception {
        DistributedLock three = open();
        LockLease held = one.acquire(name, LONG);
        CompletableFuture<LockLease> closed = two.acquireAsync(name, LONG, PATIENCE);
        CompletableFuture<LockLease> next = three.acquireAsync(name, LONG, PATIENCE);
        two.close();
        assertThatThrownBy(() -> get(closed)).hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> two.tryAcquire(name, LONG))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("closed");
        assertThat(held.release()).isTrue();
        assertThat(get(next).release()).isTrue();
        await().atMost(PATIENCE).until(() -> !three.isLocked(name));
    }

    @Test
    void closingReleasesAllLeases() {
        LockLease lease = one.acquire(name, LONG);
        one.close();
        one.close();
        assertThat(lease.isValid()).isFalse();
        assertThat(two.acquire(name, LONG, PATIENCE).release()).isTrue();
    }

    @Test
    void anInterruptGivesUpWaiting() throws Exception {
        LockLease held = one.acquire(name, LONG);
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            begun.countDown();
            try {
                two.acquire(name, LONG, PATIENCE);
                failure.complete(null);
            } catch (RequestException e) {
                failure.complete(e);
            }
        });
        waiter.start();
        assertThat(begun.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        waiter.interrupt();
        assertThat(get(failure)).isInstanceOf(NotAppliedException.class).hasMessageContaining("interrupted");
        waiter.join();
        assertThat(held.release()).isTrue();
        await().atMost(PATIENCE).until(() -> !one.isLocked(name));
    }

    @Test
    @Tag("case-74")
    void servesWaitersInTheOrderOfArrivalWhereItSaysSo() throws Exception {
        assumeThat(one.supports(Capability.FAIRNESS) && one.supports(Capability.INSPECTION))
                .as("this service promises no order")
                .isTrue();
        LockLease held = one.acquire(name, LONG);
        List<Integer> order = new ArrayList<>();
        List<CompletableFuture<?>> done = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            int waiter = i;
            done.add(open().acquireAsync(name, LONG, PATIENCE).thenCompose(lease -> {
                synchronized (order) {
                    order.add(waiter);
                }
                return lease.releaseAsync();
            }));
            await().atMost(PATIENCE).until(() -> one.describe(name).waiters().size() == waiter + 1);
        }
        assertThat(held.release()).isTrue();
        for (CompletableFuture<?> each : done) {
            get(each);
        }
        assertThat(order).containsExactly(0, 1, 2, 3, 4);
    }
}
