package io.balsa.server.command.perf;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The sessions of {@code perf}, and their requests. Every key, lock and instance belongs to a session, so the cluster removes it however the command
 * exits. Used by one thread.
 */
final class PerfClients implements AutoCloseable {
    private static final int KEYS = 256;
    private static final int VALUE_BYTES = 256;
    private static final Duration LOCK_TTL = Duration.ofSeconds(15);

    /** Never resolves (RFC 6761), in case a client of all services sees an instance. */
    private static final String HOST = "balsa-perf.invalid";

    /** What can be measured. */
    enum Kind {
        LOCK,
        PUT,
        READ,
        REGISTER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final String prefix;
    private final byte[] value = new byte[VALUE_BYTES];
    private final List<Session> sessions = new ArrayList<>();

    /** Numbers the requests, so that none meets a lock that a failed one has left. */
    private long requests;

    PerfClients(String prefix) {
        this.prefix = prefix;
        // Zeros would flatter a cluster that compresses.
        ThreadLocalRandom.current().nextBytes(value);
    }

    /** Takes ownership of a session. */
    void add(Session session) {
        sessions.add(session);
    }

    /** Sends one request and throws its failure, so that a missing permission or a full state shows before any load. */
    void prepare(Kind kind) {
        if (kind == Kind.READ) {
            sessions.get(0).keyValues().put(prefix + kind, value, Lifetime.session());
        }
        try {
            start(kind, () -> {}).join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    /** See {@link PerfLoad.Operation}. */
    CompletableFuture<?> start(Kind kind, Runnable responded) {
        long number = requests++;
        Session session = sessions.get((int) (number % sessions.size()));
        return switch (kind) {
            case LOCK -> lock(session, prefix + number, responded);
            case PUT ->
                session.keyValues()
                        .putAsync(prefix + (number % KEYS), value, Lifetime.session())
                        .thenRun(responded);
            case READ ->
                session.keyValues()
                        .getAsync(prefix + kind, ReadConsistency.LINEARIZABLE)
                        .thenRun(responded);
            case REGISTER -> register(session, prefix + "service", Long.toString(number), responded);
        };
    }

    private static CompletableFuture<?> lock(Session session, String name, Runnable responded) {
        return session.locks().acquireAsync(name, LOCK_TTL, Duration.ZERO).thenCompose(result -> {
            LockGrant grant = result.orElseThrow(() -> new NotAppliedException("lock " + name + " was not granted"));
            responded.run();
            return session.locks().releaseAsync(grant.id());
        });
    }

    private static CompletableFuture<?> register(Session session, String service, String id, Runnable responded) {
        return session.services()
                .registerAsync(new ServiceInstance(service, id, HOST, 1, Map.of(), "", ServiceStatus.HEALTHY))
                .thenRun(responded)
                .thenCompose(registered -> session.services().deregisterAsync(service, id));
    }

    /** Closes all sessions at once, since each may wait for a cluster that is gone. */
    @Override
    public void close() {
        sessions.stream().map(Session::closeAsync).toList().forEach(CompletableFuture::join);
    }
}
