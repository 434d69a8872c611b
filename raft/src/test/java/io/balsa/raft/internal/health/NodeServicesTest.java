package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NodeServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeServicesTest {
    private final List<Runnable> checks = new ArrayList<>();
    private final CheckedServices services = new CheckedServices(NodeId.of("n1"), checks::add);

    private void pass(int seconds) {
        services.pass(TimeUnit.SECONDS.toNanos(seconds));
    }

    private List<String> warnings() {
        return Reading.findings(services.readings()).stream()
                .map(Health.Finding::detail)
                .toList();
    }

    private List<String> afterNextCheck() {
        pass(10);
        checks.remove(0).run();
        return warnings();
    }

    @Test
    void aComponentIsFoundByNameAndType() {
        services.register("mail", "first");
        services.register("mail", "second");
        pass(60);
        assertThat(checks).isEmpty();
        assertThat(services.get("mail", CharSequence.class)).contains("second");
        assertThatThrownBy(() -> services.get("mail", Long.class)).hasMessageContaining("is a java.lang.String");
        assertThatThrownBy(() -> services.register(" ", "x")).hasMessageContaining("blank");
        assertThatThrownBy(() -> services.configureChecks(Duration.ZERO, Duration.ZERO, 1))
                .hasMessageContaining("positive");
        assertThat(services.unregister("mail")).isTrue();
        assertThat(services.get("mail", Object.class)).isEmpty();
    }

    @Test
    void onlyConsecutiveFailuresReachTheThreshold() {
        Iterator<Boolean> results = List.of(false, true, false).iterator();
        services.configureChecks(Duration.ofSeconds(10), Duration.ofSeconds(5), 2);
        services.register("mail", (NodeServices.HealthChecker) results::next);
        for (int i = 0; i < 3; i++) {
            assertThat(afterNextCheck()).isEmpty();
        }
        pass(9);
        assertThat(checks).isEmpty();
        assertThat(afterNextCheck())
                .singleElement()
                .asString()
                .contains("'mail'", "throws java.util.NoSuchElementException");
    }

    @Test
    void aHungCheckIsNotRepeatedAndWarnsUntilOneIsInTime() {
        services.register("mail", "x", () -> true);
        pass(0);
        pass(4);
        assertThat(warnings()).isEmpty();
        pass(60);
        assertThat(checks).hasSize(1);
        assertThat(afterNextCheck()).singleElement().asString().endsWith("has not returned within 5 s");
        assertThat(afterNextCheck()).isEmpty();
    }
}
