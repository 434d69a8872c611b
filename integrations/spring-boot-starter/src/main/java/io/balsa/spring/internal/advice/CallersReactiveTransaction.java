package io.balsa.spring.internal.advice;

import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.Permit;
import io.balsa.spring.internal.held.RejectedCommit;
import java.util.List;
import java.util.Optional;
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
                held.permit().map(Release::new).ifPresent(transaction::registerSynchronization);
            });
        }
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
    private record Release(Permit permit) implements TransactionSynchronization, PriorityOrdered {
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return Mono.fromFuture(permit::release, true);
        }
    }
}
