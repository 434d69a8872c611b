package io.balsa.raft.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.ChildJvm;
import io.balsa.raft.internal.storage.log.SegmentedLogFailureTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that a process renamed before it was killed, without syncing their directory. */
@Tag("slow")
class DurableNamesTest {
    @TempDir
    Path temporary;

    /** Opens the directory as a node does when it starts. */
    static final class Start {
        private Start() {}

        public static void main(String[] arguments) {
            try (DataDirectory directory = DataDirectory.open(Path.of(arguments[0]), "orders", NodeId.of("n1"))) {
                System.out.println("term " + directory.openHardState().load().term());
            }
        }
    }

    @Test
    @Tag("case-3")
    @Tag("case-36")
    void aDirectoryIsSyncedBeforeTermAndVoteAreReadFromIt() throws Exception {
        Path trace = temporary.resolve("trace");
        Path data = temporary.toRealPath().resolve("data");
        assumeTrue(
                SegmentedLogFailureTest.canTrace(),
                "strace, which shows the system calls, is not there or not allowed");
        DataDirectory.open(data, "orders", NodeId.of("n1")).close();
        List<String> strace = List.of("strace", "-f", "-qq", "-y", "-o", trace.toString(), "-e", "trace=fsync,openat");
        try (ChildJvm start = ChildJvm.start(strace, List.of(), Start.class, data.toString())) {
            assertThat(start.await().output()).contains("term 0");
        }
        List<String> calls = Files.readAllLines(trace).stream()
                // strace splits a call when another thread's call comes between: "fsync(5</data> <unfinished ...>".
                .filter(line -> line.contains("hard-state") || line.matches(".*fsync\\(\\d+<" + data + ">.*"))
                .toList();
        assertThat(calls).hasSizeGreaterThan(1).first().asString().contains("fsync");
    }
}
