package io.balsa.discovery;

import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** An instance is registered while its discovery closes. */
class RegistrationsRaceTest extends RaceTest {
    private final ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);

    @Override
    protected void scenario(Threads threads) {
        Registry registry = new Registry();
        // Without heartbeats it needs no timer.
        Registrations registrations = new Registrations(registry, null);
        threads.execute(() -> {
            var unused = registrations.register(instance);
        });
        CompletableFuture<Void> closed = registrations.deregisterAll();
        threads.join();

        check(closed.isDone() && !registry.hasInstance, "A close leaves no instance registered.");
    }

    private static final class Registry implements RegistryBackend {
        private volatile boolean hasInstance;

        @Override
        public Optional<Duration> heartbeat() {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<Void> register(ServiceInstance instance) {
            hasInstance = true;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Boolean> deregister(String service, String id) {
            hasInstance = false;
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public String name() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Set<Capability> capabilities() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Duration requestTimeout() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Boolean> renew(ServiceInstance instance) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<InstanceList> list(ServiceSelection selection, ReadConsistency consistency) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Registration watch(ServiceSelection selection, RegistryListener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }
    }
}
