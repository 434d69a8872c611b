package io.balsa.raft.internal.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.memory.MovableClock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DriverTimeTest {
    private long nowNanos = Long.MAX_VALUE - TimeUnit.MILLISECONDS.toNanos(300);
    private final DriverTime time = new DriverTime(() -> nowNanos, 500);

    @BeforeEach
    void begin() {
        time.begin();
    }

    private void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void rest(long millis) {
        time.rests(nowNanos, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void ticksAreWholeMillisecondsAndLoseNothing() {
        nowNanos += 999_999;
        assertThat(time.takeTick(nowNanos)).isNull();
        nowNanos += 1_000_002;
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(2));
        nowNanos += 999_999;
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(1));
    }

    @Test
    void aRestIsNoPauseAndNeitherIsAUsualDelay() {
        rest(400);
        pass(425);
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(425));
        pass(25);
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(25));
    }

    @Test
    void aTickAfterTheExpectedTimeIsAPause() {
        long awake = time.awakeNanos();
        rest(400);
        pass(2_000);
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(2_000, 1_600));
        assertThat(time.awakeNanos() - awake).isEqualTo(TimeUnit.MILLISECONDS.toNanos(400));
    }

    @Test
    void whatATestAddsToTheClockIsAPauseAlsoDuringARest() {
        MovableClock clock = new MovableClock();
        DriverTime moved = new DriverTime(clock, 500);
        clock.stop();
        clock.goOn(TimeUnit.SECONDS.toNanos(5));
        moved.begin();
        long before = moved.tickedNanos();
        moved.rests(before, TimeUnit.MINUTES.toNanos(1));
        clock.goOn(TimeUnit.SECONDS.toNanos(20));
        // By a reading that is later by 30 ms of real time.
        Input.Tick tick = moved.takeTick(before + TimeUnit.MILLISECONDS.toNanos(20_030));
        assertThat(tick).isEqualTo(new Input.Tick(20_030, 20_000));
    }

    @Test
    void anArrivalEndsTheSleepEarly() {
        rest(400);
        pass(100);
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(100));
        pass(300);
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(300, 275));
    }

    /** Otherwise a driver that is always late would never reach a timeout. */
    @Test
    void ofEachPauseALittleCounts() {
        rest(1);
        pass(1_000);
        assertThat(time.takeTick(nowNanos)).isEqualTo(new Input.Tick(1_000, 975));
    }

    @Test
    void theLastHalfOfATimeoutIsMadeOfShortRests() {
        assertThat(time.restMillis(900)).isEqualTo(650);
        assertThat(time.restMillis(251)).isEqualTo(1);
        assertThat(time.restMillis(250)).isEqualTo(25);
        assertThat(time.restMillis(3)).isEqualTo(3);
        assertThat(new DriverTime(() -> nowNanos, 10).restMillis(5)).isEqualTo(1);
    }
}
