package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.network.tls.TestCertificates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RaftGroupsClientTlsTest extends GroupFixture {
    private final Members members = new Members("n1", "n2");

    private RaftGroupClient.Builder client() {
        return RaftGroupClient.builder(members.addresses.get("n1")).requestTimeout(TIMEOUT);
    }

    @Test
    void onlyATrustedCertificateReachesTheGroupsOfAllHosts() throws Exception {
        TestCertificates certificates = TestCertificates.create(data, "ca");
        List<RaftGroups> hosts = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            RaftGroups host = members.addTo(RaftGroups.builder(id))
                    .inMemory()
                    .tls(certificates.node(id))
                    .acceptClientCertificates()
                    .requestTimeout(TIMEOUT)
                    .eachGroup(group -> group.state(Words::new))
                    .open();
            hosts.add(host);
            open.add(host);
        }
        RaftGroupsClient client = client().tls(certificates.client("shop")).openAll();
        open.add(0, client);
        for (int i = 0; i < 4; i++) {
            get(hosts.get(0).create("g" + i, List.of(i % 2 == 0 ? "n1" : "n2")));
            get(client.group("g" + i).propose(command("tea=" + i)));
        }

        TestCertificates foreign = TestCertificates.create(data, "other-ca");
        for (RaftGroupClient.Builder builder : List.of(client(), client().tls(foreign.client("guest")))) {
            try (RaftGroupsClient untrusted = builder.openAll()) {
                assertThatThrownBy(() -> get(untrusted.group("g0").propose(command("tea=none"), Duration.ofSeconds(1))))
                        .isInstanceOf(ExecutionException.class);
            }
        }

        for (int i = 0; i < 4; i++) {
            assertThat(get(client.group("g" + i).propose(command("tea=next")))).isEqualTo(command("" + i));
        }
    }
}
