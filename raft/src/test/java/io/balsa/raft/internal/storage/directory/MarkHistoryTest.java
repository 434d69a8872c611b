package io.balsa.raft.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkHistoryTest {
    @TempDir
    Path temporary;

    @Test
    void restartsNeverMakeAnOldCopyContinueTheOriginal() throws IOException {
        run(DataDirectory::addMark);
        Path identity = DirectoryIdentity.fileIn(temporary.resolve("data"));
        Path copy = Files.copy(identity, temporary.resolve("copy"));
        Lineage knownToPeers = run(DataDirectory::markStart);

        Files.copy(copy, identity, StandardCopyOption.REPLACE_EXISTING);
        for (int start = 1; start <= Lineage.MAX_MARKS + 2; start++) {
            assertThat(run(DataDirectory::markStart).continues(knownToPeers))
                    .as("start %d", start)
                    .isFalse();
        }
    }

    @Test
    void startsAddMarksAgainOnceTheLogHasGrown() {
        MarkHistory history = MarkHistory.NONE;
        for (int start = 0; start < Lineage.MAX_MARKS; start++) {
            history = history.afterStart(start);
        }
        assertThat(history.afterStart(100)).isEqualTo(history);
        assertThat(history.afterGrowth(100).afterStart(101).lineage())
                .isEqualTo(history.lineage().next(100).next(101));
    }

    private Lineage run(Function<DataDirectory, Lineage> mark) {
        try (DataDirectory directory = DataDirectory.open(temporary.resolve("data"), "orders", NodeId.of("n1"))) {
            return mark.apply(directory);
        }
    }
}
