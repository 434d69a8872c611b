package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulAnswer;
import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.backends.internal.consul.MissingPermissionException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.ConsulException;
import org.kiwiproject.consul.model.ConsulResponse;
import org.kiwiproject.consul.model.kv.Operation;
import org.kiwiproject.consul.model.kv.TxResponse;
import org.kiwiproject.consul.model.kv.Value;
import org.kiwiproject.consul.model.kv.Verb;
import org.kiwiproject.consul.model.session.ImmutableSession;
import org.kiwiproject.consul.model.session.SessionInfo;
import org.kiwiproject.consul.option.ConsistencyMode;
import org.kiwiproject.consul.option.ImmutableQueryOptions;
import org.kiwiproject.consul.option.QueryOptions;

/**
 * The requests to Consul for locks. Methods that return no future block, up to the timeouts of the client. Failures are
 * {@link ConsulException}s, which {@link ConsulFailures} classifies.
 */
final class ConsulRequests {
    /**
     * What Consul does with a session's keys when the session ends. They are deleted, so that unused locks leave no keys behind.
     * Tokens do not depend on old keys.
     */
    private static final String DELETE = "delete";

    /**
     * How long a blocking query waits for a change. The agent adds up to a sixteenth. The sum is below the clients' read timeout.
     */
    private static final int WAIT_SECONDS = 8;

    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    private static final String SESSIONS = "session:write for the agent's node";

    private final Consul client;
    private final Optional<DirectRequests> direct;
    private final ConsulLockOptions options;

    /**
     * A key and its holder.
     *
     * @param session the holder's session; empty if the lock is free
     * @param index Consul's index of the read, to wait for later changes
     */
    record KeyState(Optional<String> session, BigInteger index) {}

    /**
     * The held keys under the prefix.
     *
     * @param index Consul's index of the read, to wait for later changes
     */
    record HeldKeys(Set<String> keys, BigInteger index) {
        private static HeldKeys of(ConsulResponse<List<Value>> answer) {
            // Without keys there is no list.
            List<Value> values = answer.getResponse() == null ? List.of() : answer.getResponse();
            return new HeldKeys(
                    values.stream()
                            .filter(value -> value.getSession().isPresent())
                            .map(Value::getKey)
                            .collect(Collectors.toUnmodifiableSet()),
                    answer.getIndex());
        }
    }

    /** @param direct empty for a client of the application, whose sessions have a health check of the agent's node */
    ConsulRequests(Consul client, Optional<DirectRequests> direct, ConsulLockOptions options) {
        this.client = client;
        this.direct = direct;
        this.options = options;
    }

    /** Opens a session. @return its id */
    String createSession(Duration ttl) {
        String lockDelay = options.lockDelay().toMillis() + "ms";
        return MissingPermissionException.named(
                SESSIONS,
                () -> direct.isPresent()
                        ? direct.get().open(options.owner(), millis(ttl), lockDelay, DELETE)
                        : client.sessionClient()
                                .createSession(ImmutableSession.builder()
                                        .name(options.owner())
                                        .ttl(millis(ttl))
                                        .lockDelay(lockDelay)
                                        .behavior(DELETE)
                                        .build())
                                .getId());
    }

    /** Rounds up, so that Consul's TTL is not shorter than the lease's. */
    private static String millis(Duration ttl) {
        return ttl.plusNanos(999_999).toMillis() + "ms";
    }

    /**
     * Renews a session.
     * @return false if the session is over
     */
    boolean renewSession(String session) {
        try {
            Optional<SessionInfo> renewed = MissingPermissionException.named(
                    SESSIONS, () -> client.sessionClient().renewSession(session));
            return renewed.isPresent();
        } catch (ConsulException e) {
            if (ConsulFailures.status(e) == NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    /** Ends a session. Does nothing if it is already over. */
    void destroySession(String session) {
        MissingPermissionException.named(SESSIONS, () -> {
            client.sessionClient().destroySession(session);
            return null;
        });
    }

    /**
     * Acquires a key for a session, which may have it already. Uses a transaction, because its answer contains the index.
     *
     * @return the index in Consul's log of the write that acquired the key
     * @throws ConflictException if the session did not get it
     */
    long lock(String key, String session) {
        Operation lock = Operation.builder(Verb.LOCK)
                .key(key)
                .value(options.owner())
                .session(session)
                .build();
        TxResponse answer = transact(
                key, () -> client.keyValueClient().performTransaction(lock).getResponse());
        return answer.results().get(0).values().iterator().next().getModifyIndex();
    }

    /**
     * Like {@link #unlock}, for a caller that needs to know whether the lock was lost before. OkHttp sends a request again if its connection breaks,
     * and the second copy finds the key gone that the first one has deleted.
     */
    boolean release(String key, String session) {
        if (direct.isEmpty()) {
            // The application's client does not tell how often it has sent a request.
            boolean wasHeld = readCertainly(key).session().equals(Optional.of(session));
            return unlock(key, session) || wasHeld;
        }
        AtomicInteger copies = new AtomicInteger();
        // A session that is alive has lost its key only to this request, or to an operator.
        return isUnlocked(key, () -> direct.get().unlock(key, session, copies::incrementAndGet))
                || (copies.get() > 1 && renewSession(session));
    }

    /**
     * Releases a key. Does not end the session for that, because that would start a lock delay.
     * @return whether the session had the key when the last copy of the request arrived
     */
    boolean unlock(String key, String session) {
        return isUnlocked(key, () -> client.keyValueClient()
                .performTransaction(
                        Operation.builder(Verb.CHECK_SESSION)
                                .key(key)
                                .session(session)
                                .build(),
                        Operation.builder(Verb.DELETE).key(key).build()));
    }

    private static boolean isUnlocked(String key, Runnable request) {
        try {
            transact(key, () -> {
                request.run();
                return null;
            });
            return true;
        } catch (ConflictException e) {
            if (e.says("check session") || e.says("session check")) {
                return false;
            }
            throw e;
        }
    }

    private static <T> T transact(String key, Supplier<T> request) {
        String permission = "key:write for '" + key + "'";
        try {
            return MissingPermissionException.named(permission, request);
        } catch (ConsulException e) {
            if (ConsulFailures.status(e) != CONFLICT) {
                throw e;
            }
            ConflictException conflict = new ConflictException(e);
            throw conflict.isDenied() ? new MissingPermissionException(permission, conflict) : conflict;
        }
    }

    /** Reads a key from the leader. That is enough to decide whether to try. */
    KeyState read(String key) {
        return read(key, ConsistencyMode.DEFAULT);
    }

    /** Reads a key, confirmed by a majority of the servers. */
    KeyState readCertainly(String key) {
        return read(key, ConsistencyMode.CONSISTENT);
    }

    /** The sessions that hold a key under the prefix, confirmed by a majority of the servers. */
    Set<String> holders() {
        QueryOptions query = ImmutableQueryOptions.builder()
                .consistencyMode(ConsistencyMode.CONSISTENT)
                .build();
        return client.keyValueClient().getValues(options.prefix(), query).stream()
                .flatMap(value -> value.getSession().stream())
                .collect(Collectors.toSet());
    }

    private KeyState read(String key, ConsistencyMode mode) {
        QueryOptions query =
                ImmutableQueryOptions.builder().consistencyMode(mode).build();
        return MissingPermissionException.named("key:read for '" + key + "'", () -> client.keyValueClient()
                        .getConsulResponseWithValue(key, query))
                .map(answer -> new KeyState(answer.getResponse().getSession(), answer.getIndex()))
                .orElse(new KeyState(Optional.empty(), BigInteger.ZERO));
    }

    /** Completes on a network thread when a key has changed since an index, or after {@value #WAIT_SECONDS} s. */
    CompletableFuture<?> awaitChange(String key, BigInteger index) {
        ConsulAnswer<Optional<Value>> answer = new ConsulAnswer<>();
        client.keyValueClient().getValue(key, blocking(index), answer);
        return answer;
    }

    /**
     * Completes on a network thread when any key under the prefix has changed since an index, or after {@value #WAIT_SECONDS} s.
     */
    CompletableFuture<HeldKeys> awaitAnyChange(BigInteger index) {
        ConsulAnswer<List<Value>> answer = new ConsulAnswer<>();
        client.keyValueClient().getValues(options.prefix(), blocking(index), answer);
        return answer.thenApply(HeldKeys::of);
    }

    private static QueryOptions blocking(BigInteger index) {
        return QueryOptions.blockSeconds(WAIT_SECONDS, index).build();
    }
}
