package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.internal.health.LostFiles;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Finds out by trial which files a restart needs, and expects a finding when a running member loses one of them. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows deletes no directory with open files")
class RestartFilesOfGroupsTest extends GroupFixture {
    private enum Layout {
        IN_MEMORY,
        ON_DISK,
        HOST_WITH_LISTED_GROUP,
        HOST_WITH_CREATED_GROUP
    }

    private static <B extends GroupDescription<B>> B describe(B builder, Path directory) {
        return new Members("n1")
                .addTo(builder)
                .dataDirectory(directory)
                .requestTimeout(TIMEOUT)
                .options(raft -> raft.compaction(new CompactionPolicy(1 << 30, 1 << 30, 0)));
    }

    private RaftGroup<?> start(Layout layout, Path directory) throws Exception {
        boolean isNew = Files.notExists(directory);
        return switch (layout) {
            case IN_MEMORY -> start(describe(RaftGroup.builder("n1"), directory).state(Words::new));
            case ON_DISK -> start(describe(RaftGroup.builder("n1"), directory).diskState(WordStore::new));
            case HOST_WITH_LISTED_GROUP ->
                host(describe(RaftGroups.builder("n1"), directory)).startOnDisk("a", WordStore::new);
            case HOST_WITH_CREATED_GROUP -> {
                RaftGroups host =
                        host(describe(RaftGroups.builder("n1"), directory).eachGroup(group -> {
                            if (group.properties().containsKey("words")) {
                                group.state(Words::new);
                            }
                        }));
                if (isNew) {
                    get(host.create("a", List.of("n1"), Map.of("words", "yes")));
                }
                yield host.group("a", Words.class).orElseThrow();
            }
        };
    }

    private RaftGroups host(RaftGroups.Builder builder) {
        RaftGroups host = builder.open();
        open.add(host);
        return host;
    }

    @ParameterizedTest
    @EnumSource
    void eachFileThatARestartNeedsIsMissed(Layout layout) throws Exception {
        Path original = data.resolve("original");
        RaftGroup<?> first = start(layout, original);
        get(first.propose(Words.command("tea=1")));
        get(first.snapshotNow());
        await(() -> first.status().firstIndex() > 1);
        get(first.propose(Words.command("milk=2")));
        closeAll();

        List<Path> needed = new ArrayList<>();
        for (Path file : StoreDirectory.walk(original)) {
            if (!file.equals(original) && !restartsWithout(layout, original, original.relativize(file))) {
                needed.add(original.relativize(file));
            }
        }
        assertThat(needed)
                .map(file -> file.getFileName().toString())
                .contains("mark", "hard-state", "snapshots")
                .doesNotContain("lock");

        Map<Path, RaftGroup<?>> members = new TreeMap<>();
        for (Path file : needed) {
            Path directory = copyOf(original);
            RaftGroup<?> member = start(layout, directory);
            assertHasData(member);
            assertThat(member.health().findings()).noneMatch(LostFiles::preventsRestart);
            // In one step, since the member may create a directory again meanwhile.
            StoreDirectory.delete(Files.move(directory.resolve(file), directory.resolveSibling("deleted")));
            members.put(directory.resolve(file), member);
        }
        for (Map.Entry<Path, RaftGroup<?>> lost : members.entrySet()) {
            RaftGroup<?> member = lost.getValue();
            // A member writes its identity again once a minute, and its vote at each election.
            boolean mayReturn =
                    lost.getKey().endsWith("node.properties") || lost.getKey().endsWith("hard-state");
            Awaitility.await(lost.getKey().toString())
                    .until(() -> (mayReturn && Files.exists(lost.getKey()))
                            || member.clusterHealth().problems().toString().contains("node n1 can't restart"));
            get(member.propose(Words.command("salt=3")));
            assertHasData(member);
        }
    }

    private boolean restartsWithout(Layout layout, Path original, Path file) throws Exception {
        Path directory = copyOf(original);
        StoreDirectory.delete(directory.resolve(file));
        try {
            assertHasData(start(layout, directory));
            return true;
        } catch (StorageException | DataDirectoryException | IllegalStateException rejected) {
            return false;
        } finally {
            closeAll();
        }
    }

    private Path copyOf(Path original) throws IOException {
        Path copy = Files.createTempDirectory(data, "copy").resolve("n1");
        DurableFiles.copy(original, copy);
        return copy;
    }

    private static void assertHasData(RaftGroup<?> member) throws Exception {
        String words = get(member.read(state ->
                state instanceof Words memory ? memory.words.toString() : ((WordStore) state).words.toString()));
        assertThat(words).contains("tea=1", "milk=2");
    }
}
