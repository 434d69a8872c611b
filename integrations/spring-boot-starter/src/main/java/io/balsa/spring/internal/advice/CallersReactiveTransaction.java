package io.balsa.spring.internal.advice;

import io.balsa.spring.internal.held.CallersTransaction;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.Permit;
import io.balsa.spring.internal.held.RejectedCommit;
import java.util.List;
import java.util.Optional;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Like {@link CallersTransaction}, for the reactive transaction of a subscriber. */
final class CallersReactiveTransaction implements TransactionSynchronization {
    private final Held held;
    /** Empty if the leadership has just ended. The commit is rejected all the same. */
    private final Optional<Permit> permit;

    private CallersReactiveTransaction(Held held) {
        this.held = held;
        this.permit = held.permit();
    }

    /** Keeps a lock until the subscriber's transaction completes, if there is one. */
    static void keep(Held held, ContextView context) {
        if (!held(context).contains(held)) {
            transaction(context)
                    .ifPresent(
                            transaction -> transaction.registerSynchronization(new CallersReactiveTransaction(held)));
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

    @Override
    public Mono<Void> afterCompletion(int status) {
        return Mono.justOrEmpty(permit).flatMap(kept -> Mono.fromFuture(kept.release(), true));
    }
}
