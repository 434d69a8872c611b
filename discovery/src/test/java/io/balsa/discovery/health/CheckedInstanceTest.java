package io.balsa.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckedInstanceTest {
    private final ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);
    private final CheckedInstance checked = new CheckedInstance(
            new RegisteredService(instance, 7, 12, false, ""), Optional.of(HealthCheckConfig.defaults()));

    @Test
    void reportsOnlyARowOfEqualResults() {
        for (int i = 0; i < 100; i++) {
            assertThat(checked.count(i % 3 == 0)).as("flapping, check " + i).isEmpty();
        }
        assertThat(checked.count(false)).isEmpty();
        assertThat(checked.count(false)).isEmpty();
        assertThat(checked.count(false)).as("the third").contains(true);
        assertThat(checked.count(false)).as("the registry has not answered yet").isEmpty();
        checked.reported();
        assertThat(checked.count(false)).as("the registry did not take it").contains(true);
        checked.reported();
        checked.update(new RegisteredService(instance, 7, 12, true, ""));
        assertThat(checked.count(false)).as("known by now").isEmpty();
        assertThat(checked.count(true)).isEmpty();
        assertThat(checked.count(true)).isEmpty();
        assertThat(checked.count(true)).contains(false);
    }

    @Test
    void reportsAnotherReasonOnlyIfItLasts() {
        checked.update(new RegisteredService(instance, 7, 12, true, ""));
        checked.registryHas("refused");
        for (int i = 0; i < 10; i++) {
            assertThat(checked.countFailure(i < 5 || i % 2 == 1 ? "refused" : "503"))
                    .isEmpty();
        }
        assertThat(checked.countFailure("503")).isEmpty();
        assertThat(checked.countFailure("503")).isEmpty();
        assertThat(checked.countFailure("503")).contains(true);
        checked.registryHas("503");
        checked.reported();
        assertThat(checked.countFailure("503")).isEmpty();
    }

    @Test
    void failuresBeforeARefusalDoNotCountTowardsTheThreshold() {
        assertThat(checked.countFailure("503")).isEmpty();
        assertThat(checked.countFailure("503")).isEmpty();
        assertThat(checked.refuse()).isEmpty();
        assertThat(checked.countFailure("503")).isEmpty();
        assertThat(checked.countFailure("503")).isEmpty();
        assertThat(checked.countFailure("503")).contains(true);
    }

    @Test
    void anInstanceThatCannotBeCheckedCountsAsFailingNoLonger() {
        assertThat(checked.refuse()).isEmpty();
        checked.update(new RegisteredService(instance, 7, 12, true, ""));
        assertThat(checked.refuse()).contains(false);
    }
}
