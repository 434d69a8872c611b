package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.LockInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A read of a lock whose release is still in flight. The test gives each response. */
class ReadAfterReleaseTest {
    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final CompletableFuture<LockInfo> firstRead = new CompletableFuture<>();
    private final CompletableFuture<LockInfo> secondRead = new CompletableFuture<>();

    private CompletableFuture<?> readDuringRelease(String call) {
        session.releases.add(release);
        session.reads.addAll(List.of(firstRead, secondRead));
        assertThat(locks.acquire("orders", Duration.ofHours(1)).releaseAsync()).isNotDone();
        return call.equals("isLocked") ? locks.isLockedAsync("orders") : locks.describeAsync("orders");
    }

    @ParameterizedTest
    @ValueSource(strings = {"isLocked", "describe"})
    void inAnOutageItFailsAfterItsOwnTimeout(String call) {
        CompletableFuture<?> result = readDuringRelease(call);
        assertThat(session.reads).as("its timeout runs already").containsExactly(secondRead);

        release.completeExceptionally(new NotAppliedException("the release timed out"));
        assertThat(result).isNotDone();
        NotAppliedException timeout = new NotAppliedException("the read timed out");
        firstRead.completeExceptionally(timeout);
        assertThat(result.exceptionNow()).isSameAs(timeout);
    }

    @ParameterizedTest
    @CsvSource({"isLocked, true", "isLocked, false", "describe, true"})
    void itsResultIsReadAfterTheRelease(String call, boolean releaseSucceeds) {
        CompletableFuture<?> result = readDuringRelease(call);
        firstRead.complete(LockInfo.free("orders"));
        assertThat(session.reads).containsExactly(secondRead);

        if (releaseSucceeds) {
            release.complete(true);
        } else {
            release.completeExceptionally(new NotAppliedException("the release failed"));
        }
        assertThat(result).isNotDone();
        secondRead.complete(LockInfo.free("orders"));
        assertThat(result).isCompleted();
    }
}
