package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.TestCluster.PATIENCE;
import static io.balsa.raft.internal.node.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes and the requests of their clients after failures. */
class RaftNodeFailureTest extends ClusterTest {
    @Test
    @Tag("case-6")
    @Tag("case-60")
    void proposalsOfALeaderThatIsCutOffAreUnknown() {
        TestCluster.Server old = start(3);
        old.propose("add a");
        cluster.network.isolate(old.id);
        ClientResponse response = old.propose("add lost");
        // After a pause of seconds it takes no request before it knows that it leads.
        assertThat(response).isInstanceOfAny(ClientResponse.Unknown.class, ClientResponse.NotLeader.class);
        await().atMost(PATIENCE).until(() -> !old.leads());

        TestCluster.Server successor = TestCluster.awaitLeaderAmong(cluster.others(old));
        successor.propose("add b");
        cluster.network.heal();
        cluster.awaitWords("a", "b");
        assertThat(old.propose("add c")).isInstanceOf(ClientResponse.NotLeader.class);
    }

    @Test
    @Tag("case-28")
    void aFailedSyncHaltsTheLeaderWithoutAnAcknowledgementAndTheOthersGoOn() {
        TestCluster.Server broken = start(3);
        broken.propose("add a");
        // The others may have committed it without this disk, whose sync is then still to come.
        await().atMost(PATIENCE)
                .until(() -> broken.log.syncedIndex() == broken.node.status().lastIndex());
        int syncs = broken.log.syncs();
        StorageException failure = new StorageException("input/output error");
        broken.log.failSyncsWith(failure);
        CompletableFuture<ClientResponse> proposed = broken.node.submit(new ClientRequest.Propose(bytes("add b")));

        assertHaltedBy(broken, failure);
        assertThat(broken.log.syncs()).as("nothing is tried again").isEqualTo(syncs + 1);
        // The others may have committed it without the broken disk. Then its result came before the failure.
        assertThat(proposed.join()).isInstanceOfAny(ClientResponse.Unknown.class, ClientResponse.Applied.class);
        assertThat(broken.transport.isClosed()).isTrue();
        assertThat(broken.propose("add c")).isInstanceOf(ClientResponse.Unavailable.class);
        TestCluster.Server successor = TestCluster.awaitLeaderAmong(cluster.others(broken));
        assertThat(successor.propose("add d")).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    @Tag("case-28")
    void aFailedSyncOfAnOnlyServerAcknowledgesNothing() {
        TestCluster.Server server = start(1);
        StorageException failure = new StorageException("input/output error");
        server.log.failSyncsWith(failure);
        assertThat(server.propose("add a")).isInstanceOf(ClientResponse.Unknown.class);
        assertHaltedBy(server, failure);
        assertThat(server.machine.words()).isEmpty();
    }

    @Test
    @Tag("case-3")
    void afterAFailedSaveOfTheVoteNoVoteIsSent() {
        cluster = new TestCluster(3);
        TestCluster.Server broken = cluster.server("n1");
        StorageException failure = new StorageException("no space left on device");
        broken.hardState.failWith(failure);
        // Two of three: either this one campaigns, or it is asked for its vote. Both begin with a save.
        cluster.start(cluster.server("n2"));
        cluster.start(broken);
        assertHaltedBy(broken, failure);
        assertThat(broken.transport.votes).isEmpty();
    }

    @Test
    @Tag("case-94")
    void anExceptionOfTheStateMachineHaltsTheNode() {
        TestCluster.Server server = start(1);
        CompletableFuture<ClientResponse> parked =
                server.node.submit(new ClientRequest.Read(ReadConsistency.LOCAL, 0, bytes("await 1"), 60_000));
        assertThat(server.propose("crash")).isInstanceOf(ClientResponse.Unknown.class);
        assertThat(parked.join()).isInstanceOf(ClientResponse.Unavailable.class);
        assertThatThrownBy(() ->
                        server.node.halted().orTimeout(30, TimeUnit.SECONDS).join())
                .rootCause()
                .hasMessageContaining("no such command");
        await().atMost(PATIENCE).until(() -> server.machine.parked() == 0);
    }

    @Test
    @Tag("case-94")
    void outOfMemoryHaltsTheNode() {
        TestCluster.Server server = start(1);
        OutOfMemoryError error = new OutOfMemoryError("as if");
        server.machine.crashWith(error);
        assertThat(server.propose("add a")).isInstanceOf(ClientResponse.Unknown.class);
        assertHaltedBy(server, error);
    }

    @ParameterizedTest
    @CsvSource({
        "Java heap space, a larger heap (-Xmx)",
        "GC overhead limit exceeded, a larger heap (-Xmx)",
        "Metaspace, halted: Metaspace"
    })
    void aHaltRecommendsALargerHeapOnlyIfThatWasFull(String message, String expected) {
        TestCluster.Server server = start(1);
        OutOfMemoryError error = new OutOfMemoryError(message);
        server.machine.crashWith(error);
        server.propose("add a");
        assertHaltedBy(server, error);
        assertThat(server.node.health().findings()).singleElement().asString().contains(expected);
        assertThat(server.node.whyNotReady()).contains(expected);
    }

    @Test
    void aNodeThatHaltedIsClosedLikeAnyOther() {
        TestCluster.Server server = start(1);
        server.propose("crash");
        server.node.close();
        assertThat(server.log.isClosed()).isTrue();
        assertNoThreadsOf(server.id);
    }

    @Test
    void closingEndsAllThreadsAndStoragesWheneverItHappens() {
        cluster = new TestCluster(3);
        TestCluster.Server neverStarted = cluster.server("n1");
        cluster.build(neverStarted);
        neverStarted.node.close();
        assertThat(neverStarted.log.isClosed()).isTrue();
        assertThatThrownBy(neverStarted.node::start).isInstanceOf(IllegalStateException.class);

        TestCluster.Server electing = cluster.server("n2");
        cluster.start(electing);
        await().atMost(PATIENCE).until(() -> electing.node.status().role() != Role.FOLLOWER);
        CompletableFuture<Void> halted = electing.node.halted();
        electing.node.close();
        electing.node.close();
        halted.orTimeout(30, TimeUnit.SECONDS).join();
        assertThat(electing.log.isClosed()).isTrue();
        assertThat(electing.propose("add a")).isInstanceOf(ClientResponse.Unavailable.class);
        assertNoThreadsOf(electing.id);
    }

    @Test
    void pendingProposalsAreUnknownWhenANodeIsClosed() throws InterruptedException {
        TestCluster.Server server = start(1);
        server.machine.closeGate();
        CompletableFuture<ClientResponse> proposed = server.node.submit(new ClientRequest.Propose(bytes("add a")));
        await().atMost(PATIENCE).until(() -> server.node.status().commitIndex() == 2);
        Thread closing = new Thread(server.node::close, "closing");
        closing.start();
        assertThat(proposed.orTimeout(30, TimeUnit.SECONDS).join()).isInstanceOf(ClientResponse.Unknown.class);
        server.machine.openGate();
        closing.join();
    }

    @Test
    void aTransportThatCantListenFailsTheStartAndLeavesNothingBehind() {
        NodeId id = NodeId.of("deaf");
        TestLog log = new TestLog();
        RaftNode node = RaftNode.builder(id)
                .log(log)
                .hardState(new TestHardState())
                .transport(new RecordingTransport() {
                    @Override
                    public void start(Receiver receiver) {
                        throw new UncheckedIOException(new IOException("address in use"));
                    }
                })
                .stateMachine(new TestMachine())
                .clock(SystemClock.INSTANCE)
                .build();
        assertThatThrownBy(node::start).hasMessageContaining("address in use");
        assertThat(log.isClosed()).isTrue();
        assertNoThreadsOf(id);
    }

    private static void assertHaltedBy(TestCluster.Server server, Throwable cause) {
        assertThatThrownBy(() ->
                        server.node.halted().orTimeout(30, TimeUnit.SECONDS).join())
                .isInstanceOf(CompletionException.class)
                .hasCause(cause);
    }

    private static void assertNoThreadsOf(NodeId id) {
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("balsa-") && name.endsWith("-" + id));
    }
}
