package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.news.LeaderPriorities;
import io.balsa.raft.internal.hosts.placement.LeaderBalance;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.MemberMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a host announces in each round. Two nodes stand in for all groups with and without a leader. */
class LeaderBalanceTest extends GroupFixture {
    private static final int WANTS_NONE = -1;

    private final List<Integer> announced = new ArrayList<>();

    private final class Announcements implements MemberMessages {
        @Override
        public NodeId self() {
            return NodeId.of("n1");
        }

        @Override
        public void receive(String topic, Receiver receiver) {}

        @Override
        public void end(String topic) {}

        @Override
        public Set<NodeId> tooOld() {
            return Set.of();
        }

        @Override
        public boolean send(String topic, NodeId to, byte[] bytes) {
            return announced.add(ByteBuffer.wrap(bytes).getInt());
        }
    }

    @Test
    void pausesWhileManyGroupsElectButNotForThoseWithoutAQuorum() {
        RaftNode leader = start(new Members("n1")
                        .addTo(RaftGroup.builder("n1"))
                        .inMemory()
                        .state(Words::new))
                .node();
        RaftNode leaderless = start(new Members("n2", "n3")
                        .addTo(RaftGroup.builder("n2"))
                        .inMemory()
                        .state(Words::new))
                .node();
        await(() -> leader.leader().isPresent());
        MemberMessages messages = new Announcements();
        LeaderPriorities groups = LeaderPriorities.over(messages, RaftOptions.DEFAULT);
        try (LeaderBalance balance = new LeaderBalance(messages, groups)) {
            balance.connected(NodeId.of("n2"));
            for (int leaders : List.of(0, 10, 10, 18, 19, 20)) {
                List<LeaderPriorities.Member> members = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    members.add(groups.add(
                            "g" + i,
                            i < leaders ? leader : leaderless,
                            RaftOptions.DEFAULT.electionPriority(),
                            Optional.empty()));
                }
                balance.round();
                members.forEach(LeaderPriorities.Member::close);
            }
            assertThat(announced).containsExactly(WANTS_NONE, WANTS_NONE, 10, WANTS_NONE, 19, 20);
        }
    }
}
