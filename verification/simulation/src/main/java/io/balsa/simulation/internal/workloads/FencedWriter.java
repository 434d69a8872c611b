package io.balsa.simulation.internal.workloads;

import static io.balsa.statemachine.transaction.Transactions.acquire;
import static io.balsa.statemachine.transaction.Transactions.lock;
import static io.balsa.statemachine.transaction.Transactions.put;
import static io.balsa.statemachine.transaction.Transactions.release;

import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.transaction.ActionResult;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionResult;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Acquires a lock and writes in one transaction, writes on condition that it still has the lock, and gives it back with
 * a last write. {@code LockQueues} checks what the transactions do with the lock.
 */
final class FencedWriter extends ClientActivity {
    private static final String LOCK = "fence";
    private static final String KEY = "fenced";
    private static final int LONGEST_PAUSE_MILLIS = 1_000;

    FencedWriter(CoordinationClient client, SplittableRandom random) {
        super(client, random, LONGEST_PAUSE_MILLIS);
    }

    @Override
    void next() {
        LockRequest request = LockRequest.exclusive(LOCK, Duration.ofMillis(random.nextInt(500, 4_000)));
        commit("acquire and write", session.transaction().then(put(KEY, newValue()), acquire(request)), result -> {
            if (result.succeeded()) {
                hold(((ActionResult.Acquired) result.results().get(1)).grant());
            } else {
                begin();
            }
        });
    }

    private void hold(LockGrant grant) {
        later(() -> {
            boolean ends = random.nextInt(3) == 0;
            Transaction write =
                    session.transaction().when(lock(LOCK).isHeldBy(grant)).then(put(KEY, newValue()));
            commit("write under the lock", ends ? write.then(release(grant)) : write, result -> {
                if (result.succeeded() && !ends) {
                    hold(grant);
                } else {
                    begin();
                }
            });
        });
    }

    private void commit(String what, Transaction transaction, Consumer<TransactionResult> next) {
        settle(what, transaction.commitAsync(), TransactionResult::succeeded, next);
    }
}
