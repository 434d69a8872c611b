package io.balsa.raft.internal.network.connection;

import static io.balsa.raft.internal.network.connection.ReadQuota.MAX_BYTES;
import static io.balsa.raft.internal.network.connection.ReadQuota.MIN_BYTES;
import static io.balsa.raft.internal.network.connection.ReadQuota.TURN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a connection that always has more bytes, as Netty's event loop does. */
// The loop uses the deprecated type of handle.
@SuppressWarnings("deprecation")
class ReadQuotaTest {
    private static final int REQUEST_BYTES = 100;
    private static final int NETTYS_TURN_BYTES = 16 * MAX_BYTES;

    private long nowNanos;
    private final Deque<Runnable> nextRound = new ArrayDeque<>();
    private final FloodQueue floods = new FloodQueue(() -> nowNanos, nextRound::add);
    private final ReadQuota quota = new ReadQuota(() -> nowNanos, loop -> floods);
    private final List<Boolean> pauses = new ArrayList<>();
    private final RecvByteBufAllocator.Handle handle = quota.newHandle();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    ReadQuotaTest() {
        channel.config().setRecvByteBufAllocator(quota);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 20_000, 200_000})
    void aTurnOfAFloodTakesAboutItsQuota(long nanosPerRequest) {
        assertThat(enforce()).isSameAs(quota);

        long bytes = settle(REQUEST_BYTES, nanosPerRequest);

        assertThat(bytes / REQUEST_BYTES * nanosPerRequest).isBetween(TURN_NANOS / 2, 5 * TURN_NANOS / 4);
    }

    @Test
    void manyFloodsShareARound() {
        enforce();
        long roundNanos = 0;

        for (int i = 0; i < 10; i++) {
            long beganNanos = nowNanos;
            quota.endTurn(turn(REQUEST_BYTES, 20_000) / REQUEST_BYTES);
            roundNanos = 200 * (nowNanos - beganNanos);
            nowNanos = beganNanos + roundNanos;
        }

        assertThat(roundNanos).isBetween(ReadQuota.ROUND_NANOS / 4, 2 * ReadQuota.ROUND_NANOS);
    }

    @Test
    void thePauseAfterABurstIsNoRound() {
        enforce();
        settle(REQUEST_BYTES, 100);

        for (int i = 0; i < 2; i++) {
            handle.reset(channel.config());
            for (int read : new int[] {MAX_BYTES, 5_000}) {
                handle.attemptedBytesRead(MAX_BYTES);
                handle.lastBytesRead(read);
            }
            quota.endTurn(700);
            nowNanos += 100 * ReadQuota.ROUND_NANOS;
        }

        assertThat(handle.guess()).isGreaterThan(MAX_BYTES / 2);
    }

    @Test
    void readsGrowAgainWhenTheHostIsFast() {
        enforce();
        assertThat(settle(REQUEST_BYTES, TURN_NANOS)).isEqualTo(MIN_BYTES);
        nextRound.remove().run();

        assertThat(settle(REQUEST_BYTES, 100)).isEqualTo(NETTYS_TURN_BYTES);
    }

    @Test
    void largeRequestsKeepLargeReadsOnASlowHost() {
        enforce();

        assertThat(settle(MAX_BYTES, 10 * TURN_NANOS)).isEqualTo(MAX_BYTES);
    }

    @Test
    void theConnectionOfAPeerIsNotLimited() {
        turn(REQUEST_BYTES, TURN_NANOS);

        assertThat(turn(REQUEST_BYTES, TURN_NANOS)).isEqualTo(NETTYS_TURN_BYTES);
    }

    @Test
    void aNewFloodOnACrowdedLoopGetsTheSmallestReadAndThenWaits() {
        enforce();
        crowd();

        int bytes = turn(REQUEST_BYTES, 100);
        quota.endTurn(bytes / REQUEST_BYTES);

        assertThat(bytes).isEqualTo(MIN_BYTES);
        assertThat(pauses).containsExactly(true);
        nextRound.remove().run();
        nextRound.remove().run();
        assertThat(pauses).containsExactly(true, false);
    }

    @Test
    void largeRequestsDoNotWaitForFloods() {
        enforce();
        crowd();

        assertThat(settle(MAX_BYTES, 10 * TURN_NANOS)).isEqualTo(MAX_BYTES);
        assertThat(pauses).isEmpty();
    }

    private ReadQuota enforce() {
        return ReadQuota.enforceOn(channel, () -> pauses.add(quota.isPaused()), () -> {});
    }

    private void crowd() {
        floods.pauses(new FloodQueue.Flood(2 * ReadQuota.ROUND_NANOS, () -> {}, () -> {}));
    }

    /** Returns the bytes of the last of several turns. */
    private int settle(int requestBytes, long nanosPerRequest) {
        int bytes = 0;
        for (int i = 0; i < 10; i++) {
            bytes = turn(requestBytes, nanosPerRequest);
            quota.endTurn(bytes / requestBytes);
        }
        return bytes;
    }

    private int turn(int requestBytes, long nanosPerRequest) {
        int bytes = 0;
        handle.reset(channel.config());
        do {
            int read = handle.guess();
            handle.attemptedBytesRead(read);
            handle.lastBytesRead(read);
            handle.incMessagesRead(1);
            bytes += read;
            nowNanos += read * nanosPerRequest / requestBytes;
        } while (handle.continueReading());
        handle.readComplete();
        return bytes;
    }
}
