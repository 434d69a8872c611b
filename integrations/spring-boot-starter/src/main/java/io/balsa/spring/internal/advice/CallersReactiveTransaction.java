package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.Permit;
import io.balsa.spring.internal.held.RejectedCommit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Like {@link CallersTransaction}, for the reactive transaction of a subscriber. */
final class CallersReactiveTransaction implements TransactionSynchronization {
    private final Held held;

    private CallersReactiveTransaction(Held held) {
        this.held = held;
    }

    /** Keeps a lock until the subscriber's transaction completes, if there is one. */
    static void keep(Held held, ContextView context) {
        if (!held(context).contains(held)) {
            transaction(context).ifPresent(transaction -> {
                transaction.registerSynchronization(new CallersReactiveTransaction(held));
                held.permit().ifPresent(releaseOf(transaction).permits::add);
            });
        }
    }

    private static Release releaseOf(TransactionSynchronizationManager transaction) {
        for (TransactionSynchronization each : transaction.getSynchronizations()) {
            if (each instanceof Release known) {
                return known;
            }
        }
        Release release = new Release();
        transaction.registerSynchronization(release);
        return release;
    }

    /** Whether the subscriber has a transaction. */
    static boolean isActive(ContextView context) {
        return transaction(context).isPresent();
    }

    /** The locks that the subscriber's transaction keeps. */
    static List<Held> held(ContextView context) {
        return transaction(context).stream()
                .flatMap(transaction -> transaction.getSynchronizations().stream())
                .filter(CallersReactiveTransaction.class::isInstance)
                .map(kept -> ((CallersReactiveTransaction) kept).held)
                .toList();
    }

    private static Optional<TransactionSynchronizationManager> transaction(ContextView context) {
        return context.<TransactionContext>getOrEmpty(TransactionContext.class)
                .map(TransactionSynchronizationManager::new)
                .filter(transaction ->
                        transaction.isActualTransactionActive() && transaction.isSynchronizationActive());
    }

    /** Rolls the transaction back if the lock is lost. */
    @Override
    public Mono<Void> beforeCommit(boolean readOnly) {
        return Mono.fromRunnable(() -> RejectedCommit.throwIfLost(held));
    }

    /** Runs before the {@code AFTER_COMMIT} listeners. */
    private static final class Release implements TransactionSynchronization, PriorityOrdered {
        private final List<Permit> permits = new CopyOnWriteArrayList<>();

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return Mono.fromFuture(this::release, true);
        }

        // The continuation only cancels the timer.
        @SuppressWarnings("FutureReturnValueIgnored")
        private CompletableFuture<Void> release() {
            CompletableFuture<Void> awaited = Permit.releaseAll(permits).copy();
            awaited.thenRun(
                    ApplicationThreads.schedule(CallersTransaction.MAX_RELEASE_WAIT, () -> awaited.complete(null)));
            return awaited;
        }
    }
}
