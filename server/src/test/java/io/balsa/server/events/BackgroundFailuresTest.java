package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Background tasks that keep failing are warnings on each kind of node, and all members know them. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class BackgroundFailuresTest {
    @TempDir
    Path directory;

    @Test
    void aSnapshotAndATlsReload() throws Exception {
        try (OpenParts open = new OpenParts("the test")) {
            List<NodeTrio> trios = new ArrayList<>();
            for (NodeTrio.Kind kind : NodeTrio.Kind.values()) {
                NodeTrio trio = open.keep("nodes", new NodeTrio(kind, directory));
                trios.add(trio);
                trio.start();
                Files.writeString(directory.resolve(kind + "-key1"), "no key");
                replaceByFile(trio, kind == NodeTrio.Kind.HOST ? "group-teas/snapshots" : "snapshots");
                assertThatThrownBy(() -> trio.raft(1).takeSnapshot().join()).hasMessageContaining("snapshots");
            }
            for (NodeTrio trio : trios) {
                expect(trio, "can't write a snapshot", "snapshots");
                expect(trio, "can't load its changed TLS files", "-key1");
            }
        }
    }

    @Test
    @Tag("full")
    void theCatalogOfAHost() throws Exception {
        try (NodeTrio trio = new NodeTrio(NodeTrio.Kind.HOST, directory)) {
            trio.start();
            replaceByFile(trio, "catalog");
            CompletableFuture<?> unused = trio.host(0).create("coffees", List.of(trio.name(1)));
            expect(trio, "can't update group", "catalog");
        }
    }

    private void replaceByFile(NodeTrio trio, String name) throws IOException {
        Path folder = directory.resolve(trio.kind + "-data1").resolve(name);
        // The node creates a missing folder again.
        while (!folder.toFile().createNewFile()) {
            PlatformFiles.rename(
                    folder, Files.createTempDirectory(directory, "moved").resolve("folder"));
        }
    }

    private static void expect(NodeTrio trio, String failure, String cause) {
        Awaitility.await().untilAsserted(() -> assertThat(trio.raft(0).health().findings())
                .filteredOn(finding -> !finding.isProblem())
                .anySatisfy(finding ->
                        assertThat(finding.detail()).contains("node " + trio.name(1) + " " + failure, cause)));
        trio.raft(1).awaitReady(NodeTrio.WAIT);
    }
}
