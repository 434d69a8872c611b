package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A service instance that the cluster checks, as a client sees it. In virtual time. */
class CheckedServicesTest {
    private static final ServiceInstance CHECKED =
            ServiceInstance.of("web", "a", "host", 80).withMetadata(Map.of("check", "tcp"));

    private final VirtualTime time = new VirtualTime();

    @AutoClose("detach")
    private final ClientSession session = ClientSession.openAsync(
                    new VirtualCluster(time).client(), () -> {}, SessionOptions.defaults(), time)
            .join();

    private <T> T get(CompletableFuture<T> future) {
        time.advanceUntil(future::isDone, 30_000);
        assertThat(future).isDone();
        return future.join();
    }

    private RegisteredService listed() {
        return get(session.services().discoverAsync("web", ReadConsistency.LINEARIZABLE))
                .services()
                .get(0);
    }

    private void report(boolean isFailing) {
        assertThat(get(session.services().reportCheckAsync("web", "a", listed().registrationIndex(), isFailing)))
                .isTrue();
    }

    /** Otherwise a program that updates a listed instance would make it unhealthy forever. */
    @Test
    void aFailingCheckDoesNotChangeTheOwnStatusOfTheInstance() {
        get(session.services().registerAsync(CHECKED));
        report(true);
        assertThat(listed().status()).isEqualTo(ServiceStatus.UNHEALTHY);
        assertThat(listed().instance()).isEqualTo(CHECKED);

        get(session.services().registerAsync(listed().instance().withVersion("2")));
        assertThat(listed().status()).as("the check still fails").isEqualTo(ServiceStatus.UNHEALTHY);
        report(false);
        assertThat(listed().status()).isEqualTo(ServiceStatus.HEALTHY);
    }
}
