package io.balsa.cap.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.internal.gossip.core.MapMessage;
import io.balsa.cap.internal.gossip.core.MapReplica;
import io.balsa.cap.internal.proto.MapFrame;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two copies of a map that many workers have left. Their messages pass through the codec. */
class DepartedMembersTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final byte[] VALUE = {1};
    private static final int SMALL_BYTES = 200;

    private final Map<NodeId, MapReplica> replicas = new TreeMap<>();

    /** A node without one runs an earlier version. */
    private final Map<NodeId, DepartedCache> caches = new TreeMap<>();

    private final List<MapMessage> workersWrites = new ArrayList<>();
    private List<NodeId> workers = List.of();
    private long millis = 1_000_000;
    private int maxBytes;

    private MapReplica start(NodeId node) {
        MapReplica replica = new MapReplica(new Replica(node, millis), MapOptions.DEFAULT);
        replica.setMembers(List.of(A, B));
        replica.setFormer(workers);
        replica.connected(node.equals(A) ? B : A);
        replicas.put(node, replica);
        caches.put(node, new DepartedCache());
        return replica;
    }

    private void leave(int count, boolean haveWritten) throws Exception {
        workers = IntStream.range(0, count)
                .mapToObj(i -> NodeId.of("worker-" + i))
                .toList();
        start(A);
        start(B);
        for (NodeId worker : haveWritten ? workers : List.<NodeId>of()) {
            MapReplica replica = new MapReplica(new Replica(worker, 1), MapOptions.DEFAULT);
            replica.setMembers(List.of(A));
            replica.connected(A);
            replica.takeMessages();
            replica.put(worker.value(), VALUE, millis);
            workersWrites.add(replica.takeMessages().get(0).message());
        }
        relayWorkersWrites();
        pass(15);
    }

    private void relayWorkersWrites() {
        for (MapMessage write : workersWrites) {
            replicas.get(A).receive(B, write);
            replicas.get(B).receive(A, write);
        }
    }

    private void pass(int intervals) throws Exception {
        maxBytes = 0;
        for (int i = 0; i < intervals; i++) {
            millis += MapOptions.DEFAULT.intervalMillis();
            replicas.values().forEach(replica -> replica.tick(millis));
            int delivered;
            do {
                delivered = deliver(A, B) + deliver(B, A);
            } while (delivered > 0);
        }
    }

    private int deliver(NodeId from, NodeId to) throws Exception {
        List<MapReplica.Outgoing> all = replicas.get(from).takeMessages();
        for (MapReplica.Outgoing outgoing : all) {
            byte[] bytes = caches.containsKey(from)
                    ? MapCodec.encode(outgoing.message(), to, caches.get(from))
                    : MapCodec.encode(outgoing.message());
            maxBytes = Math.max(maxBytes, bytes.length);
            Optional<MapMessage> decoded = caches.containsKey(to)
                    ? MapCodec.decode(bytes, from, caches.get(to))
                    : Optional.of(MapCodec.decode(bytes));
            decoded.ifPresent(message -> replicas.get(to).receive(from, message));
        }
        return all.size();
    }

    private void assertWriteReachesAll() throws Exception {
        long write = replicas.get(A).put("key", VALUE, millis).number();
        pass(1);
        assertThat(replicas.get(A).confirmed(2)).isEqualTo(write);
        assertThat(replicas.get(B).seen()).isEqualTo(replicas.get(A).seen());
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesStaySmallAfterThousandsHaveLeft(boolean haveWritten) throws Exception {
        leave(4_100, haveWritten);
        MapReplica restarted = start(B);
        pass(3);

        assertThat(restarted.keys()).hasSameSizeAs(workersWrites);
        assertWriteReachesAll();
        assertThat(maxBytes).isLessThan(SMALL_BYTES);
    }

    @Test
    void aLateWriteRevivesNoKeyAfterAllCopiesHaveRestarted() throws Exception {
        leave(20, true);
        replicas.get(A).remove("worker-7", millis);
        pass(3);
        start(A);
        pass(3);
        start(B);
        pass(3);
        assertThat(replicas.values()).allMatch(replica -> replica.removals() == 0);

        relayWorkersWrites();

        assertThat(replicas.values())
                .allSatisfy(replica -> assertThat(replica.keys()).hasSize(19).doesNotContain("worker-7"));
    }

    @Test
    void anEarlierVersionGetsAllEntries() throws Exception {
        leave(20, true);
        start(B);
        caches.remove(B);
        caches.get(A).forget(B);
        pass(3);

        assertWriteReachesAll();
        assertThat(replicas.get(B).keys()).hasSize(21);
    }

    @Test
    void aMessageWithAnUnknownFingerprintCountsAsLost() throws Exception {
        leave(20, true);
        MapMessage state = new MapMessage.KeyState(1, replicas.get(A).seen(), Optional.empty());
        byte[] bytes = MapCodec.encode(state, B, caches.get(A));

        assertThat(MapCodec.decode(bytes, A, caches.get(B))).contains(state);
        assertThat(MapCodec.decode(bytes, A, new DepartedCache())).isEmpty();
    }

    @Test
    void aFingerprintInTheHistoryOfAKeyIsRejected() throws Exception {
        leave(20, true);
        MapFrame.Builder frame = MapFrame.parseFrom(MapCodec.encode(workersWrites.get(0))).toBuilder();
        frame.getUpdatesBuilder()
                .getItemsBuilder(0)
                .getHistoryBuilder()
                .setDeparted(replicas.get(B).seen().departedFingerprint());

        assertThatThrownBy(() -> MapCodec.decode(frame.build().toByteArray(), A, caches.get(B)))
                .hasMessageContaining("a fingerprint in the history of a key");
    }
}
