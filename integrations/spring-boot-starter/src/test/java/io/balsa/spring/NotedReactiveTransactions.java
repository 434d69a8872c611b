package io.balsa.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** Reactive transactions of nothing, which note whether a lock was held when they were committed. */
public final class NotedReactiveTransactions extends AbstractReactiveTransactionManager {
    private static final long serialVersionUID = 1L;

    public final transient List<Boolean> commits = new CopyOnWriteArrayList<>();
    private final transient BooleanSupplier isLocked;

    public NotedReactiveTransactions(BooleanSupplier isLocked) {
        this.isLocked = isLocked;
    }

    @Override
    protected Object doGetTransaction(TransactionSynchronizationManager manager) {
        return new Object();
    }

    @Override
    protected Mono<Void> doBegin(
            TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
        return Mono.empty();
    }

    @Override
    protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
        return Mono.fromRunnable(() -> commits.add(isLocked.getAsBoolean()));
    }

    @Override
    protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
        return Mono.empty();
    }
}
