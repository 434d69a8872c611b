package io.balsa.raft.internal.hosts.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node's name says what it is. An old one does not say whether it encrypts. */
class BackupSourcesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    plain encrypted            | true  | plain
                    encrypted plain            | true  | rejected
                    encrypted plain            | false | encrypted
                    plain-leader plain         | true  | plain
                    plain-leader               | true  | plain-leader
                    encrypted-leader plain     | true  | rejected
                    old                        | true  | too old
                    old-leader                 | true  | too old
                    old-leader old encrypted   | false | old
                    """)
    void choosesTheNodeThatSendsTheBackup(String nodes, boolean isPlaintextUnasked, String expected) {
        List<HostAndPort> addresses = Stream.of(nodes.split(" "))
                .map(name -> new HostAndPort(name, 1))
                .toList();
        assertThat(choice(new BackupSources(addresses, isPlaintextUnasked))).isEqualTo(expected);
    }

    private static String choice(BackupSources sources) {
        try {
            while (sources.hasNext()) {
                String name = sources.next().host();
                if (sources.accepts(statusOf(name), true)) {
                    return name;
                }
            }
            return "none";
        } catch (PlaintextBackupException e) {
            return "rejected";
        } catch (BackupTransfer.NotSentException e) {
            assertThat(e).hasMessageContainingAll("upgrade it", "--plaintext");
            return "too old";
        }
    }

    private static ClientResponse.Status statusOf(String name) {
        NodeId id = NodeId.of(name);
        Role role = name.endsWith("leader") ? Role.LEADER : Role.FOLLOWER;
        Configuration members = Configuration.of(List.of(id));
        return new ClientResponse.Status(
                new NodeStatus(
                        "c",
                        id,
                        role,
                        1,
                        Optional.empty(),
                        members,
                        1,
                        1,
                        0,
                        1,
                        1,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                name.startsWith("old") ? Optional.empty() : Optional.of(name.startsWith("encrypted")));
    }
}
