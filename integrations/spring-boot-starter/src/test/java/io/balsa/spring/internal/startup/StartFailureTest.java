package io.balsa.spring.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.spring.TestApplications;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** The texts that Spring Boot shows below "APPLICATION FAILED TO START". */
class StartFailureTest {
    private static FailureAnalysis analysisOf(ApplicationContextRunner application) {
        FailureAnalysis[] analysis = new FailureAnalysis[1];
        application.run(context -> {
            assertThat(context).hasFailed();
            analysis[0] = SpringFactoriesLoader.forDefaultResourceLocation()
                    // Some of Boot's own need the context in their constructor.
                    .load(FailureAnalyzer.class, (type, name, failure) -> {})
                    .stream()
                    .filter(StartFailureAnalyzer.class::isInstance)
                    .findFirst()
                    .orElseThrow()
                    .analyze(context.getStartupFailure());
        });
        assertThat(analysis[0]).isNotNull();
        return analysis[0];
    }

    @Test
    void namesWhatIsMissing() {
        ApplicationContextRunner application = TestApplications.plain();
        FailureAnalysis nothing = analysisOf(application);
        assertThat(nothing.getDescription()).contains("balsa.nodes names no node");
        assertThat(nothing.getAction()).contains("node-id: n1", "balsa.enabled=false");

        application = application.withPropertyValues("balsa.nodes.n1=localhost:7101");
        assertThat(analysisOf(application).getDescription()).contains("balsa.node-id is missing");
        assertThat(analysisOf(application.withPropertyValues("balsa.node-id=n2"))
                        .getDescription())
                .contains("'n2', which is not one of balsa.nodes: [n1]");
        assertThat(analysisOf(application.withPropertyValues("balsa.node-id=n2"))
                        .getAction())
                .contains("balsa.mode=auto");
        assertThat(analysisOf(application.withPropertyValues("balsa.node-id=n1"))
                        .getDescription())
                .contains("balsa.data-directory is missing");
        assertThat(analysisOf(TestApplications.plain().withPropertyValues("balsa.mode=client"))
                        .getDescription())
                .contains("balsa.nodes names no server");
    }

    @Test
    void namesOptionsAsTheConfigurationDoes() {
        FailureAnalysis analysis =
                analysisOf(TestApplications.single().withPropertyValues("balsa.network.election-timeout=40ms"));
        assertThat(analysis.getDescription())
                .contains("balsa.network.election-timeout must be at least twice balsa.network.heartbeat-interval");
        assertThat(analysisOf(TestApplications.plain().withPropertyValues("balsa.mode=client", "balsa.nodes=server1"))
                        .getDescription())
                .contains("unlike 'server1'");
    }

    @Test
    void saysThatThePortIsInUse() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + other.getLocalPort();
            FailureAnalysis analysis = analysisOf(TestApplications.plain()
                    .withPropertyValues("balsa.node-id=n1", "balsa.in-memory=true", "balsa.nodes.n1=" + address));
            assertThat(analysis.getDescription()).contains(address, "in use");
            assertThat(analysis.getAction()).contains("balsa.nodes.n1", "balsa.client-port");
        }
    }

    @Test
    void saysThatTheDirectoryIsInUse(@TempDir Path directory) {
        String[] inDirectory = {"balsa.in-memory=false", "balsa.data-directory=" + directory};
        TestApplications.single().withPropertyValues(inDirectory).run(first -> {
            assertThat(first).hasNotFailed();
            FailureAnalysis analysis = analysisOf(TestApplications.single().withPropertyValues(inDirectory));
            assertThat(analysis.getDescription()).contains(directory.toString(), "in use");
            assertThat(analysis.getAction()).contains("balsa.data-directory");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"hard-state", "node.properties"})
    void saysHowANodeWithCorruptDataRejoins(String name, @TempDir Path directory) throws IOException {
        String[] inDirectory = {"balsa.in-memory=false", "balsa.data-directory=" + directory};
        TestApplications.single().withPropertyValues(inDirectory).run(first -> assertThat(first)
                .hasNotFailed());
        Path file = directory.resolve(name);
        Files.write(file, new byte[(int) Files.size(file)]);

        assertThat(analysisOf(TestApplications.single().withPropertyValues(inDirectory))
                        .getAction())
                .contains("balsa member restore n1")
                .doesNotContain("another name");
    }

    @Test
    void saysThatANewerVersionWroteTheData(@TempDir Path directory) throws IOException {
        String[] inDirectory = {"balsa.in-memory=false", "balsa.data-directory=" + directory};
        TestApplications.single().withPropertyValues(inDirectory).run(first -> assertThat(first)
                .hasNotFailed());
        Path file = directory.resolve("hard-state");
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).putShort(4, (short) 2);
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, bytes.capacity() - 4);
        Files.write(
                file, bytes.putInt(bytes.capacity() - 4, (int) crc.getValue()).array());

        FailureAnalysis analysis = analysisOf(TestApplications.single().withPropertyValues(inDirectory));
        assertThat(analysis.getDescription())
                .contains("written by a newer version")
                .doesNotContain("damaged");
        assertThat(analysis.getAction()).contains("newer version");
    }

    @Test
    void namesPeersThatDoNotAnswerWhereTheStartWaitsForThem() {
        FailureAnalysis analysis =
                analysisOf(TestApplications.of(2).runner(1).withPropertyValues("balsa.wait-for-cluster=300ms"));
        assertThat(analysis.getDescription()).contains("did not answer within 300ms", "node n2 at 127.0.0.1:");
        assertThat(analysis.getAction()).contains("balsa.wait-for-cluster");
    }

    @Test
    void namesServersThatDoNotAnswerAClientThatWaitsForThem() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            ApplicationContextRunner client =
                    TestApplications.plain().withPropertyValues("balsa.mode=client", "balsa.nodes=" + address);
            client.run(context -> assertThat(context).hasNotFailed());
            FailureAnalysis analysis = analysisOf(client.withPropertyValues("balsa.wait-for-cluster=300ms"));
            assertThat(analysis.getDescription()).contains("did not answer within 300ms", address);
        }
    }

    @Test
    void saysThatTheClusterRefusesTheUser() {
        RaftService closed = new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                throw new AssertionError("a request of a client that was refused");
            }

            @Override
            public CompletableFuture<RaftService> forClient(ClientIdentity client) {
                return CompletableFuture.failedFuture(new ClientRefusedException("wrong name or password"));
            }
        };
        NodeIdentity server = NodeIdentity.ofThisRun("balsa", NodeId.of("n1"), NodeIdentity.randomId(), "");
        try (NettyServiceServer port =
                new NettyServiceServer(server, new HostAndPort("127.0.0.1", 0), closed, ServiceLimits.DEFAULT)) {
            FailureAnalysis analysis = analysisOf(TestApplications.plain()
                    .withPropertyValues(
                            "balsa.mode=client",
                            "balsa.nodes=127.0.0.1:" + port.port(),
                            "balsa.user=shop",
                            "balsa.password=open sesame",
                            "balsa.wait-for-cluster=10m"));
            assertThat(analysis.getDescription())
                    .contains("refuses this application", "the password of shop", "wrong name or password")
                    .doesNotContain("sesame");
            assertThat(analysis.getAction()).contains("balsa.user and balsa.password");
        }
    }
}
