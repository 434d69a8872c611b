package io.balsa.spring.internal.held;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockScope;
import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.statemachine.session.Registration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rolls back every transaction that a thread commits under a lost lock, including those of the beans that a guarded method calls. A
 * transaction manager calls its listeners after all synchronizations, directly before the commit. This class also
 * connects {@code withLock} to that check, and to {@link CallersTransaction}. Thread-safe.
 */
public final class CommitChecks implements BeanPostProcessor, EnclosingTransactions, AutoCloseable {
    /** The locks of the {@code withLock} calls whose work a thread runs. Nested calls don't reenter them. */
    private static final ThreadLocal<Deque<Held>> WORKING = new ThreadLocal<>();

    private static final TransactionExecutionListener CHECK = new TransactionExecutionListener() {
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            HeldByThread.all().forEach(RejectedCommit::throwIfLost);
            Optional.ofNullable(WORKING.get()).ifPresent(locks -> locks.forEach(RejectedCommit::throwIfLost));
            CallersTransaction.checkKept();
        }
    };

    /** Never stopped, since a call may belong to another application context. Closing its locks stops the work. */
    private final LockedCalls calls = new LockedCalls(List.of());

    private final Registration installation = EnclosingTransactions.install(this);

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

    @Override
    public Registration checkCommits(LockScope scope, Collection<String> keys) {
        Deque<Held> working = Objects.requireNonNullElseGet(WORKING.get(), ArrayDeque::new);
        working.push(lockOf(scope, keys));
        WORKING.set(working);
        return () -> {
            working.pop();
            if (working.isEmpty()) {
                // The thread may belong to a pool that outlives the application's class loader.
                WORKING.remove();
            }
        };
    }

    // The permit's release always completes normally.
    @SuppressWarnings("FutureReturnValueIgnored")
    @Override
    public boolean keep(LockScope scope, Collection<String> keys, CompletionStage<?> work) {
        if (!CallersTransaction.isActive() || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return false;
        }
        HeldLock lock = lockOf(scope, keys);
        CallersTransaction.keep(lock, false);
        Permit ofWork = lock.firstPermit();
        work.whenComplete((value, failure) -> ofWork.release());
        return true;
    }

    private HeldLock lockOf(LockScope scope, Collection<String> keys) {
        return new HeldLock(new CallKeys(keys, key -> Optional.empty()), scope, scope::closeAsync, calls);
    }

    @Override
    public boolean keeps(DistributedLock locks, String key) {
        return CallersTransaction.find(locks, key, false).isPresent();
    }

    @Override
    public Optional<Share> reenter(DistributedLock locks, String key) {
        return CallersTransaction.find(locks, key)
                .flatMap(Held::permit)
                .map(permit -> new Share(permit.held().leaseOf(key).orElseThrow(), permit::release));
    }

    @Override
    public void close() {
        installation.close();
    }
}
