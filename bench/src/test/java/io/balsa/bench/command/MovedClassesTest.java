package io.balsa.bench.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bench.balsa.BalsaGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedClassesTest {
    @ParameterizedTest
    @CsvSource({
        "raft/old/RaftNode, io.balsa.raft.old.RaftNode",
        "raft/RaftNode lock/RaftNode, io.balsa.raft.RaftNode",
        "raft/internal/node/RaftNode raft/old/RaftNode, io.balsa.raft.internal.node.RaftNode",
        "raft/adapter/RaftNode raft/node/old/RaftNode raft/RaftNode, io.balsa.raft.node.old.RaftNode",
        "raft/adapter/RaftNode raft/internal/node/RaftNode, io.balsa.raft.internal.node.RaftNode",
        "lock/RaftNode, io.balsa.raft.internal.node.RaftNode",
    })
    void theEarlierBuildsColumnUsesItsOwnClasses(String classes, String expected, @TempDir Path directory)
            throws IOException {
        RunOptions options = new RunOptions();
        options.directory = directory;
        options.before = directory.resolve("balsa.jar");
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(options.before))) {
            for (String name : classes.split(" ", -1)) {
                jar.putNextEntry(new ZipEntry("io/balsa/" + name + ".class"));
            }
        }
        Trial trial = options.presets().trials("comparison").get(0);
        Forks forks = new Forks(options);

        assertThat(signatures(forks.classPath(trial.inColumn(Trial.BEFORE)))).contains(expected + " leader()");
        assertThat(signatures(forks.classPath(trial))).contains("io.balsa.raft.internal.node.RaftNode leader()");
    }

    @Test
    void theClassOutsideTheBenchmarksPackagesIsRelinkedToo(@TempDir Path directory) throws IOException {
        Path before = directory.resolve("balsa.jar");
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(before))) {
            jar.putNextEntry(new ZipEntry("io/balsa/statemachine/StateMachineLimits.class"));
        }
        Path relinked = directory.resolve("relinked.jar");

        new MovedClasses(before).writeRelinkedBenchmarks(relinked);

        try (ZipFile jar = new ZipFile(relinked.toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName)).contains("io/balsa/statemachine/LargeStateMachine.class");
        }
    }

    private static String signatures(String classPath) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        ToolProvider.findFirst("javap").orElseThrow().run(writer, writer, "-cp", classPath, BalsaGroup.class.getName());
        return output.toString();
    }
}
