package io.balsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RegistrationsTest {
    @Test
    void undoingARegistrationWithAnUnknownOutcomeLeavesTheSuccessor() {
        FakeRegistry registry = new FakeRegistry(null);
        ServiceInstance successor = ServiceInstance.of("orders", "o1", "10.0.0.2", 80);
        try (ThreadTimer timer = new ThreadTimer("heartbeats")) {
            Registrations registrations = new Registrations(registry, timer);
            registry.fail(new OutcomeUnknownException("no response"));
            assertThat(registrations.register(ServiceInstance.of("orders", "o1", "10.0.0.1", 80)))
                    .isCompletedExceptionally();
            registry.fail(null);
            registry.put(successor);

            assertThat(registrations.deregister("orders", "o1")).isCompletedWithValue(false);
            assertThat(registry.instances()).containsExactly(successor);
            assertThat(registrations.deregister("orders", "o1"))
                    .as("as an operator")
                    .isCompletedWithValue(true);
        }
    }

    @Test
    void aLongQueueOfRequestsThatCompleteAtOnceDoesNotOverflowTheStack() {
        FakeRegistry registry = new FakeRegistry(null);
        ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);
        try (ThreadTimer timer = new ThreadTimer("heartbeats")) {
            Registrations registrations = new Registrations(registry, timer);
            registry.holdBack();
            CompletableFuture<Void> last = null;
            for (int i = 0; i < 10_000; i++) {
                last = registrations.register(instance);
            }

            registry.release();

            assertThat(last).isCompleted();
            assertThat(registrations.deregisterAll()).isCompleted();
            assertThat(registry.instances()).isEmpty();
        }
    }
}
