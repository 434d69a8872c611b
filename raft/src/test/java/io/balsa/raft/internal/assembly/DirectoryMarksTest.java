package io.balsa.raft.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryMarksTest {
    private static final NodeId N1 = NodeId.of("n1");

    @Test
    @Tag("case-91")
    void aDirectoryIsMarkedWhenItsLogHasGrown(@TempDir Path temporary) throws InterruptedException {
        AtomicLong lastIndex = new AtomicLong(7);
        List<Lineage> told = new ArrayList<>();
        try (DataDirectory directory = DataDirectory.open(temporary, "test", N1)) {
            Lineage start = directory.addMark();
            try (DirectoryMarks marks = DirectoryMarks.begin(N1, directory, lastIndex::get, told::add)) {
                marks.markIfGrown();
                assertThat(told).as("an idle node writes nothing").isEmpty();
                lastIndex.incrementAndGet();
                marks.markIfGrown();
                marks.markIfGrown();
            }
            assertThat(told).singleElement().satisfies(lineage -> {
                assertThat(lineage.number()).isEqualTo(start.number() + 1);
                assertThat(lineage.marks()).startsWith(start.marks().get(0));
            });
        }
        try (DataDirectory again = DataDirectory.open(temporary, "test", N1)) {
            assertThat(again.addMark().marks()).startsWith(told.get(0).marks().toArray(Long[]::new));
        }
    }
}
