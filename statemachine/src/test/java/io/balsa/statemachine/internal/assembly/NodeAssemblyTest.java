package io.balsa.statemachine.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.adapter.MissingRuntimeFlagsException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.storage.log.RuntimeFlags;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class NodeAssemblyTest {
    @Test
    void theRpcTimeoutBoundsBothHalvesOfMakingAConnection() {
        TransportLimits limits = NodeAssembly.transportLimits(Duration.ofMillis(700));

        assertThat(limits.connectTimeoutMillis()).isEqualTo(700);
        assertThat(limits.handshakeTimeoutMillis()).isEqualTo(700);
        assertThat(limits.withConnectTimeoutMillis(TransportLimits.DEFAULT.connectTimeoutMillis())
                        .withHandshakeTimeoutMillis(TransportLimits.DEFAULT.handshakeTimeoutMillis()))
                .isEqualTo(TransportLimits.DEFAULT);
    }

    /** Otherwise the second address would replace the first, and a cluster of three would begin as one of two. */
    @Test
    void aMemberWithTwoAddressesIsRefused() {
        CoordinationNode.Builder node =
                CoordinationNode.builder("n1").member("n1", "127.0.0.1:1").member("n2", "127.0.0.1:2");

        assertThatThrownBy(() -> node.member("n2", "127.0.0.1:3"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("member 'n2' is named twice, at 127.0.0.1:2 and at 127.0.0.1:3")
                .hasMessageContaining("give each member a name of its own");
        assertThat(CoordinationNodeAccess.description(node.inMemory()).settings.checkedMembers())
                .containsEntry(NodeId.of("n2"), HostAndPort.parse("127.0.0.1:2"));
    }

    /** As in a loop over all members, after the node has named itself. */
    @Test
    void aMemberMayBeNamedAgainWithTheSameAddress() {
        CoordinationNode.Builder node =
                CoordinationNode.builder("n1").member("n1", "127.0.0.1:1").member("n1", "127.0.0.1:1");

        assertThat(CoordinationNodeAccess.description(node).settings.listed()).containsOnly(NodeId.of("n1"));
    }

    @Test
    void aNodeWithInvalidOptionsOpensNothing(@TempDir Path directory) {
        Path data = directory.resolve("leaky");
        CoordinationNode.Builder wrong = CoordinationNode.builder("leaky")
                .member("leaky", "127.0.0.1:1")
                .dataDirectory(data)
                .heartbeatInterval(Duration.ofMillis(500))
                .electionTimeout(Duration.ofMillis(100));

        assertThatThrownBy(wrong::start).isInstanceOf(IllegalArgumentException.class);
        assertThat(data).doesNotExist();
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.contains("leaky"));
    }

    /** An application that has blocked the common pool must still learn that its node has stopped. */
    @Test
    void aNodeReportsItsEndOnBalsasOwnThreads() {
        CompletableFuture<String> thread;
        try (CoordinationNode node = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .inMemory()
                .start()) {
            thread = node.halted().thenApply(stopped -> Thread.currentThread().getName());
        }
        assertThat(thread.join()).startsWith("balsa-application");
    }

    /** The file {@code lock} was deleted. The message of the second start must not lead an operator to delete healthy data. */
    @Test
    @Tag("case-91")
    void aSecondStartOfARunningNodeChangesNothing(@TempDir Path directory) throws IOException {
        List<Integer> ports = LocalPorts.free(4);
        CoordinationNode.Builder first = node(directory, ports.get(0), ports.get(1));
        try (CoordinationNode running = first.start();
                Session session = running.openSession()) {
            session.keyValues().put("key", "value");
            Files.delete(directory.resolve("lock"));
            assertThatThrownBy(first::start)
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("is in use by another node in this process");
            assertThatThrownBy(node(directory, ports.get(2), ports.get(3))::start)
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("is in use by another node in this process");
            // A copy of the directory, for example. The ports are opened before the log, and before the directory gets
            // a new
            // mark.
            Path copy = directory.resolve("copy");
            assertThatThrownBy(node(copy, ports.get(0), ports.get(3))::start)
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("can't listen on 127.0.0.1:" + ports.get(0));
            assertThat(copy.resolve("node.properties"))
                    .content()
                    .contains("store-id")
                    .doesNotContain("lineage");
            assertThat(copy.resolve("log"))
                    .isDirectoryContaining("glob:**/mark")
                    .isDirectoryNotContaining("glob:**/*.{segment,cq4}");
            session.keyValues().put("key", "another value");
        }
        try (CoordinationNode again = first.start();
                Session session = again.openSession()) {
            assertThat(session.keyValues().get("key"))
                    .hasValueSatisfying(value -> assertThat(value.text()).isEqualTo("another value"));
        }
    }

    private static CoordinationNode.Builder node(Path data, int peerPort, int clientPort) {
        return CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + peerPort)
                .clientPort(clientPort)
                .dataDirectory(data);
    }

    /** A node that leads a cluster without services needs no session to check them. */
    @Test
    void aNodeKnowsWhetherThereAreServices(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.stopped(1, directory)) {
            CoordinationNode node = cluster.start("n1");
            try (Session session = node.openSession()) {
                session.keyValues().put("key", "value");
                assertThat(node.hasServices()).isFalse();
                session.services().register(ServiceInstance.of("web", "a", "host", 80));
                assertThat(node.hasServices()).isTrue();
                session.services().deregister("web", "a");
                assertThat(node.hasServices()).isFalse();
            }
        }
    }

    /** All tests of this module run without JVM flags. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Balsa supports Chronicle Queue only on Linux")
    void onlyAChronicleLogNeedsFlags(@TempDir Path directory) {
        CoordinationNode.Builder node = CoordinationNode.builder("flags")
                .member("flags", "127.0.0.1:1")
                .dataDirectory(directory.resolve("data"))
                .logStorage(LogStorageKind.CHRONICLE);

        assertThatThrownBy(node::start)
                .isInstanceOf(MissingRuntimeFlagsException.class)
                .hasMessageContaining("segment")
                .hasMessageContaining(RuntimeFlags.needed().get(0));
        assertThat(directory.resolve("data")).doesNotExist();
    }
}
