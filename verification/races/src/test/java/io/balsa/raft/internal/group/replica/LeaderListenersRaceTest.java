package io.balsa.raft.internal.group.replica;

import io.balsa.races.Exclusion;
import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.health.Activities;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The driver announces an election and the applier the first entry of the term, while a listener is added. Then the node steps down and ends. */
class LeaderListenersRaceTest extends RaceTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final long TERM = 2;
    private static final long TOKEN = 7;

    @Override
    protected void scenario(Threads threads) {
        LeaderListeners listeners = new LeaderListeners(SELF, Runnable::run, new Activities());
        Recording heard = new Recording();
        threads.execute(() -> listeners.onRoleChange(new Ready.RoleChange(Role.LEADER, TERM, Optional.of(SELF))));
        threads.execute(() -> listeners.leadershipChanged(TOKEN));
        listeners.addForLeadership(heard);
        threads.join();
        check(heard.tokens.equals(List.of(TOKEN)), "A listener hears of a leadership once.");

        threads.execute(() -> {
            listeners.leadershipChanged(0);
            listeners.onRoleChange(new Ready.RoleChange(Role.FOLLOWER, TERM + 1, Optional.empty()));
        });
        listeners.end();
        threads.join();
        check(heard.tokens.equals(List.of(TOKEN, 0L)), "A listener hears of the end of a leadership once.");
        check(heard.calls.hasHeld(), "One listener is called at a time.");
    }

    private static final class Recording implements LeadershipListener {
        private final Exclusion calls = new Exclusion();
        /** 0 stands for the end of a leadership. */
        private final List<Long> tokens = new ArrayList<>();

        @Override
        public void started(long fencingToken) {
            calls.run(() -> tokens.add(fencingToken));
        }

        @Override
        public void stopped() {
            started(0);
        }
    }
}
