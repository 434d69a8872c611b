package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster comes back without its data, and another client repeats what the first one did. So all their numbers are equal. */
class LostDataTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final SessionOptions OPTIONS =
            SessionOptions.builder().ttl(MINUTE).build();

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);

    @BeforeEach
    void bootstrap() {
        cluster.useNewestFormat(1);
    }

    private void loseData() {
        cluster.wipe();
        cluster.useNewestFormat(2);
    }

    private Session open() {
        return time.await(Session.overAsync(cluster.client(), OPTIONS, () -> {}, time));
    }

    private StateClient withoutSession() {
        return StateClient.over(cluster.client(), OPTIONS, time);
    }

    private LockGrant acquire(Session session) {
        return time.await(session.locks().acquireAsync("lock", MINUTE, Duration.ZERO))
                .orElseThrow();
    }

    private long put(KeyValues keys, String key) {
        return time.await(keys.putAsync(key, new byte[1]));
    }

    @Test
    void aSessionIsLostAlthoughItsIdExistsAndItsLockIdNamesNoOtherLock() {
        Session first = open();
        LockGrant stale = acquire(first);
        List<SessionState> states = new ArrayList<>();
        first.addListener(states::add);
        loseData();
        Session second = open();
        LockGrant held = acquire(second);
        assertThat(List.of(held.id().session(), held.token()))
                .containsExactly(stale.id().session(), stale.token());

        assertThatThrownBy(() -> put(first.keyValues(), "key")).hasCauseInstanceOf(SessionExpiredException.class);
        assertThat(first.remaining(stale.id())).isZero();
        assertThat(time.await(first.locks().renewAsync(stale.id(), MINUTE))).isEmpty();
        assertThat(time.await(first.locks().releaseAsync(stale.id()))).isFalse();

        assertThat(states).containsExactly(SessionState.CONNECTED, SessionState.LOST, SessionState.CONNECTED);
        assertThat(time.await(second.locks().renewAsync(held.id(), MINUTE))).isPresent();
        assertThat(time.await(second.keyValues().getAsync("key", ReadConsistency.LINEARIZABLE)))
                .isEmpty();
    }

    @Test
    void aLeaseWithoutAClientCanNeitherBeRenewedNorReleased() {
        StateClient client = withoutSession();
        LockRequest request = LockRequest.exclusive("lock", MINUTE);
        LockId stale = time.await(client.acquireLockAsync(request, Optional.empty()))
                .orElseThrow()
                .id();
        loseData();
        LockId held = time.await(withoutSession().acquireLockAsync(request, Optional.empty()))
                .orElseThrow()
                .id();
        assertThat(List.of(held.session(), held.token())).containsExactly(stale.session(), stale.token());

        assertThat(time.await(client.renewLockAsync(stale))).isEmpty();
        assertThat(time.await(client.releaseLockAsync(stale))).isFalse();
        assertThat(time.await(client.renewLockAsync(held))).isPresent();
    }

    @Test
    void aSessionReadRevealsTheNewGenerationAlthoughItsLogIsLonger() {
        Session first = open();
        put(first.keyValues(), "old");
        long id = first.id();
        loseData();
        Session second = open();
        IntStream.range(0, 5).forEach(i -> put(second.keyValues(), "new"));

        assertThat(time.await(first.keyValues().getAsync("new", ReadConsistency.SESSION)))
                .isPresent();

        assertThat(first.remaining(new LockId("lock", id, 1, 1))).isZero();
    }

    @Test
    void aRevisionOfTheFormerGenerationIsNotComparedInTheNextSession() {
        Session first = open();
        long revision = put(first.keyValues(), "key");
        cluster.cutOff(true);
        time.advance(2 * MINUTE.toMillis());
        loseData();
        cluster.executeAgain(Command.newBuilder().setVersion(1).build());
        cluster.executeAgain(Command.newBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION)
                .setPut(Put.newBuilder().setKey("key"))
                .build());

        CompletableFuture<?> swap =
                first.keyValues().compareAndSetAsync("key", Expected.revision(revision), new byte[2]);
        cluster.cutOff(false);

        assertThatThrownBy(() -> time.await(swap)).hasMessageContaining("the cluster was set up again");
        assertThat(time.await(first.keyValues().getAsync("key", ReadConsistency.LINEARIZABLE))
                        .orElseThrow()
                        .revision())
                .isEqualTo(revision);
    }

    @Test
    void aWatchRestartsWithTheCurrentState() {
        KeyValues keys = withoutSession().keyValues();
        put(keys, "old");
        KeyValueCache cache = KeyValueCache.openInBackground(keys, "");
        time.advance(100);
        assertThat(cache.all()).containsOnlyKeys("old");

        loseData();
        KeyValues other = withoutSession().keyValues();
        put(other, "before the cursor");
        put(other, "after the cursor");
        time.advance(15_000);

        assertThat(cache.all()).containsOnlyKeys("before the cursor", "after the cursor");
    }
}
