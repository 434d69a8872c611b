package io.balsa.spring.internal.held;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockScope;
import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.statemachine.session.Registration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rolls back every transaction that a thread commits under a lost lock, including those of the beans that a guarded method calls. A
 * transaction manager calls its listeners after all synchronizations, directly before the commit. This class also
 * connects {@code withLock} to that check, and to {@link CallersTransaction}. Thread-safe.
 */
public final class CommitChecks implements BeanPostProcessor, EnclosingTransactions, AutoCloseable {
    /** The locks of the {@code withLock} calls whose work a thread runs. Nested calls don't reenter them. */
    private static final ThreadLocal<Deque<Held>> WORKING = new ThreadLocal<>();

    private record Check(Consumer<TransactionExecution> flush) implements TransactionExecutionListener {
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            // Releasing a savepoint commits nothing.
            if (transaction.isNewTransaction()) {
                if (isUnderLock()) {
                    // A flush may wait for a row until the lock is lost, so the last check has to follow it.
                    checkLocks();
                    flush.accept(transaction);
                }
                // Before the last check, so that no interrupt falls between the two.
                if (WorkInterrupter.deferDuring(transaction)
                        && TransactionSynchronizationManager.isSynchronizationActive()) {
                    TransactionSynchronizationManager.registerSynchronization(new ResumeInterrupts(transaction));
                }
            }
            checkLocks();
        }

        @Override
        public void afterCommit(TransactionExecution transaction, Throwable failure) {
            WorkInterrupter.resumeAfter(transaction);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, Throwable failure) {
            WorkInterrupter.resumeAfter(transaction);
        }
    }

    /** A manager calls {@link Check} only after the {@code AFTER_COMMIT} listeners, which are ordinary work again. */
    private record ResumeInterrupts(TransactionExecution transaction)
            implements TransactionSynchronization, PriorityOrdered {
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            WorkInterrupter.resumeAfter(transaction);
        }

        @Override
        public void afterCompletion(int status) {
            WorkInterrupter.resumeAfter(transaction);
        }
    }

    /** Never stopped, since a call may belong to another application context. Closing its locks stops the work. */
    private final LockedCalls calls = new LockedCalls(List.of());

    private final BiConsumer<PlatformTransactionManager, TransactionExecution> flush;
    private final Registration installation;

    /** @param flush writes the pending changes that the commit of a transaction would write first */
    public CommitChecks(BiConsumer<PlatformTransactionManager, TransactionExecution> flush) {
        this.flush = flush;
        this.installation = EnclosingTransactions.install(this);
    }

    static Stream<Held> locksOfThread() {
        return Stream.concat(
                HeldByThread.all().stream(), Stream.ofNullable(WORKING.get()).flatMap(Deque::stream));
    }

    private static boolean isUnderLock() {
        return Stream.concat(locksOfThread(), CallersTransaction.keptLocks())
                .findAny()
                .isPresent();
    }

    private static void checkLocks() {
        Stream.concat(locksOfThread(), CallersTransaction.keptLocks()).forEach(RejectedCommit::throwIfLost);
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // A reactive transaction does not belong to the thread that commits it.
        if (bean instanceof PlatformTransactionManager platform
                && bean instanceof ConfigurableTransactionManager manager) {
            // The application's own collection may be immutable.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(new Check(transaction -> flush.accept(platform, transaction)));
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
