package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.LockWire;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.LockList;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.StateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads pages of the list of locks. */
public final class LockPages {
    private LockPages() {}

    /** See {@link StateClient#lockPageAsync}. */
    public static CompletableFuture<List<LockInfo>> read(
            Engine engine, String prefix, String after, int limit, boolean onlyWithWaiters) {
        if (limit <= 0) {
            throw new IllegalArgumentException("the limit must be positive, not " + limit);
        }
        ListLocks query = ListLocks.newBuilder()
                .setPrefix(prefix)
                .setAfterName(after)
                .setLimit(limit)
                .setSkipUncontended(onlyWithWaiters)
                .build();
        return fill(engine, query, new ArrayList<>());
    }

    /** The server may send fewer locks than the limit, and skips those without waiters only as far as that is quick. */
    private static CompletableFuture<List<LockInfo>> fill(Engine engine, ListLocks query, List<LockInfo> found) {
        return ask(engine, query).thenCompose(page -> {
            page.getLocksList().stream()
                    .filter(lock -> !query.getSkipUncontended() || lock.getWaiterCount() > 0)
                    .limit((long) query.getLimit() - found.size())
                    .forEach(lock ->
                            found.add(LockWire.info(lock.getName(), lock, SessionLocks.whatList(query.getPrefix()))));
            if (found.size() == query.getLimit() || !page.getMore() || page.getLocksCount() == 0) {
                return CompletableFuture.completedFuture(List.copyOf(found));
            }
            String last = page.getLocks(page.getLocksCount() - 1).getName();
            return fill(engine, query.toBuilder().setAfterName(last).build(), found);
        });
    }

    static CompletableFuture<LockList> ask(Engine engine, ListLocks list) {
        String what = SessionLocks.whatList(list.getPrefix());
        return engine.read(ReadConsistency.LINEARIZABLE, query -> query.setListLocks(list), what)
                .thenApply(answer -> {
                    if (!answer.hasLockList()) {
                        throw Wire.unexpected(what, answer.getAnswerCase());
                    }
                    return answer.getLockList();
                });
    }
}
