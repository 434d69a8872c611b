package io.balsa.raft.internal.node.snapshots;

import static io.balsa.raft.internal.node.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.ClusterTest;
import io.balsa.raft.internal.node.TestCluster;
import io.balsa.raft.internal.node.TestSnapshots;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.ClientResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Clients read a snapshot in parts, to save it as a backup. */
class SnapshotPartsTest extends ClusterTest {
    private static final int SIZE = 10_000;
    private static final int PART = 1_000;

    private final TestSnapshots storage = new TestSnapshots();
    private final TestFreshSnapshots fresh = new TestFreshSnapshots();
    private final RequestTable table = new RequestTable(new Budget("parts", 100, Long.MAX_VALUE));
    private long nowNanos = 5;
    private final SnapshotParts parts = new SnapshotParts(
            storage, () -> nowNanos, PART, Long.MAX_VALUE, new RateLimit(Long.MAX_VALUE, nowNanos), fresh);

    private void publish(long index) throws IOException {
        try (SnapshotStorage.Writing writing =
                storage.write(new SnapshotMetadata(index, 1, 5, Configuration.of(List.of(NodeId.of("n1")))))) {
            writing.output().write(new byte[SIZE]);
            writing.publish();
        }
        storage.deleteOlder();
    }

    private CompletableFuture<ClientResponse> ask(long index, long offset, long minIndex) {
        CompletableFuture<ClientResponse> answer = table.admit(
                new SnapshotPartRead(new ClientRequest.SnapshotPart(index, offset), minIndex, nowNanos, table),
                parts::add);
        parts.doWork();
        return answer;
    }

    /** The node looks for a new snapshot now and then. */
    private void look() {
        nowNanos += SnapshotParts.LOOK_NANOS;
        parts.doWork();
    }

    private static ClientResponse.SnapshotPart part(CompletableFuture<ClientResponse> answer) {
        assertThat(answer).isCompletedWithValueMatching(ClientResponse.SnapshotPart.class::isInstance);
        return (ClientResponse.SnapshotPart) answer.join();
    }

    private static String reason(CompletableFuture<ClientResponse> answer) {
        assertThat(answer).isCompletedWithValueMatching(ClientResponse.Unavailable.class::isInstance);
        return ((ClientResponse.Unavailable) answer.join()).reason();
    }

    @Test
    void aHundredClientsThatStallGetChunksThatFitIntoTheShareTogether() throws IOException {
        try (SnapshotStorage.Writing writing =
                storage.write(new SnapshotMetadata(1, 1, 5, Configuration.of(List.of(NodeId.of("n1")))))) {
            writing.output().write(new byte[1 << 20]);
            writing.publish();
        }
        long share = 2 << 20;
        SnapshotParts limited = new SnapshotParts(
                storage, () -> nowNanos, 256 << 10, share, new RateLimit(Long.MAX_VALUE, nowNanos), fresh);
        List<CompletableFuture<ClientResponse>> responses = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            responses.add(table.admit(
                    new SnapshotPartRead(ClientRequest.SnapshotPart.FIRST, 0, nowNanos, table), limited::add));
        }
        while (limited.doWork() > 0) {
            nowNanos++;
        }
        assertThat(responses.stream()
                        .mapToLong(each -> part(each).data().length)
                        .sum())
                .isBetween(share / 2, share);
        assertThat(limited.inFlightBytes()).isBetween(share / 2, share);
    }

    @Test
    void aSnapshotThatIsTooOldIsNotSent() throws IOException {
        publish(10);
        CompletableFuture<ClientResponse> first = ask(0, 0, 11);
        look();
        assertThat(first).isNotDone();
        assertThat(fresh.get()).isPositive();
        assertThat(parts.idleNanos()).isLessThan(1_000_000_000);
        publish(11);
        look();
        assertThat(part(first).index()).isEqualTo(11);
        assertThat(part(first).data()).hasSize(PART);
    }

    /** Reads the rest of the snapshot at index 10. */
    private long readFrom(long begin, long size) {
        long offset = begin;
        while (offset < size) {
            nowNanos += SnapshotParts.KEPT_NANOS - 1;
            offset += part(ask(10, offset, 0)).data().length;
        }
        return offset;
    }

    @Test
    void aSnapshotStaysUntilItsClientsHaveAllOfIt() throws IOException {
        publish(10);
        ClientResponse.SnapshotPart first = part(ask(0, 0, 10));
        part(ask(0, 0, 10));
        publish(20);
        assertThat(readFrom(PART, first.sizeBytes())).isEqualTo(first.sizeBytes());
        assertThat(readFrom(PART, first.sizeBytes())).isEqualTo(first.sizeBytes());
        assertThat(fresh).hasValue(0);
        publish(30);
        assertThat(reason(ask(10, 0, 0))).contains("no longer has the snapshot at index 10");
    }

    @Test
    void aSnapshotWhoseClientIsGoneDoesNotStay() throws IOException {
        publish(10);
        part(ask(0, 0, 10));
        publish(20);
        nowNanos += parts.idleNanos();
        parts.doWork();
        assertThat(parts.idleNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(reason(ask(10, PART, 0))).contains("no longer has the snapshot at index 10");
    }

    @Test
    void aNodeWhoseDiskTakesNoSnapshotSaysSo() throws IOException {
        fresh.fail();
        CompletableFuture<ClientResponse> first = ask(0, 0, 1);
        assertThat(first).isNotDone();
        nowNanos += SnapshotParts.GIVE_UP_NANOS + 1;
        parts.doWork();
        assertThat(reason(first)).contains("can't write a snapshot");
    }

    @Test
    void fewSnapshotsAreKeptForBackupsAtATime() throws IOException {
        for (int i = 1; i <= SnapshotParts.MAX_OPEN; i++) {
            publish(i);
            part(ask(0, 0, i));
        }
        publish(100);
        assertThat(reason(ask(0, 0, 100))).contains("backups already");
    }

    @Test
    void aSnapshotMayBeReplacedJustBeforeItIsOpened() throws IOException {
        publish(10);
        AtomicInteger gone = new AtomicInteger(2);
        SnapshotStorage replaced = (SnapshotStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SnapshotStorage.class},
                (proxy, method, arguments) -> method.getName().equals("open") && gone.getAndDecrement() > 0
                        ? Optional.empty()
                        : method.invoke(storage, arguments));
        SnapshotParts racing = new SnapshotParts(
                replaced, () -> nowNanos, PART, Long.MAX_VALUE, new RateLimit(Long.MAX_VALUE, nowNanos), fresh);
        SnapshotPartRead later = new SnapshotPartRead(new ClientRequest.SnapshotPart(10, PART), 0, nowNanos, table);
        SnapshotPartRead first = new SnapshotPartRead(ClientRequest.SnapshotPart.FIRST, 10, nowNanos, table);
        racing.add(later);
        racing.doWork();
        assertThat(reason(later)).contains("no longer has the snapshot");
        racing.add(first);
        racing.doWork();
        assertThat(first).isNotDone();
        nowNanos += SnapshotParts.LOOK_NANOS;
        racing.doWork();
        assertThat(part(first).index()).isEqualTo(10);
    }

    /** A follower that has not applied the latest entries waits for them. */
    @Test
    void aBackupOfAnyNodeHasAllThatWasAcknowledgedBefore() throws IOException {
        TestCluster.Server leader = start(3);
        for (TestCluster.Server server : cluster.servers.values()) {
            long index = ((ClientResponse.Applied) leader.propose("add " + server.id)).index();
            await().atMost(PATIENCE).until(() -> server.node.status().leader().isPresent());
            ByteArrayOutputStream saved = new ByteArrayOutputStream();
            ClientResponse.SnapshotPart part =
                    (ClientResponse.SnapshotPart) server.answer(ClientRequest.SnapshotPart.FIRST);
            assertThat(part.index()).isGreaterThanOrEqualTo(index);
            saved.write(part.data());
            while (saved.size() < part.sizeBytes()) {
                part = (ClientResponse.SnapshotPart)
                        server.answer(new ClientRequest.SnapshotPart(part.index(), saved.size()));
                saved.write(part.data());
            }
            assertThat(saved.toString(StandardCharsets.UTF_8)).contains(server.id.value());
        }
    }
}
