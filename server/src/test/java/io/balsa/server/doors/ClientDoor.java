package io.balsa.server.doors;

import static io.balsa.server.doors.SessionDoor.TTL;
import static io.balsa.server.doors.SessionDoor.refusing;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The {@link StateClient} of a Java application, which has no session. */
public record ClientDoor(StateClient client) implements Door {
    @Override
    public void put(String key, String value) {
        refusing(() -> client.keyValues().put(key, value));
    }

    @Override
    public Optional<String> get(String key) {
        return refusing(() -> client.keyValues().get(key).map(KeyValue::text));
    }

    @Override
    public void put(String key, String value, Duration ttl) {
        refusing(() -> client.keyValues().put(key, value, Lifetime.of(ttl)));
    }

    @Override
    public boolean update(String key, String value) {
        return SessionDoor.update(client.keyValues(), key, value);
    }

    @Override
    public boolean replace(String key, String expected, String value, String other) {
        return SessionDoor.replace(client, key, expected, value, other);
    }

    @Override
    public AutoCloseable watch(String prefix, Consumer<String> keys) {
        return SessionDoor.watch(client.keyValues(), prefix, keys);
    }

    @Override
    public Optional<String> lock(String name) {
        return refusing(() -> result(client.acquireLockAsync(LockRequest.exclusive(name, TTL), Optional.empty()))
                .map(grant -> grant.id().toString()));
    }

    @Override
    public boolean release(String lease) {
        return refusing(() -> result(client.releaseLockAsync(LockId.parse(lease))));
    }

    @Override
    public void register(String service, String id) {
        refusing(() -> result(client.registerServiceAsync(ServiceInstance.of(service, id, "localhost", 1), TTL)));
    }

    @Override
    public Set<String> find(String service) {
        return refusing(() -> client.services(service, ReadConsistency.LINEARIZABLE).services().stream()
                .map(found -> found.instance().id())
                .collect(Collectors.toSet()));
    }

    private static <T> T result(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    @Override
    public String toString() {
        return "client without a session";
    }
}
