package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReplicatedState;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.AcknowledgedWrites;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.MountSpace;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process whose disk gets full. The disk is a small file system in memory. */
@Tag("processes")
class FullDiskIT {
    private static final int SMALL_MEGABYTES = 6;
    private static final int LARGE_MEGABYTES = 256;
    private static final int VALUE_BYTES = 20_000;

    @TempDir
    private Path directory;

    @Test
    @Tag("case-34")
    void aNodeWhoseDiskIsFullLeavesServiceAndComesBackWhenThereIsRoom() {
        try (MountSpace space = MountSpace.open();
                JarCluster cluster = JarCluster.of(directory, 3)) {
            Path disk = directory.resolve("small");
            space.mountTmpfs(disk, SMALL_MEGABYTES);
            cluster.place("n3", disk.resolve("n3"), space.wrapper());
            cluster.startAll();
            try (AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "w", VALUE_BYTES)) {
                Cli.Result ended = cluster.awaitEnd("n3");
                assertThat(ended.exitCode()).as(ended.err()).isEqualTo(ExitCode.NODE_HALTED.code());
                assertThat(ended.err()).contains("node n3 halted: ").contains("disk full");
                writes.awaitMore(20);
                writes.stop();

                // Without free space the node does not start, and reports the same error again.
                Cli.Result again = cluster.launch("n3").awaitEnd();
                assertThat(again.exitCode()).as(again.err()).isNotZero();
                assertThat(again.err()).contains("disk full");
                cluster.forget("n3");

                space.resizeTmpfs(disk, LARGE_MEGABYTES);
                cluster.start("n3");
                writes.verify();
            }
        }
    }

    @Test
    void anImportThatFillsTheDiskSaysSoAndSucceedsWhenThereIsSpace() {
        try (MountSpace space = MountSpace.open()) {
            Path disk = directory.resolve("small");
            space.mountTmpfs(disk, SMALL_MEGABYTES);
            List<String> command = new ArrayList<>(space.wrapper());
            command.addAll(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    Importer.class.getName(),
                    disk.resolve("n1").toString()));

            assertThat(Host.run(command).output()).contains("DataDirectoryException", "disk full");

            space.resizeTmpfs(disk, LARGE_MEGABYTES);
            Host.Result again = Host.run(command);
            assertThat(again.exitCode()).as(again.output()).isZero();
        }
    }

    /** Imports a state that is larger than the small disk. It starts no member, so its port stays unused. */
    static final class Importer implements ReplicatedState {
        private static final int STATE_BYTES = (2 * SMALL_MEGABYTES) << 20;

        public static void main(String[] arguments) {
            RaftGroup.builder("n1")
                    .member("n1", "127.0.0.1:7001")
                    .dataDirectory(Path.of(arguments[0]))
                    .state(Importer::new)
                    .importState(new Importer());
        }

        @Override
        public byte[] apply(byte[] command) {
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.write(new byte[STATE_BYTES]);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            input.readFully(new byte[STATE_BYTES]);
        }
    }
}
