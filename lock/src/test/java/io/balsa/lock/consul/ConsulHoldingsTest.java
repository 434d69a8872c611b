package io.balsa.lock.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.consul.MissingPermissionException;
import io.balsa.lock.backend.Holding;
import io.balsa.statemachine.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kiwiproject.consul.ConsulException;

/** The limit that the lock delay sets on leases, with a manual clock. Each session is named after its lock. */
class ConsulHoldingsTest {
    private static final Duration TTL = Duration.ofHours(1);

    private final ManualTime time = new ManualTime(true);
    private final Set<String> atConsul = new HashSet<>();
    private final List<String> lost = new ArrayList<>();
    private ConsulHoldings holdings = open(15);
    private Supplier<CompletableFuture<Void>> consul = ConsulHoldingsTest::up;
    private boolean mayList = true;
    private int reads;

    private static CompletableFuture<Void> up() {
        return CompletableFuture.completedFuture(null);
    }

    private static CompletableFuture<Void> down() {
        return CompletableFuture.failedFuture(new ConsulException("no agent"));
    }

    private ConsulHoldings open(int lockDelaySeconds) {
        return new ConsulHoldings(
                Duration.ofSeconds(lockDelaySeconds),
                lock -> read(Optional.of(lock).filter(atConsul::contains)),
                () -> mayList
                        ? read(Set.copyOf(atConsul))
                        : CompletableFuture.failedFuture(
                                new MissingPermissionException("key:list", new ConsulException("denied"))),
                time,
                time);
    }

    private <T> CompletableFuture<T> read(T value) {
        reads++;
        return consul.get().thenApply(responded -> value);
    }

    private Holding hold(String lock, Duration ttl) {
        Holding holding = new Holding(lock, lock, 1, ttl, time.nanoTime());
        atConsul.add(lock);
        holdings.watch(holding, () -> lost.add(lock));
        return holding;
    }

    private void holdMany(int locks) {
        IntStream.range(0, locks).forEach(i -> hold("lock" + i, TTL));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void leasesSurviveAnOutageOfTenSecondsWheneverItBeginsButNotOfALockDelay(int locks) {
        holdMany(locks);
        for (int upMillis = 1_000; upMillis < 7_000; upMillis += 70) {
            consul = ConsulHoldingsTest::down;
            time.advanceMillis(10_000);
            consul = ConsulHoldingsTest::up;
            time.advanceMillis(upMillis);
        }
        assertThat(lost).isEmpty();
        consul = CompletableFuture::new;
        reads = 0;
        time.advanceMillis(14_900);
        assertThat(lost).hasSize(locks);
        assertThat(reads).isOne();
    }

    @Test
    void aConfirmationCountsFromItsRequestAndRevivesNoLease() {
        Holding holding = hold("a", TTL);
        CompletableFuture<Void> slow = new CompletableFuture<>();
        consul = () -> slow;
        time.advanceMillis(13_000);
        slow.complete(null);
        assertThat(holdings.remaining(holding)).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(5));
        time.suspendMillis(5_000);
        holdings.confirm("a", time.nanoTime());
        assertThat(holdings.remaining(holding)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2, true", "20, true", "20, false"})
    void onlyARevokedLeaseIsLost(int locks, boolean tokenMayList) {
        mayList = tokenMayList;
        holdMany(locks);
        time.advanceMillis(60_000);
        atConsul.remove("lock1");
        time.advanceMillis(3_000);
        assertThat(lost).containsExactly("lock1");
    }

    @ParameterizedTest
    @CsvSource({"0, 600", "2, 600", "15, 15", "60, 30"})
    void aLockDelayThatIsTinyOrCoversTheTtlSetsNoLimit(int lockDelaySeconds, int ttlSeconds) {
        holdings = open(lockDelaySeconds);
        Holding holding = hold("a", Duration.ofSeconds(ttlSeconds));
        time.advanceMillis(holding.ttl().toMillis());
        assertThat(holdings.remaining(holding)).isGreaterThan(holding.ttl());
        assertThat(holdings.isStale(holding)).isFalse();
        assertThat(reads).isZero();
    }
}
