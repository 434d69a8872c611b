package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.peers.HostAndPort;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class RaftGroupsClientTest extends GroupFixture {
    private final Members members = new Members("n1", "n2");
    private final RaftGroupClient.Builder builder =
            RaftGroupClient.builder(members.addresses.get("n1")).requestTimeout(TIMEOUT);

    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc")
    void findsEachGroupOverOneConnectionPerHost() throws Exception {
        List<RaftGroups> hosts = members.addresses.keySet().stream()
                .map(id -> members.addTo(RaftGroups.builder(id))
                        .inMemory()
                        .requestTimeout(TIMEOUT)
                        .eachGroup(group -> group.state(Words::new))
                        .open())
                .toList();
        open.addAll(hosts);
        RaftGroupsClient client = builder.openAll();
        open.add(0, client);
        for (int i = 0; i < 8; i++) {
            get(hosts.get(0).create("g" + i, List.of(i % 2 == 0 ? "n1" : "n2")));
            get(client.group("g" + i).propose(command("tea=" + i)));
        }

        client.group("g0").close();

        for (int i = 0; i < 8; i++) {
            assertThat(get(client.group("g" + i).propose(command("tea=next")))).isEqualTo(command("" + i));
        }
        // The other host, the client, and a spare connection of the client if a response was late.
        assertThat(RaftGroupsTest.connectionsTo(
                        HostAndPort.parse(members.addresses.get("n1")).port()))
                .isLessThanOrEqualTo(3);
    }

    @Test
    void closesItsGroups() {
        RaftGroupsClient client = builder.openAll();
        open.add(client);
        RaftGroupClient teas = client.group("teas");
        assertThat(client.group("teas")).isSameAs(teas);
        assertThatThrownBy(() -> client.group("")).isInstanceOf(IllegalArgumentException.class);

        client.close();

        assertThatThrownBy(() -> get(teas.propose(command("a=b")))).hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> client.group("teas")).hasMessageContaining("closed");
        assertThatThrownBy(builder.group("teas")::openAll).hasMessageContaining("group(name)");
    }
}
