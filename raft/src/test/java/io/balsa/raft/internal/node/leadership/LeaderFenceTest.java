package io.balsa.raft.internal.node.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Ready;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The orders of events that the simulator rarely meets. Each test begins in term 2 with the token 10. */
class LeaderFenceTest {
    private final LeaderFence fence = new LeaderFence();
    private final List<Long> tokens = new ArrayList<>();

    @BeforeEach
    void lead() {
        become(Role.LEADER, 2);
        fence.noOpApplied(2, 10);
        fence.listen(tokens::add);
    }

    private void become(Role role, long term) {
        fence.roleChanged(new Ready.RoleChange(role, term, Optional.empty()));
    }

    private void stallAndRenewAt(long index) {
        become(Role.FOLLOWER, 2);
        fence.renewAt(index);
        become(Role.LEADER, 2);
    }

    @Test
    void aCoreThatIsInALaterTermAlreadyAppendsNoBoundCommand() {
        assertThat(fence.admits(10, 2)).isTrue();
        assertThat(fence.admits(10, 3)).isFalse();
        assertThat(fence.admits(LeaderFence.NONE, 3)).isTrue();
    }

    @Test
    void ofTwoRenewalsInFlightOnlyTheLastGetsAToken() {
        stallAndRenewAt(20);
        stallAndRenewAt(30);
        fence.noOpApplied(2, 20);
        fence.noOpApplied(2, 30);

        assertThat(tokens).containsExactly(10L, 0L, 30L);
    }

    @Test
    void aRenewalThatWasOverwrittenDoesNotDelayALaterTerm() {
        stallAndRenewAt(20);
        become(Role.LEADER, 4);
        fence.noOpApplied(3, 11);
        fence.noOpApplied(4, 12);

        assertThat(tokens).containsExactly(10L, 0L, 12L);
    }
}
