package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group whose state is on disk, as the application uses it. */
class DiskStateTest extends GroupFixture {
    private static final CompactionPolicy KEEPS_NOTHING = new CompactionPolicy(1 << 30, 1 << 30, 0);

    private final Members members = new Members("n1");

    private RaftGroup<WordStore> startIn(Path directory) {
        return start(members.builder("n1", directory).diskState(WordStore::new));
    }

    private static void add(RaftGroup<? extends WordStore> group, String... words) throws Exception {
        for (String word : words) {
            assertThat(get(group.propose(command(word)))).isEqualTo(command(word));
        }
    }

    private static List<String> wordsOf(RaftGroup<? extends WordStore> group) throws Exception {
        return get(group.read(store -> List.copyOf(store.words)));
    }

    private static Path storeIn(Path directory) {
        return directory.resolve("n1/state/store/words");
    }

    /** Runs a group whose store is synced after these words. */
    private Path run(String name, String clusterId, String... words) throws Exception {
        try (RaftGroup<WordStore> group = start(
                members.builder("n1", data.resolve(name)).clusterId(clusterId).diskState(WordStore::new))) {
            add(group, words);
            get(group.snapshotNow());
        }
        return data.resolve(name);
    }

    @Test
    void aRestartAppliesOnlyWhatTheStoreHasLost() throws Exception {
        RaftGroup<WordStore> first = startIn(data);
        add(first, "marked");
        assertThat(get(first.snapshotNow())).isEqualTo(first.status().lastApplied());
        add(first, "flushed by the store itself");
        WordStore store = get(first.read(open -> open));
        store.sync();
        add(first, "lost");
        first.close();
        assertThat(store.isClosed).isTrue();

        RaftGroup<WordStore> second = startIn(data);
        assertThat(wordsOf(second)).containsExactly("marked", "flushed by the store itself", "lost");
        List<Integer> batchSizes = get(second.read(open -> open.batchSizes));
        assertThat(batchSizes).filteredOn(size -> size > 0).containsExactly(1);
    }

    @Test
    void aRestartedMemberCatchesUpWithItsStoreWithoutAQuorum() throws Exception {
        members.addresses.putAll(new Members("n2").addresses);
        RaftGroup<WordStore> first = startIn(data);
        RaftGroup<WordStore> second = start(members.builder("n2", data).diskState(WordStore::new));
        add(first, "tea");
        long stored = get(first.read(store -> first.status().lastApplied()));
        get(first.read(open -> open)).sync();
        first.close();
        second.close();

        RaftGroup<WordStore> alone = startIn(data);
        await(() -> alone.status().lastApplied() >= stored);
    }

    @Test
    void aDeletedStoreIsRebuiltFromAWholeLog() throws Exception {
        Path directory = run("a", "raft-group", "tea", "milk");
        Files.delete(storeIn(directory));
        assertThat(wordsOf(startIn(directory))).containsExactly("tea", "milk");
    }

    @Test
    void filesThatWereCopiedIntoANewStoreFailTheStartAndAreKept() throws Exception {
        Path copied = storeIn(data).resolveSibling("existing.db");
        Files.createDirectories(copied.getParent());
        Files.writeString(copied, "rows");
        assertThatThrownBy(() -> startIn(data))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("propose their data as commands");

        Files.move(copied, data.resolve("existing.db"));
        add(startIn(data), "tea");
    }

    @ParameterizedTest
    @CsvSource({
        "other, tea, belongs to another group",
        "raft-group, salt, has applied another entry",
        "raft-group, tea milk salt, but the log ends at entry"
    })
    void aForeignStoreFailsTheStart(String clusterId, String words, String message) throws Exception {
        Path own = run("own", "raft-group", "tea");
        Files.copy(
                storeIn(run("foreign", clusterId, words.split(" "))),
                storeIn(own),
                StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(() -> startIn(own))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aNewMemberGetsACheckpointAndFailsWithoutItsStore() throws Exception {
        RaftGroup<WordStore> first = start(members.builder("n1", data)
                .options(raft -> Members.keepLeader(raft).compaction(KEEPS_NOTHING))
                .diskState(WordStore::new));
        String large = "x".repeat(700_000);
        add(first, "tea", large);
        get(first.snapshotNow());
        await(() -> first.status().firstIndex() > 1);
        members.addresses.putAll(new Members("n2").addresses);
        RaftGroup.Builder<WordStore> joining =
                members.builder("n2", data).join().diskState(WordStore::new);
        RaftGroup<WordStore> second = start(joining);
        get(first.changeMembers(new MembershipChange.AddLearner(second.id(), members.addresses.get("n2"))));
        add(first, "milk");
        assertThat(wordsOf(second)).containsExactly("tea", large, "milk");
        await(() -> data.resolve("n1/state").toFile().list().length == 2);
        assertThat(data.resolve("n2/state").toFile().list()).containsExactlyInAnyOrder("store", "began-empty");

        second.close();
        try (RaftGroup<WordStore> again = start(joining)) {
            assertThat(wordsOf(again)).containsExactly("tea", large, "milk");
        }
        Files.delete(data.resolve("n2/state/store/words"));
        assertThatThrownBy(joining::start).hasMessageContaining("the log no longer has the entries between");
    }

    @Test
    void aConcurrentStoreIsReadBesideApplyAndThenGetsLargerBatches() throws Exception {
        RaftGroups host =
                members.addTo(RaftGroups.builder("n1")).dataDirectory(data).open();
        open.add(host);
        RaftGroup<WordStore> group = host.startOnDisk("a", directory -> new WordStore(directory) {
            @Override
            public boolean isConcurrent() {
                return true;
            }
        });
        add(group, "tea");
        WordStore store = get(group.read(open -> open));
        int batches = store.batchSizes.size();
        store.gate = newGate();
        CompletableFuture<?> unused = group.propose(command("blocks"));
        await(() -> store.batchSizes.size() > batches);
        long before = group.status().commitIndex();
        List<CompletableFuture<byte[]>> later = IntStream.range(0, 20)
                .mapToObj(i -> group.propose(command("w" + i)))
                .toList();
        await(() -> group.status().commitIndex() == before + 20);
        List<String> meanwhile = get(group.read(ReadConsistency.LOCAL, open -> List.copyOf(open.words)));
        assertThat(meanwhile).containsExactly("tea");
        store.gate.countDown();
        get(later.get(19));
        assertThat(store.batchSizes).anyMatch(size -> size > 1);
    }

    @Test
    void aFailedApplyHaltsTheMemberWithItsCause() {
        RaftGroup<WordStore> group = startIn(data);
        assertThat(group.propose(command("fail"))).failsWithin(TIMEOUT);
        assertThat(group.halted())
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContainingAll("WordStore failed on the entries", "No space left");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedSyncHaltsTheMemberAndKeepsItsLog(boolean concurrent) throws Exception {
        RaftGroup<WordStore> group = start(members.builder("n1", data).diskState(directory -> new WordStore(directory) {
            @Override
            public boolean isConcurrent() {
                return concurrent;
            }

            @Override
            public void sync() throws IOException {
                throw new IOException("Input/output error");
            }
        }));
        add(group, "tea");
        assertThat(group.snapshotNow()).failsWithin(TIMEOUT);
        assertThat(group.halted())
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("failed to sync: java.io.IOException: Input/output error");
        group.close();
        assertThat(wordsOf(startIn(data))).containsExactly("tea");
    }

    @Test
    void aStoreNeedsADataDirectory() {
        assertThatThrownBy(members.addTo(RaftGroup.builder("n1")).inMemory().diskState(WordStore::new)::start)
                .hasMessageContaining("a state on disk needs dataDirectory");
    }
}
