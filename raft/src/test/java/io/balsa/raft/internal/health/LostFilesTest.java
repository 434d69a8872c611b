package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LostFilesTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final int GROUPS = LostFiles.MAX_REPLICAS_PER_SAMPLE + 20;

    private final LostFiles files = new LostFiles(N1);
    private final List<String> checked = new ArrayList<>();
    private final Set<String> woken = new HashSet<>();
    private final List<AutoCloseable> watches = new ArrayList<>();

    @BeforeEach
    void loseAFileOfEachReplica() {
        for (int number = 0; number < GROUPS; number++) {
            String group = "g" + number;
            watches.add(files.watchReplica(
                    group,
                    () -> {
                        checked.add(group);
                        return Optional.of(Path.of("hard-state"));
                    },
                    () -> woken.add(group)));
        }
    }

    @Test
    void replicasTakeTurnsAndReportUntilTheyStop() throws Exception {
        files.sample();
        assertThat(checked).hasSize(LostFiles.MAX_REPLICAS_PER_SAMPLE);
        files.sample();
        assertThat(woken).hasSize(GROUPS);

        checked.clear();
        watches.get(0).close();
        assertThat(files.ofReplica("g0", N1)).isEmpty();
        assertThat(files.problems())
                .hasSize(GROUPS - 1)
                .first()
                .asString()
                .startsWith("group 'g1': node n1 can't restart");
        assertThat(checked).as("findings need no disk").isEmpty();
    }

    @Test
    void aLossOfTheHostIsOneFindingAndWakesNoGroup() {
        files.watchHost(() -> Optional.of(Path.of("mark")));
        files.sample();

        assertThat(checked).hasSize(GROUPS).doesNotHaveDuplicates();
        assertThat(woken).isEmpty();
        assertThat(files.problems())
                .singleElement()
                .asString()
                .startsWith("node n1 can't restart, since mark was deleted");
    }
}
