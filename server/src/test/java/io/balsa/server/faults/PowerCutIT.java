package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.AcknowledgedWrites;
import io.balsa.server.support.Cli;
import io.balsa.server.support.FailingDisk;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.MountSpace;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three processes write to three disks whose power is cut under load. Unsynced data is lost, and all acknowledged data is there.
 *
 * <p>Each disk is an ext4 file system in a file, which is shut down without flushing its journal. This tests one real file system
 * with one order of writes. It does not keep an arbitrary subset of the unsynced sectors. One sync also commits the names of all
 * files, so a missing sync of a directory may stay unnoticed. The simulator and the tests of the storages look for such faults.
 */
@Tag("processes")
class PowerCutIT {
    @TempDir
    private Path directory;

    /** The cluster has three kinds of log. A node that lost acknowledged entries would differ from the others. */
    @Test
    @Tag("case-27")
    @Tag("case-36")
    void everyAcknowledgedWriteSurvivesACutOfAllDisks() {
        cutAgainAndAgain(1, List.of("segment", "segment-cached", "segment-padded"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "segment-cached", "segment-padded"})
    @Tag("nemesis")
    @Tag("case-27")
    @Tag("case-36")
    void everyAcknowledgedWriteSurvivesManyCuts(String logStorage) {
        cutAgainAndAgain(12, Collections.nCopies(3, logStorage));
    }

    @Test
    @Tag("case-20")
    @Tag("case-37")
    void aNodeWhoseDiskLiedAboutItsLogIsRefusedAndTheOthersHaveItAll() {
        try (MountSpace space = MountSpace.open();
                JarCluster cluster = JarCluster.of(directory, 3)) {
            space.mountDisk(image("n3"), disk("n3"));
            // Data that is written without the page cache is on this disk, also without a sync.
            cluster.setLogStorage("n3", "segment-cached");
            Path data = disk("n3").resolve("data");
            Path segment = data.resolve("log").resolve("0000000001.segment");
            cluster.place("n3", data, FailingDisk.lyingAbout(segment, space.wrapper()));
            cluster.startAll();
            try (AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "w")) {
                writes.awaitMore(200);
                space.cutPower(List.of(disk("n3")));
                cluster.kill("n3");
                space.unplug(disk("n3"));
                space.plugIn(image("n3"), disk("n3"));
                Cli.Result refused = cluster.launch("n3").awaitEnd();
                cluster.forget("n3");
                assertThat(refused.exitCode()).as(refused.err()).isEqualTo(ExitCode.DATA_DIRECTORY_DAMAGED.code());
                assertThat(refused.err()).contains(segment.toString());
                writes.awaitMore(50);
                writes.stop();
                writes.verifyLinearizably();
            }
        }
    }

    /** @param logStorages the kind of log of each node */
    private void cutAgainAndAgain(int times, List<String> logStorages) {
        try (MountSpace space = MountSpace.open();
                JarCluster cluster = JarCluster.of(directory, 3)) {
            for (String id : cluster.ids()) {
                space.mountDisk(image(id), disk(id));
                cluster.place(id, disk(id).resolve("data"), space.wrapper());
                cluster.setLogStorage(id, logStorages.get(cluster.ids().indexOf(id)));
            }
            cluster.startAll();
            try (AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "w")) {
                for (int i = 0; i < times; i++) {
                    writes.awaitMore(200);
                    space.cutPower(cluster.ids().stream().map(this::disk).toList());
                    replug(space, cluster);
                    cluster.startAll();
                }
                writes.awaitMore(50);
                writes.stop();
                writes.verify();
            }
        }
    }

    private void replug(MountSpace space, JarCluster cluster) {
        for (String id : cluster.ids()) {
            cluster.kill(id);
            space.unplug(disk(id));
            space.plugIn(image(id), disk(id));
        }
    }

    private Path disk(String id) {
        return directory.resolve("disk-" + id);
    }

    private Path image(String id) {
        return directory.resolve(id + ".img");
    }
}
