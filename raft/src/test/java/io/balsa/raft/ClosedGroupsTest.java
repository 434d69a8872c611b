package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups serve no strangers, unless they are declared insecure. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ClosedGroupsTest {
    @TempDir
    private Path folder;

    private final String address = "127.0.0.1:" + LocalPorts.free();

    private RaftGroup.Builder<Words> group() {
        return RaftGroup.builder("n1").state(Words::new).member("n1", address).dataDirectory(folder.resolve("data"));
    }

    private TlsOptions key(String name, String text) throws Exception {
        return TlsOptions.clusterKey(Files.writeString(folder.resolve(name), text));
    }

    @Test
    void anOpenNodeBeyondLoopbackDoesNotStartAndCreatesNothing() throws Exception {
        assertThatThrownBy(() -> group().listenHost("0.0.0.0").start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "TlsOptions.clusterKey(", "TlsOptions.of(", ".insecure()", "BALSA_INSECURE=true");
        assertThatThrownBy(() -> RaftGroups.builder("n1")
                        .member("n1", address)
                        .dataDirectory(folder.resolve("data"))
                        .listenHost("0.0.0.0")
                        .open())
                .hasMessageContaining("would serve anyone");
        TlsOptions anonymous = key("key", ClusterKey.create()).withAnonymousClients();
        assertThatThrownBy(() -> group().listenHost("0.0.0.0")
                        .tls(anonymous)
                        .acceptClientCertificates()
                        .start())
                .hasMessageContaining("remove withAnonymousClients()");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void aClientNeedsAFileOfTheKey() throws Exception {
        TlsOptions key = key("key", ClusterKey.create());
        ClusterKey content = ClusterKey.read(key.authority());
        try (RaftGroup<Words> group =
                        group().tls(key).acceptClientCertificates().start();
                RaftGroupClient shop = RaftGroupClient.builder(address)
                        .tls(key("shop", content.issueForClient("shop", Optional.empty())))
                        .open();
                RaftGroupClient stranger = RaftGroupClient.builder(address)
                        .tls(key("public", content.publicPart()))
                        .open()) {
            group.awaitReady(TestTimeouts.DEFAULT);
            shop.propose(command("tea=1"), TestTimeouts.DEFAULT).join();
            assertThatThrownBy(() -> stranger.propose(command("tea=2"), Duration.ofSeconds(1))
                            .join())
                    .hasCauseInstanceOf(RequestException.class);
            assertThat(shop.propose(command("tea=3"), TestTimeouts.DEFAULT).join())
                    .isEqualTo(command("1"));
        }
    }
}
