package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Carries the forwarded requests of one client to one leader. Its keep-alives, renewals and releases travel with those
 * of all other clients, in {@link SharedUpkeep}. For anything else it gets a connection of its own, so the leader
 * limits it like any other client, and no keep-alive waits for its work. Thread-safe.
 */
final class ForwardingConnection implements RaftConnection {
    /** The client's own connection closes when a whole period of this length has passed without a request on it. */
    static final long IDLE_MILLIS = 15_000;

    private final SharedUpkeep.Share shared;
    private final Supplier<RaftConnection> opener;
    private final BiConsumer<Long, Runnable> timer;
    private final AtomicInteger ownInFlight = new AtomicInteger();

    // Guarded by this.
    /** Null while the client needs none. */
    private RaftConnection own;

    /**
     * Completes when the client's earlier requests can't be overtaken any more. A write that passed a release on the
     * other connection would be rejected as out of order, and cost the client a retry.
     */
    private CompletableFuture<?> earlier = CompletableFuture.completedFuture(null);

    private boolean wasOwnUsed;
    private boolean isClosed;

    /**
     * @param opener opens the client's own connection, or throws an {@link IllegalStateException} with the reason
     * @param timer runs a task after so many milliseconds
     */
    ForwardingConnection(SharedUpkeep.Share shared, Supplier<RaftConnection> opener, BiConsumer<Long, Runnable> timer) {
        this.shared = shared;
        this.opener = opener;
        this.timer = timer;
    }

    @Override
    // The outer future says when the request was passed on, and the inner one is returned.
    @SuppressWarnings("FutureReturnValueIgnored")
    public synchronized CompletableFuture<ClientResponse> submit(ClientRequest request) {
        Optional<CompletableFuture<ClientResponse>> upkeep = isClosed ? Optional.empty() : shared.trySubmit(request);
        if (upkeep.isPresent()) {
            CompletableFuture<ClientResponse> response = upkeep.get().thenCompose(first -> onOwnIfBusy(request, first));
            earlier = earlier.isDone() ? response : CompletableFuture.allOf(earlier, response);
            return response;
        }
        if (earlier.isDone() || RequestKind.of(request) == RequestKind.UPKEEP) {
            return submitOnOwn(request);
        }
        CompletableFuture<CompletableFuture<ClientResponse>> passed = earlier.handle((_, _) -> submitOnOwn(request));
        earlier = passed;
        return passed.thenCompose(Function.identity());
    }

    /**
     * A leader that is short of memory still admits a few keep-alives of each connection. On the shared one, other
     * clients may have used those up. A busy leader has not applied the request, so it is safe to send it again.
     */
    private CompletableFuture<ClientResponse> onOwnIfBusy(ClientRequest request, ClientResponse response) {
        return response instanceof ClientResponse.Busy
                ? submitOnOwn(request)
                : CompletableFuture.completedFuture(response);
    }

    private synchronized CompletableFuture<ClientResponse> submitOnOwn(ClientRequest request) {
        if (isClosed) {
            return CompletableFuture.completedFuture(new ClientResponse.Unavailable("the connection is closed"));
        }
        if (own == null) {
            try {
                own = opener.get();
            } catch (IllegalStateException impossible) {
                return CompletableFuture.completedFuture(new ClientResponse.Unavailable(impossible.getMessage()));
            }
            timer.accept(IDLE_MILLIS, this::closeOwnIfIdle);
        }
        wasOwnUsed = true;
        ownInFlight.incrementAndGet();
        return own.submit(request).whenComplete((_, _) -> ownInFlight.decrementAndGet());
    }

    private synchronized void closeOwnIfIdle() {
        if (own == null) {
            return;
        }
        if (wasOwnUsed || ownInFlight.get() > 0) {
            wasOwnUsed = false;
            timer.accept(IDLE_MILLIS, this::closeOwnIfIdle);
        } else {
            closeOwn();
        }
    }

    private void closeOwn() {
        if (own != null) {
            own.close();
            own = null;
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            closeOwn();
            shared.leave();
        }
    }
}
