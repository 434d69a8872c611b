package io.balsa.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Transactions of nothing, which note whether a lock was held when they began and when they were committed. */
public final class NotedTransactions extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1L;

    final transient List<Boolean> begins = new ArrayList<>();
    public final transient List<Boolean> commits = new ArrayList<>();
    private final transient BooleanSupplier isLocked;

    public NotedTransactions(BooleanSupplier isLocked) {
        this.isLocked = isLocked;
    }

    @Override
    protected Object doGetTransaction() {
        return "";
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
        return TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    protected Object doSuspend(Object transaction) {
        return "";
    }

    @Override
    protected void doResume(Object transaction, Object suspended) {}

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
        begins.add(isLocked.getAsBoolean());
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        commits.add(isLocked.getAsBoolean());
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
}
