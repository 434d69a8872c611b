package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a connection releases once it is idle, and keeps while it is busy, in virtual time. */
class IdleConnectionTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());
    private final Queue<CompletableFuture<ClientResponse>> inFlight = new ArrayDeque<>();
    private final List<String> lookups = new ArrayList<>();
    private ClientConnection connection;
    private long lastId;

    @BeforeEach
    void connect() {
        RaftService group = request -> {
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            inFlight.add(response);
            return response;
        };
        GroupSwitch groups = new GroupSwitch(
                name -> {
                    lookups.add(name);
                    return group;
                },
                () -> 100);
        groups.forClient(ClientIdentity.anonymous("client")).join();
        ClientCapacity capacity = new ClientCapacity(MemoryBudget.ofHeap(256 << 20), Tls.NONE);
        connection = new ClientConnection(
                groups, ServiceLimits.DEFAULT, capacity, new RefusalLog(Log.of(getClass())), "client");
        channel.freezeTime();
        channel.pipeline().addLast(connection);
        select("a");
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void send(ClientRequestFrame frame) {
        channel.writeInbound(Frames.encode(channel.alloc(), frame));
    }

    private void select(String group) {
        send(ClientRequestFrame.newBuilder().setSelectGroup(group).build());
    }

    private void read(int count) {
        for (int i = 0; i < count; i++) {
            send(ClientCodec.toFrame(
                    ++lastId, new ClientRequest.Read(ReadConsistency.LINEARIZABLE, 0, new byte[1], 60_000)));
        }
    }

    private void answer(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            inFlight.remove().complete(new ClientResponse.Answer(1, new byte[bytes]));
        }
        channel.runPendingTasks();
    }

    private void passChecks(int count) {
        for (int i = 0; i < count; i++) {
            channel.advanceTimeBy(500, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }

    private <T> T field(String path, Class<T> type) {
        return FieldSupport.extraction().fieldValue(path, type, connection);
    }

    private int slots() {
        return field("pending.requests", Long2ObjectHashMap.class).capacity()
                + field("pending.groups", Long2ObjectHashMap.class).capacity();
    }

    private void assertHasNoTimer() {
        assertThat(channel.runScheduledPendingTasks()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void theTablesShrinkToTheRequestsThatStillWait(int waiting) {
        int initial = slots();
        read(1_000);
        answer(1_000 - waiting, 1);

        passChecks(AdmittedRequests.QUIET_CHECKS + 1);

        assertThat(slots()).isLessThanOrEqualTo(Math.max(initial, 10 * waiting));
        assertHasNoTimer();
        answer(waiting, 1);
        passChecks(AdmittedRequests.QUIET_CHECKS + 1);
        assertThat(slots()).isEqualTo(initial);
    }

    @Test
    void frequentBurstsKeepTheTablesAndSingleRequestsDoNot() {
        for (int burst = 0; burst < 5; burst++) {
            read(200);
            int grown = slots();
            answer(200, 1);
            passChecks(AdmittedRequests.QUIET_CHECKS - 1);
            assertThat(slots()).isEqualTo(grown);
        }
        read(1);
        passChecks(2);
        answer(1, 1);

        assertThat(slots()).isEqualTo(16);
        assertHasNoTimer();
    }

    @Test
    void theQueuesOfReadsThatWaitedForMemoryAreReleased() {
        read(8);
        answer(8, 1 << 20);
        assertThat(field("waiting", Object.class)).isNotNull();
        for (int i = 0; i < 20; i++) {
            answer(inFlight.size(), 1);
            passChecks(1);
        }

        passChecks(AdmittedRequests.QUIET_CHECKS + 1);

        assertThat(field("pending", AdmittedRequests.class).isEmpty()).isTrue();
        assertThat(field("waiting", Object.class)).isNull();
    }

    @Test
    void onlyGroupsThatAreNoLongerUsedAreForgotten() {
        select("b");
        for (int i = 0; i < 3 * GroupSwitch.CHECKS_PER_PERIOD; i++) {
            select("a");
            passChecks(1);
        }
        assertHasNoTimer();
        select("a");
        select("b");

        assertThat(lookups).containsExactly("a", "b", "b");
    }
}
