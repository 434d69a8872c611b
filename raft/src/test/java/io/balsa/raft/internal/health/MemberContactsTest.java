package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberContactsTest {
    @Test
    void aLeaderThatHearsNobodyIsBelievedOnlyWhenItIsNoLongerNew() {
        NodeId leader = NodeId.of("n1");
        MemberContacts contacts = new MemberContacts();
        assertThat(contacts.awaitsLeader(0)).isTrue();

        contacts.update(Set.of(leader), 0);
        assertThat(contacts.awaitsLeader(Vitals.PERIOD_NANOS)).isTrue();
        assertThat(contacts.awaitsLeader(3 * Vitals.PERIOD_NANOS)).isFalse();

        contacts.update(Set.of(leader, NodeId.of("n2")), Vitals.PERIOD_NANOS);
        assertThat(contacts.awaitsLeader(Vitals.PERIOD_NANOS)).isFalse();
    }
}
