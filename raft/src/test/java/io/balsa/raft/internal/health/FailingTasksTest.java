package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.RepeatedFailure;
import io.balsa.raft.port.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the failure of a background task is a warning. */
class FailingTasksTest {
    private final CheckedServices services = new CheckedServices(NodeId.of("n1"), Runnable::run);
    private final AtomicLong nanos = new AtomicLong();
    private final RepeatedFailure task = new RepeatedFailure(nanos::get, Duration.ofSeconds(10));

    private List<Health.Finding> afterSeconds(int seconds) {
        long elapsed = Duration.ofSeconds(seconds).toNanos();
        nanos.addAndGet(elapsed);
        services.pass(elapsed);
        return Reading.findings(services.readings());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLastingFailureIsAWarningUntilTheTaskSucceedsOrStops(boolean succeeds) {
        services.register("task", task);
        task.failed("can't write");
        assertThat(afterSeconds(5)).isEmpty();
        task.failed("can't write: disk full");
        assertThat(afterSeconds(1)).isEmpty();
        assertThat(afterSeconds(2))
                .containsExactly(
                        new Health.Finding(NodeId.of("n1"), "service", false, "node n1 can't write: disk full"));
        if (succeeds) {
            task.succeeded();
        }
        assertThat(afterSeconds(succeeds ? 1 : 7)).isEmpty();
    }
}
