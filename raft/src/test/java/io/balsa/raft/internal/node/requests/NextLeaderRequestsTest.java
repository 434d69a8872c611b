package io.balsa.raft.internal.node.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NextLeaderRequestsTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final NodeId OTHER = NodeId.of("n2");

    private final RequestTable table = new RequestTable(new Budget("requests", 2, 100));
    private ClientResponse known = new ClientResponse.NotLeader(Optional.empty());
    private final NextLeaderRequests requests = new NextLeaderRequests(SELF, () -> known);

    private CompletableFuture<ClientResponse> ask(ClientRequest.ForPart request) {
        return table.admit(new NextLeaderRequests.Waiter(request, table), waiter -> requests.add(waiter, 0));
    }

    private void learn(NodeId leader) {
        known = new ClientResponse.NotLeader(Optional.ofNullable(leader).map(id -> new LeaderHint(id, "", 0)));
        requests.roleChanged();
    }

    @Test
    void anotherLeaderThanTheOutgoingOneIsNamedAtOnce() {
        learn(OTHER);

        assertThat(ask(NextLeader.after(Optional.empty()))).isCompletedWithValue(known);
        assertThat(ask(NextLeader.after(Optional.of(SELF)))).isCompletedWithValue(known);
        assertThat(ask(NextLeader.afterReceiver())).isCompletedWithValue(known);
    }

    @Test
    void theOutgoingLeaderIsNamedOnlyIfItIsElectedAgain() {
        learn(SELF);
        CompletableFuture<ClientResponse> byId = ask(NextLeader.after(Optional.of(SELF)));
        CompletableFuture<ClientResponse> asReceiver = ask(NextLeader.afterReceiver());
        learn(null);
        assertThat(byId).isNotDone();
        assertThat(asReceiver).isNotDone();

        learn(SELF);
        assertThat(byId).isCompletedWithValue(new ClientResponse.Done());
        assertThat(asReceiver).isCompletedWithValue(new ClientResponse.Done());
    }

    @Test
    void requestsExpireAndFreeTheirCapacity() {
        ClientRequest.ForPart request = NextLeader.after(Optional.empty());
        CompletableFuture<ClientResponse> first = ask(request);
        assertThat(ask(request)).isNotDone();
        assertThat(ask(request).getNow(null)).isInstanceOf(ClientResponse.Busy.class);

        requests.endOverdue(TimeUnit.MILLISECONDS.toNanos(NextLeader.WAIT_MILLIS));
        assertThat(first).isCompletedWithValue(new ClientResponse.ReadTimedOut());
        assertThat(ask(request)).isNotDone();
    }
}
