package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores of a store that takes 28 % of each host's disk. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class RestoreSpaceTest {
    private static final int DISK_MIB = 200;
    private static final int STORE_MIB = 56;

    private final List<Path> disks = new ArrayList<>();
    private final List<RaftGroups> hosts = new ArrayList<>();

    @TempDir
    Path data;

    private static final class LargeStore extends WordStore {
        private final boolean links;

        LargeStore(Path directory, boolean links) throws IOException {
            super(directory);
            this.links = links;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws Exception {
            if (!commands.isEmpty() && Files.notExists(directory.resolve("table"))) {
                try (var table = Files.newOutputStream(directory.resolve("table"))) {
                    for (int i = 0; i < STORE_MIB; i++) {
                        table.write(new byte[1 << 20]);
                    }
                }
            }
            return super.apply(commands, position);
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            super.checkpoint(target);
            if (links) {
                Files.createLink(target.resolve("table"), directory.resolve("table"));
            } else {
                Files.copy(directory.resolve("table"), target.resolve("table"));
            }
        }
    }

    private void start(boolean links, String... ids) throws IOException, InterruptedException {
        Members members = new Members(ids);
        for (String id : ids) {
            Path disk = Files.createDirectory(data.resolve(id));
            assumeTrue(
                    StoreRulesTest.run(
                            "mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString()),
                    "only root can mount a file system");
            disks.add(disk);
            hosts.add(members.addTo(RaftGroups.builder(id))
                    .dataDirectory(disk)
                    .requestTimeout(TestTimeouts.DEFAULT)
                    .options(raft -> raft.handoverTimeout(Duration.ZERO))
                    .eachGroup(group -> group.diskState(directory -> new LargeStore(directory, links)))
                    .open());
        }
        hosts.get(0).create("a", List.of(ids)).join();
        replica(hosts.get(0)).propose(Words.command("tea")).join();
        hosts.get(0).backup(data).join();
    }

    @AfterEach
    void closeAll() throws IOException, InterruptedException {
        hosts.forEach(RaftGroups::close);
        for (Path disk : disks) {
            assertThat(StoreRulesTest.run("umount", disk.toString())).isTrue();
        }
    }

    private static RaftGroup<WordStore> replica(RaftGroups host) {
        return host.group("a", WordStore.class).orElseThrow();
    }

    private void restore(String source, String... words) {
        hosts.get(0).restore("a", data.resolve(source)).join();
        for (RaftGroups host : hosts) {
            host.join("a").join();
            assertThat(replica(host).read(store -> List.copyOf(store.words)).join())
                    .containsExactly(words);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "false, false"})
    @Tag("full")
    void fiveRestoresReachAllHosts(boolean links, boolean writes) throws Exception {
        start(links, "n1", "n2");
        for (int i = 0; i < 5; i++) {
            restore("a.backup", "tea");
            if (writes) {
                replica(hosts.get(0)).propose(Words.command("milk")).join();
            }
        }
        hosts.get(0).backup(data).join();
    }

    @Test
    void copiesGiveWayOnlyWhileTheGroupServes() throws Exception {
        start(true, "n1");
        RaftGroups host = hosts.get(0);
        for (String word : List.of("milk", "rice", "salt")) {
            restore("a.backup", "tea");
            replica(host).propose(Words.command(word)).join();
            await().until(() -> Files.exists(data.resolve("n1/group-a/served")));
        }
        restore("n1/replaced/group-a/latest", "tea", "rice");
        host.recover("a").join();

        replica(host).close();
        assertThatThrownBy(() -> restore("a.backup"))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("in replaced/");
        assertThat(data.resolve("n1/replaced/group-a").toFile().list()).containsExactlyInAnyOrder("earlier", "latest");
    }
}
