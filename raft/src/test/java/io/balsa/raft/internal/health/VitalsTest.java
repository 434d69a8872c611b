package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts that need several busy members, or a validator. The simulator has the others. */
class VitalsTest {
    private static final long MILLI = 1_000_000;

    private final Activities activities = new Activities();
    private final Vitals vitals = new Vitals(NodeId.of("n1"), Duration.ofMillis(500), activities, List::of);

    private static HealthReport follower(long lagMillis, int busyPercent, boolean isSlow) {
        return new HealthReport(
                0,
                0,
                lagMillis * MILLI,
                busyPercent,
                isSlow,
                false,
                false,
                List.of(),
                ValidatorProbe.Sample.NONE,
                false,
                LeaderWarmup.Summary.NONE,
                false);
    }

    /** An entry arrives each millisecond for 10 s, and waits this long. */
    private void run(long lagMillis, HealthReport peer) {
        for (long now = 1; now <= 10_000; now++) {
            vitals.state.observe(now, Math.max(0, now - lagMillis), now * MILLI);
            if (now * MILLI % Vitals.PERIOD_NANOS == 0) {
                vitals.sample(new Vitals.Period(Vitals.PERIOD_NANOS, true, false, false, false), List.of(peer));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "1, 100"})
    void aLateObservationIsNoLagIfAllWorkWasDone(long done, long lagMillis) {
        vitals.state.observe(1, 0, 0);
        vitals.state.observe(2, 0, 0);
        vitals.state.finished(done, 3 * MILLI);
        vitals.state.observe(2, done, 100 * MILLI);
        assertThat(vitals.state.sample().nanos()).isEqualTo(lagMillis * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"1000, 20, 10, true", "1000, 20, 90, false", "1000, 200, 10, false", "40, 0, 1, false"})
    void aMemberIsSlowOnlyBesideOneThatIsMuchFasterAndHasTimeToSpare(
            long own, long other, int busyPercent, boolean isSlow) {
        run(own, follower(other, busyPercent, false));
        assertThat(vitals.isSlow()).isEqualTo(isSlow);
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 2000, false, true",
        "1000, 1200, false, false",
        "1000, 2000, true, false",
        "10, 2000, false, false"
    })
    void onlyASaturatedLeaderWaitsAndOnlyForAFollowerThatIsNearlyAsFast(
            long own, long other, boolean isSlow, boolean waits) {
        HealthReport follower = follower(other, 100, isSlow);
        run(own, follower);
        assertThat(vitals.shouldWaitFor(follower)).isEqualTo(waits);
    }

    @ParameterizedTest
    @CsvSource({"100, 100, 1, true", "5, 500, 0, true", "100, 100, 50, false", "20, 20, 0, false", "0, 500, 0, false"})
    void aValidatorIsSlowOnlyIfItDelaysCommandsThatAFollowerValidatesMuchFaster(
            long callMillis, long delayMillis, long followerMillis, boolean isSlow) {
        Activities ofFollower = new Activities();
        Vitals follower = new Vitals(NodeId.of("n2"), Duration.ofMillis(500), ofFollower, List::of);
        for (int index = 1; index <= 10; index++) {
            activities.probe().validated(index, callMillis * MILLI, delayMillis * MILLI);
            vitals.state.observe(index, index - 1, index * Vitals.PERIOD_NANOS);
            vitals.state.observe(index, index, index * Vitals.PERIOD_NANOS);
            vitals.sample(
                    new Vitals.Period(Vitals.PERIOD_NANOS, false, false, false, false),
                    List.of(follower.report(index, false, false, List.of())));
            ofFollower
                    .probe()
                    .compared(
                            followerMillis * MILLI,
                            vitals.report(index, false, false, List.of())
                                    .validation()
                                    .nanos());
        }
        assertThat(vitals.isSlow()).isEqualTo(isSlow);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void quickEntriesBetweenSlowCommandsSpeakForAMemberUnlessTheyCarryOnlyTheTime(boolean onlyTime, boolean isSlow) {
        for (int index = 1; index <= 30; index++) {
            boolean isCommand = index % 3 == 0;
            long now = index * Vitals.PERIOD_NANOS;
            vitals.state.observe(index, index - 1, now);
            vitals.state.observe(index, index, now + (isCommand ? 300 : 1) * MILLI);
            vitals.sample(
                    new Vitals.Period(Vitals.PERIOD_NANOS, false, false, false, onlyTime && !isCommand),
                    List.of(follower(1, 1, false)));
        }
        assertThat(vitals.isSlow()).isEqualTo(isSlow);
    }

    @Test
    void aValidatorThatIsAlwaysBusyIsNamedButCausesNoElection() {
        for (int i = 0; i < 100; i++) {
            activities.run(Part.VALIDATOR, true, () -> activities.pass(100 * MILLI));
        }
        assertThat(vitals.findings()).singleElement().matches(Part.VALIDATOR::isNamedBy);
        assertThat(vitals.blocksCommands()).isFalse();
        activities.pass(100 * MILLI);
        assertThat(vitals.findings()).isEmpty();
    }
}
