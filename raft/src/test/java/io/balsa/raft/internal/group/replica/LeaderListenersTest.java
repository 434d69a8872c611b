package io.balsa.raft.internal.group.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.health.Activities;
import io.balsa.testrules.TestTimeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A listener that fails does not affect the others, and one that blocks does not affect the executor. */
class LeaderListenersTest {
    private static final NodeId SELF = NodeId.of("n1");

    @Test
    void anErrorOfOneListenerDoesNotAffectOthersOrTheCaller() {
        LeaderListeners listeners = new LeaderListeners(SELF, Runnable::run, new Activities());
        List<Optional<NodeId>> heard = new ArrayList<>();
        listeners.add(leader -> {
            throw new AssertionError("planted");
        });
        listeners.add(heard::add);
        listeners.onRoleChange(new Ready.RoleChange(Role.LEADER, 1, Optional.of(SELF)));
        assertThat(heard).containsExactly(Optional.empty(), Optional.of(SELF));
    }

    @Test
    void aListenerThatBlocksOccupiesOnlyOneThread() throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(2);
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> read = new CompletableFuture<>();
        try {
            LeaderListeners listeners = new LeaderListeners(SELF, pool, new Activities());
            CompletableFuture<Optional<NodeId>> leader = new CompletableFuture<>();
            listeners.add(now -> {
                entered.complete(null);
                read.join();
                now.ifPresent(id -> leader.complete(now));
            });
            entered.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
            for (int term = 1; term <= 4; term++) {
                listeners.leadershipChanged(term);
            }
            pool.execute(() -> listeners.onRoleChange(new Ready.RoleChange(Role.LEADER, 4, Optional.of(SELF))));
            pool.execute(() -> read.complete(null));
            assertThat(leader.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .contains(SELF);
        } finally {
            read.complete(null);
            pool.shutdown();
        }
    }

    @Test
    void addingAListenerAfterTheEndFails() {
        LeaderListeners listeners = new LeaderListeners(
                SELF,
                task -> {
                    throw new RejectedExecutionException("planted");
                },
                new Activities());
        assertThatThrownBy(() -> listeners.add(leader -> {}))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("node n1 is closed");
    }
}
