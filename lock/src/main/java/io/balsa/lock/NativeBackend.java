package io.balsa.lock;

import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Locks;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The locks of a Balsa cluster, over a session that the application opened and closes. */
// A lock that can't be given back ends with its TTL.
@SuppressWarnings("FutureReturnValueIgnored")
final class NativeBackend implements LockBackend {
    /** Builds the request for an acquisition. */
    @FunctionalInterface
    interface Form {
        LockRequest request(String key, Duration ttl);
    }

    /** How much of a key one holder gets. */
    enum Grant {
        EXCLUSIVE,
        READ,
        SOME_PERMITS,
        ALL_PERMITS
    }

    private static final Set<Capability> CAPABILITIES = Set.of(Capability.values());

    private final Session session;
    private final Locks locks;
    private final Grant grant;
    private final Form form;
    private final SessionEnd end;

    /** Creates a backend of exclusive locks. */
    NativeBackend(Session session) {
        this(session, Grant.EXCLUSIVE, LockRequest::exclusive);
    }

    NativeBackend(Session session, Grant grant, Form form) {
        this.session = Objects.requireNonNull(session, "session");
        this.locks = session.directLocks();
        this.end = new SessionEnd(session);
        this.grant = grant;
        this.form = form;
    }

    Session session() {
        return session;
    }

    Grant grant() {
        return grant;
    }

    /** See {@link SessionEnd#beforeClose}. */
    void beforeSessionClose(SessionWork.Kind kind, Supplier<CompletableFuture<?>> stop, BooleanSupplier isOfCaller) {
        end.beforeClose(kind, stop, isOfCaller);
    }

    @Override
    public String name() {
        return "native";
    }

    @Override
    public Set<Capability> capabilities() {
        return CAPABILITIES;
    }

    @Override
    public boolean isExclusive() {
        return grant == Grant.EXCLUSIVE;
    }

    @Override
    public CompletableFuture<Optional<Holding>> acquire(String key, Duration ttl, Duration wait) {
        CompletableFuture<Optional<LockGrant>> asked =
                locks.acquireAsync(form.request(key, ttl).waiting(wait));
        CompletableFuture<Optional<Holding>> result = new CompletableFuture<>();
        result.whenComplete((holding, failure) -> asked.cancel(false));
        asked.thenApply(granted -> granted.map(NativeBackend::holding)).whenComplete((holding, failure) -> {
            if (!Futures.complete(result, holding, failure) && failure == null) {
                holding.ifPresent(this::releaseInBackground);
            }
        });
        return result;
    }

    private static Holding holding(LockGrant grant) {
        return new Holding(grant.name(), grant.id().toString(), grant.token(), grant.ttl(), grant.sentNanos());
    }

    @Override
    public CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl) {
        return locks.renewAsync(LockId.parse(holding.id()), ttl).handle((renewed, failure) -> {
            if (failure == null) {
                return renewed.map(NativeBackend::holding);
            }
            if (remaining(holding).isZero()) {
                // The session is over, so another attempt can't succeed.
                throw new SessionExpiredException("lock '" + holding.key() + "' is lost: its session ended");
            }
            throw LockFutures.requestFailure(failure);
        });
    }

    @Override
    public CompletableFuture<Boolean> release(Holding holding) {
        return locks.releaseAsync(LockId.parse(holding.id()));
    }

    /** Retries a release for as long as the session of the holding lives. */
    void releaseInBackground(Holding holding) {
        if (!remaining(holding).isZero()) {
            locks.releaseInBackground(LockId.parse(holding.id()));
        }
    }

    @Override
    public CompletableFuture<Boolean> isLocked(String key) {
        return locks.showAsync(key).thenApply(LockInfo::isHeld);
    }

    @Override
    public CompletableFuture<LockDescription> describe(String key) {
        return locks.showAsync(key).thenApply(NativeBackend::description);
    }

    private static LockDescription description(LockInfo info) {
        List<LockDescription.Holder> holders = info.holders().stream()
                .map(holder -> new LockDescription.Holder(
                        holder.clientName(),
                        holder.id().toString(),
                        OptionalLong.of(holder.id().token()),
                        Optional.of(holder.held()),
                        Optional.of(holder.remaining())))
                .toList();
        List<LockDescription.Waiter> waiters = info.waiters().stream()
                .map(waiter -> new LockDescription.Waiter(waiter.clientName()))
                .toList();
        return new LockDescription(info.name(), holders, waiters);
    }

    @Override
    public Duration remaining(Holding holding) {
        return session.remaining(bondOf(holding));
    }

    @Override
    public Registration onEnd(Holding holding, Runnable listener) {
        return end.tell(bondOf(holding), listener);
    }

    /** The part of the lock's id that names its session. Parses no more, because leases call this at each check. */
    private static LockId bondOf(Holding holding) {
        String id = holding.id();
        return new LockId(holding.key(), Long.parseUnsignedLong(id, 0, id.indexOf('-'), 10), 0, 0);
    }

    @Override
    public Executor gathering(Executor callers) {
        return session.gathering(callers);
    }

    /** The machine whose clock measures the holdings. */
    ClientMachine machine() {
        return SessionMachines.of(session);
    }

    /** How many holdings listen for the end of the session. */
    int bound() {
        return end.size();
    }

    /** Leaves the session open, because it belongs to the application. */
    @Override
    public void close() {
        end.close();
    }
}
