package io.balsa.statemachine.internal.machine;

import static io.balsa.statemachine.internal.machine.TestGroup.part;
import static io.balsa.statemachine.internal.machine.TestGroup.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroups;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.PartList;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Answers count the time since the last entry. Results of commands do not, since they are the same on all servers. */
class IdleTimeTest {
    private final TestGroup group = new TestGroup('a');

    @Test
    void theRestOfATtlShrinksWithoutEntries() {
        group.send(group.command()
                .setPut(put("k", "").toBuilder()
                        .setLifetime(Lifetime.newBuilder().setTtlMillis(9_000))));
        group.replica().machine().measureIdle(() -> 4_000);

        assertThat(group.replica().key("k").getKeyState().getRemainingMillis()).isEqualTo(5_000);
        assertThat(group.replica()
                        .keys(ListKeys.newBuilder())
                        .getKeyList()
                        .getKeys(0)
                        .getRemainingMillis())
                .isEqualTo(5_000);
        assertThat(group.send(group.command().setTransact(part(List.of("k"), Map.of())))
                        .getTransacted()
                        .getResults(0)
                        .getKeyState()
                        .getRemainingMillis())
                .isEqualTo(9_000);
    }

    @Test
    void aPreparedPartAgesWithoutEntries() {
        group.prepares(new TestGroup('b').transaction(1), TestGroup.puts("k", ""));
        group.replica().machine().measureIdle(() -> 4_000);

        PartList list = group.unfinished();
        assertThat(list.getNowMillis() - list.getPrepared(0).getSinceMillis()).isEqualTo(4_000);
    }

    /** The session's first keep-alive is due long after the end of the wait. */
    @Test
    void theRestOfATtlShrinksInAGroupOfTheApplication(@TempDir Path data) {
        Duration hour = Duration.ofHours(1);
        try (RaftGroups groups = RaftGroups.builder("n1")
                        .dataDirectory(data)
                        .member("n1", "127.0.0.1:" + LocalPorts.free(1).get(0))
                        .open();
                Session session = Session.over(
                        groups.startMachine("eu", new CoordinationMachine()).client(),
                        SessionOptions.builder()
                                .ttl(hour)
                                .requestTimeout(TestTimeouts.DEFAULT)
                                .build())) {
            session.keyValues().put("k", "", io.balsa.statemachine.session.Lifetime.of(hour));

            await().atMost(TestTimeouts.DEFAULT).untilAsserted(() -> assertThat(session.keyValues()
                            .get("k")
                            .orElseThrow()
                            .remaining()
                            .orElseThrow())
                    .isLessThan(hour));
        }
    }
}
