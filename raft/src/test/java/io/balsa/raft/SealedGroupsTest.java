package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.group.agreement.AtomicState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What undos and seals show to an operator, and what they cost a group that has nothing to do. */
@Tag("slow")
class SealedGroupsTest extends GroupFixture {
    private static long countOf(RaftGroup<?> group) {
        return group.readShared(state -> ((AtomicLong) state).get());
    }

    @Test
    void anUndoIsLoggedAndCountedOnce() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        RaftGroup<?> group = start(new Members("n1").builder("n1", data).state(new CountingLayer()));
        new GroupMetrics(group).bindTo(registry);

        try (CapturedLog log = new CapturedLog(AtomicState.class)) {
            group.call(new byte[] {CountingLayer.THROWS});
            group.call(new byte[1]);
            group.call(new byte[] {CountingLayer.THROWS});

            assertThat(log.levelsOf("node n1 undoes Count at index")).containsExactly("WARN", "WARN");
        }
        assertThat(countOf(group)).isOne();
        assertThat(registry.get("balsa.raft.typed.undone").functionCounter().count())
                .isEqualTo(2);
        await(() -> registry.get("balsa.raft.typed.sealed").gauge().value() == 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"on disk", "in memory", "quick"})
    void theGroupsOfAHostAreSealedAndThenSleep(String kind) {
        Members members = new Members("n1", "n2");
        List<RaftGroups> hosts = new ArrayList<>();
        List<RaftGroup<?>> replicas = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            RaftGroups.Builder builder = members.addTo(RaftGroups.builder(id)).requestTimeout(TIMEOUT);
            builder = kind.equals("in memory") ? builder.inMemory() : builder.dataDirectory(data.resolve(id));
            RaftGroups host = (kind.equals("quick") ? builder.quickState() : builder).open();
            open.add(host);
            hosts.add(host);
            Stream.of("a", "b", "c").forEach(name -> replicas.add(host.start(name, new CountingLayer())));
        }

        for (RaftGroup<?> replica : replicas) {
            replica.call(new byte[1]);
            replica.call(new byte[] {CountingLayer.THROWS});
        }

        for (RaftGroup<?> replica : replicas) {
            assertThat(countOf(replica)).isEqualTo(2);
            Seals.awaitSeal(replica, replica);
            assertThat(replica.health().findings())
                    .noneMatch(finding -> finding.detail().contains("differs"));
        }
        // A group sleeps only while its log stands still.
        await(() -> hosts.stream().allMatch(host -> host.sleeping() == 3));
    }
}
