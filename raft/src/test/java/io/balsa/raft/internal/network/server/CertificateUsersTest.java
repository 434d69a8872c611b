package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.Doorkeeper;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the certificate of a client proves at the port for clients. The members are n1, and n2, which came back without its data. */
@Timeout(TestTimeouts.TEST_SECONDS)
class CertificateUsersTest {
    @TempDir
    private Path folder;

    private final Doorkeeper service = new Doorkeeper();
    private final NetworkThreads threads = NetworkThreads.create("certificates-test", 1);
    private TestCertificates certificates;
    private NettyServiceServer server;

    @BeforeEach
    void serve() {
        certificates = TestCertificates.create(folder, "authority of the cluster");
        server = new NettyServiceServer(
                NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                service,
                Patience.SERVER_LIMITS,
                Tls.open(Optional.of(certificates.node("server").withAnonymousClients())));
    }

    @AfterEach
    void endAll() {
        server.close();
        threads.close();
    }

    private ClientIdentity identityOf(TlsOptions options, Optional<Credentials> credentials) throws Exception {
        try (NettyRaftService client = new NettyRaftService(
                new HostAndPort("127.0.0.1", server.port()),
                "",
                Patience.CLIENT_LIMITS,
                Tls.open(Optional.of(options)),
                credentials,
                threads)) {
            CompletableFuture<ClientResponse> answer = client.submit(new ClientRequest.Propose(new byte[] {7}));
            Doorkeeper.Visitor visitor = service.next();
            visitor.accept();
            assertThat(answer.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isInstanceOf(ClientResponse.Applied.class);
            return visitor.identity();
        }
    }

    private static ClientIdentity identity(String name, boolean isMember) {
        return new ClientIdentity("127.0.0.1", Optional.of(name), isMember, Optional.empty());
    }

    @Test
    void theCommonNameIsThatOfTheUser() throws Exception {
        assertThat(identityOf(certificates.client("shop"), Optional.empty())).isEqualTo(identity("shop", false));
        assertThat(identityOf(TlsOptions.trusting(certificates.authorityFile()), Optional.empty()))
                .isEqualTo(ClientIdentity.anonymous("127.0.0.1"));
    }

    /** Such a client was served before its node asked for certificates. */
    @Test
    void aCertificateOfAnotherAuthorityProvesNothingWhereClientsNeedNone() throws Exception {
        TlsOptions foreign = TestCertificates.create(Files.createDirectory(folder.resolve("o")), "foreign authority")
                .node("n1");
        assertThat(identityOf(
                        TlsOptions.of(foreign.certificate().get(), foreign.key().get(), certificates.authorityFile()),
                        Optional.empty()))
                .isEqualTo(ClientIdentity.anonymous("127.0.0.1"));
    }

    @Test
    void theCertificateOfAMemberIsThatOfTheCluster() throws Exception {
        assertThat(identityOf(certificates.node("n1"), Optional.empty())).isEqualTo(identity("n1", true));
    }

    /** Its certificate has its name, which is not its id any more. */
    @Test
    void aMemberThatLostItsDataKeepsTheRightsOfItsCertificate() throws Exception {
        assertThat(identityOf(certificates.node("n2"), Optional.empty())).isEqualTo(identity("n2", true));
    }

    /** Many authorities issue each certificate for servers and clients. */
    @Test
    void aCertificateForServersAloneProvesNoMember() throws Exception {
        assertThat(identityOf(certificates.node("shop"), Optional.empty())).isEqualTo(identity("shop", false));
    }

    @Test
    void aCertificateForClientsWithTheNameOfAMemberProvesNoMember() throws Exception {
        assertThat(identityOf(certificates.client("n1"), Optional.empty())).isEqualTo(identity("n1", false));
    }

    @Test
    void aNodeWithCredentialsIsTheirUser() throws Exception {
        Optional<Credentials> alice = Optional.of(Credentials.password("alice", "open sesame"));
        assertThat(identityOf(certificates.node("n1"), alice))
                .isEqualTo(new ClientIdentity("127.0.0.1", Optional.of("n1"), false, alice));
    }
}
