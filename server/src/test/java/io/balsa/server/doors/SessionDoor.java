package io.balsa.server.doors;

import static io.balsa.statemachine.transaction.Transactions.key;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.TransactionClient;
import io.balsa.statemachine.transaction.Transactions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The {@link Session} of a Java application. */
public record SessionDoor(Session session) implements Door {
    static final Duration TTL = Duration.ofMinutes(1);

    @Override
    public void put(String key, String value) {
        refusing(() -> session.keyValues().put(key, value));
    }

    @Override
    public Optional<String> get(String key) {
        return refusing(() -> session.keyValues().get(key).map(KeyValue::text));
    }

    @Override
    public void put(String key, String value, Duration ttl) {
        refusing(() -> session.keyValues().put(key, value, Lifetime.of(ttl)));
    }

    @Override
    public boolean update(String key, String value) {
        return update(session.keyValues(), key, value);
    }

    static boolean update(KeyValues values, String key, String value) {
        try {
            refusing(() -> values.put(key, value, Lifetime.keep()));
            return true;
        } catch (NoSuchKeyException _) {
            return false;
        }
    }

    @Override
    public boolean replace(String key, String expected, String value, String other) {
        return replace(session, key, expected, value, other);
    }

    static boolean replace(TransactionClient client, String key, String expected, String value, String other) {
        return refusing(() -> client.transaction()
                .when(key(key).hasValue(expected))
                .then(Transactions.put(key, value), Transactions.put(other, value))
                .commit()
                .succeeded());
    }

    @Override
    public AutoCloseable watch(String prefix, Consumer<String> keys) {
        return watch(session.keyValues(), prefix, keys);
    }

    static AutoCloseable watch(KeyValues values, String prefix, Consumer<String> keys) {
        return refusing(() -> values.watch(
                KeyRange.of(prefix), changes -> changes.changes().forEach(change -> keys.accept(change.key()))));
    }

    @Override
    public Optional<String> lock(String name) {
        return refusing(
                () -> session.locks().acquire(LockRequest.exclusive(name, TTL)).map(grant -> grant.id()
                        .toString()));
    }

    @Override
    public boolean release(String lease) {
        return refusing(() -> session.locks().release(LockId.parse(lease)));
    }

    @Override
    public void register(String service, String id) {
        refusing(() -> session.services().register(ServiceInstance.of(service, id, "localhost", 1)));
    }

    @Override
    public Set<String> find(String service) {
        return refusing(() -> session.services().discover(service, ReadConsistency.LINEARIZABLE).services().stream()
                .map(found -> found.instance().id())
                .collect(Collectors.toSet()));
    }

    /** The two exceptions by which the Java API refuses input. */
    static <T> T refusing(Supplier<T> request) {
        try {
            return request.get();
        } catch (InvalidRequestException | IllegalArgumentException refused) {
            throw new RefusedException(refused.getMessage());
        }
    }

    @Override
    public String toString() {
        return "session";
    }
}
