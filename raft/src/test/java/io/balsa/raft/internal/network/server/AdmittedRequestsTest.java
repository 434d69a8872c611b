package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AdmittedRequestsTest {
    private final AdmittedRequests admitted =
            new AdmittedRequests(new ClientCapacity(MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES), Tls.NONE), 100);

    @Test
    void requestsAreVisitedInOrderUnderTheIdsThatTheirClientChose() {
        Map<Long, ClientRequest> sent = new TreeMap<>();
        LongStream.concat(LongStream.of(Long.MAX_VALUE, Long.MIN_VALUE), LongStream.range(-1, 40))
                .forEach(id -> {
                    sent.put(id, new ClientRequest.SnapshotPart(1, sent.size()));
                    assertThat(admitted.admit(id, sent.get(id), 1, null)).isEmpty();
                });
        Map<Long, ClientRequest> visited = new LinkedHashMap<>();

        admitted.forEach(visited::put);

        assertThat(visited).containsExactlyEntriesOf(sent);
        sent.keySet().forEach(admitted::remove);
        assertThat(admitted.isEmpty()).isTrue();
    }
}
