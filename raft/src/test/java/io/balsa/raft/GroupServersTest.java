package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of groups that know only the leader's address. */
@Tag("slow")
class GroupServersTest extends GroupFixture {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final Members members = new Members(IDS.toArray(String[]::new));

    private RaftGroupClient.Builder clientOf(RaftGroup<?> member) {
        await(() -> member.status().clientAddresses().size() == IDS.size());
        return RaftGroupClient.builder(member.status().clientAddresses().get(member.id()))
                .requestTimeout(TIMEOUT);
    }

    /** The client polls between the two commands, on the same connection. */
    private static void use(RaftGroupClient client) throws Exception {
        get(client.propose(command("tea=1")));
        get(client.propose(command("tea=2")));
    }

    @Test
    void aClientOfOneGroupOutlivesTheLeader() throws Exception {
        RaftGroup<Words> leader = leaderOf(IDS.stream()
                .map(id -> start(members.addTo(RaftGroup.builder(id)).inMemory().state(Words::new)))
                .toList());
        try (RaftGroupClient client = clientOf(leader).open()) {
            use(client);
            leader.close();
            assertThat(get(client.propose(command("tea=3")))).isEqualTo(command("2"));
        }
    }

    @Test
    void aGroupThatIsOpenedLaterFindsTheHostsOfAnother() throws Exception {
        List<RaftGroups> hosts = IDS.stream()
                .map(id -> members.addTo(RaftGroups.builder(id)).inMemory().open())
                .toList();
        open.addAll(hosts);
        List<RaftGroup<Words>> replicas =
                hosts.stream().map(host -> host.start("a", Words::new)).toList();
        for (RaftGroup<Words> replica :
                hosts.stream().map(host -> host.start("b", Words::new)).toList()) {
            get(replica.propose(command("tea=b"), TIMEOUT));
        }
        RaftGroup<Words> leader = leaderOf(replicas);
        try (RaftGroupsClient client = clientOf(leader).openAll()) {
            use(client.group("a"));
            hosts.get(replicas.indexOf(leader)).close();
            assertThat(get(client.group("b").propose(command("tea=3")))).isEqualTo(command("b"));
        }
    }
}
