package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.SessionThreads;
import io.balsa.statemachine.internal.client.parked.ClusterWait;
import io.balsa.statemachine.internal.client.parked.LockAcquisition;
import io.balsa.statemachine.internal.client.parked.LockWatchLoop;
import io.balsa.statemachine.internal.client.reads.PartialList;
import io.balsa.statemachine.internal.client.wire.LockWire;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.LockList;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.LockWatch;
import io.balsa.statemachine.session.Locks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Sends the requests of a session for locks. The leases, and their end with the session, are in the module {@code lock} ({@code
 * BackendLease}).
 */
public final class SessionLocks implements Locks {
    private final Engine engine;
    private final Executor callbacks;

    /** @param callbacks completes the futures of callers */
    public SessionLocks(Engine engine, Executor callbacks) {
        this.engine = engine;
        this.callbacks = callbacks;
    }

    /** The machine by whose clock the session and these locks end. A simulator's runtime names none. */
    public ClientMachine machine() {
        return engine.runtime() instanceof SessionThreads threads ? threads.machine() : ClientMachine.here();
    }

    private <T> CompletableFuture<T> deliver(CompletableFuture<T> internal) {
        return deliver(internal, Function.identity());
    }

    private <T, R> CompletableFuture<R> deliver(CompletableFuture<T> internal, Function<T, R> mapping) {
        return engine.loop().deliver(internal, mapping, callbacks);
    }

    @Override
    public Optional<LockGrant> acquire(LockRequest request) {
        return acquisition(request, Runnable::run).join();
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> acquireAsync(LockRequest request) {
        return ClusterWait.start(() -> acquisition(request, callbacks));
    }

    private LockAcquisition acquisition(LockRequest request, Executor executor) {
        LockAcquisition acquisition = new LockAcquisition(engine, request, executor);
        RequestChecks.command(acquisition.what, command -> command.setAcquireLock(LockWire.acquire(request, 0, 0)))
                .ifPresent(refusal -> {
                    throw refusal;
                });
        return acquisition;
    }

    @Override
    public Optional<LockGrant> renew(LockId id, Duration ttl) {
        return renewed(id, ttl, engine.commands().call(renewOperation(id, ttl)));
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> renewAsync(LockId id, Duration ttl) {
        return deliver(engine.commands().submit(renewOperation(id, ttl)), outcome -> renewed(id, ttl, outcome));
    }

    private Operation renewOperation(LockId id, Duration ttl) {
        RenewLock command = RenewLock.newBuilder()
                .setName(id.name())
                .setOwnerSession(id.session())
                .setHolder(id.holder())
                .setToken(id.token())
                .setTtlMillis(Durations.toMillis(ttl))
                .build();
        return Operation.upkeep("renew lock '" + id.name() + "'", builder -> builder.setRenewLock(command));
    }

    private static Optional<LockGrant> renewed(LockId id, Duration ttl, Outcome outcome) {
        return switch (outcome.result().getOutcomeCase()) {
            case LOCK_GRANTED -> Optional.of(new LockGrant(id, ttl, outcome.sentNanos()));
            case NOT_HOLDER -> Optional.empty();
            default ->
                throw Wire.unexpected(
                        "renew lock '" + id.name() + "'", outcome.result().getOutcomeCase());
        };
    }

    @Override
    public boolean release(LockId id) {
        return released(id, engine.commands().giveBack(releaseOperation(id)));
    }

    @Override
    public CompletableFuture<Boolean> releaseAsync(LockId id) {
        return deliver(engine.commands().submit(releaseOperation(id)), outcome -> released(id, outcome));
    }

    @Override
    public void releaseInBackground(LockId id) {
        Operation release = releaseOperation(id);
        if (!engine.state().isFinal() && release.refusal().isEmpty()) {
            engine.commands().insist(release);
        }
    }

    private static Operation releaseOperation(LockId id) {
        ReleaseLock command = ReleaseLock.newBuilder()
                .setName(id.name())
                .setOwnerSession(id.session())
                .setHolder(id.holder())
                .setToken(id.token())
                .build();
        return Operation.givingBack("release lock '" + id.name() + "'", builder -> builder.setReleaseLock(command));
    }

    private static boolean released(LockId id, Outcome outcome) {
        return switch (outcome.result().getOutcomeCase()) {
            case LOCK_RELEASED -> true;
            case NOT_HOLDER -> false;
            default ->
                throw Wire.unexpected(
                        "release lock '" + id.name() + "'", outcome.result().getOutcomeCase());
        };
    }

    @Override
    public LockInfo show(String name) {
        return engine.commands().await(info(name), "show lock '" + name + "'");
    }

    @Override
    public CompletableFuture<LockInfo> showAsync(String name) {
        return deliver(info(name));
    }

    private CompletableFuture<LockInfo> info(String name) {
        String what = "show lock '" + name + "'";
        return engine.read(
                        ReadConsistency.LINEARIZABLE,
                        query -> query.setGetLock(GetLock.newBuilder().setName(name)),
                        what)
                .thenApply(answer -> {
                    if (!answer.hasLockState()) {
                        throw Wire.unexpected(what, answer.getAnswerCase());
                    }
                    return LockWire.info(name, answer.getLockState(), what);
                });
    }

    @Override
    public List<LockInfo> list(String prefix) {
        return list(prefix, Integer.MAX_VALUE);
    }

    @Override
    public List<LockInfo> list(String prefix, int most) {
        String what = whatList(prefix);
        PartialList<List<LockInfo>> locks = new PartialList<>(what, new ArrayList<>());
        boolean more = most > 0;
        while (more) {
            LockList page = engine.commands().await(page(prefix, lastName(locks.get())), what);
            more = add(page, locks, what) && locks.get().size() < most;
        }
        List<LockInfo> all = locks.get();
        return all.size() > most ? all.subList(0, most) : all;
    }

    @Override
    public CompletableFuture<List<LockInfo>> listAsync(String prefix) {
        return deliver(rest(prefix, new PartialList<>(whatList(prefix), new ArrayList<>())));
    }

    private CompletableFuture<List<LockInfo>> rest(String prefix, PartialList<List<LockInfo>> locks) {
        return page(prefix, lastName(locks.get()))
                .thenCompose(page -> add(page, locks, whatList(prefix))
                        ? rest(prefix, locks)
                        : CompletableFuture.completedFuture(locks.get()));
    }

    private CompletableFuture<LockList> page(String prefix, String afterName) {
        return LockPages.ask(
                engine,
                ListLocks.newBuilder().setPrefix(prefix).setAfterName(afterName).build());
    }

    private static String lastName(List<LockInfo> locks) {
        return locks.isEmpty() ? "" : locks.get(locks.size() - 1).name();
    }

    /** @return whether there is another page */
    private static boolean add(LockList page, PartialList<List<LockInfo>> locks, String what) {
        for (var state : page.getLocksList()) {
            LockInfo lock = LockWire.info(state.getName(), state, what);
            locks.get().add(lock);
        }
        boolean hasMore = page.getMore() && page.getLocksCount() > 0;
        if (hasMore) {
            locks.expectMore(page.getLocksCount(), page.getSerializedSize());
        }
        return hasMore;
    }

    static String whatList(String prefix) {
        return prefix.isEmpty() ? "list all locks" : "list locks '" + prefix + "…'";
    }

    @Override
    public LockWatch watch(String name, LockListener listener) {
        return LockWatchLoop.start(engine, name, listener);
    }
}
