package io.balsa.spring.internal.held;

import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Rolls back every transaction that a thread commits under a lost lock, including those of the beans that a guarded method calls. A
 * transaction manager calls its listeners after all synchronizations, directly before the commit.
 */
public final class CommitChecks implements BeanPostProcessor {
    private static final TransactionExecutionListener CHECK = new TransactionExecutionListener() {
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            HeldByThread.all().forEach(RejectedCommit::throwIfLost);
        }
    };

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // A reactive transaction does not belong to the thread that commits it.
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            // The application's own collection may be immutable.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(CHECK);
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }
}
