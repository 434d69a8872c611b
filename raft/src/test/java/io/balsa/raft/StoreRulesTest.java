package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.port.StorageException;
import io.balsa.raft.port.Verifiable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application does the opposite of what library.md asks of its store. */
class StoreRulesTest extends GroupFixture {
    private final Members members = new Members("n1");

    /** Has files even while it is empty, as real databases do. */
    private static class Database extends WordStore implements Verifiable {
        volatile String mistake = "";

        Database(Path directory) throws IOException {
            super(directory);
            Files.writeString(directory.resolve("header"), "empty");
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws Exception {
            super.apply(mistake.equals("returns an I/O error") ? List.of() : commands, position);
            if (mistake.equals("is not deterministic")) {
                words.add(directory.toString());
            }
            return Collections.nCopies(commands.size(), null);
        }

        @Override
        public void digest(Digest digest) {
            digest.add("words", words.toString());
        }
    }

    private RaftGroup.Builder<Database> builder() {
        return members.builder("n1", data).diskState(Database::new);
    }

    private Path state(String file) {
        return data.resolve("n1/state").resolve(file);
    }

    private static List<String> wordsOf(RaftGroup<? extends WordStore> group) throws Exception {
        return get(group.read(store -> List.copyOf(store.words)));
    }

    @ParameterizedTest
    @CsvSource({"waited, words, 1", "waited, words, 2000000", "applied, words, 1", "synced, words, 1", "synced, more, 1"
    })
    void filesThatAreCopiedInAfterAStartAreRejectedAndKept(String before, String file, int bytes) throws Exception {
        RaftGroup.Builder<Database> builder =
                before.equals("waited") ? builder().join() : builder();
        try (RaftGroup<Database> group = start(builder)) {
            if (!before.equals("waited")) {
                group.awaitReady(TIMEOUT);
            }
            if (before.equals("synced")) {
                get(group.snapshotNow());
            }
        }
        Files.writeString(state("store/" + file), "\n" + "x".repeat(bytes));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> start(builder))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContainingAll("has files that no command has written", "balsa data import");
        }
        Files.move(state("store"), data.resolve("away"));
        assertThat(data.resolve("away/" + file)).hasSize(bytes + 1L);
        start(builder);
    }

    @ParameterizedTest
    @CsvSource({"waited", "applied", "synced"})
    void anEmptyDatabaseStartsAfterAnEarlierVersionHasOpenedIt(String before) throws Exception {
        RaftGroup.Builder<Database> builder =
                before.equals("waited") ? builder().join() : builder();
        try (RaftGroup<Database> group = start(builder)) {
            if (!before.equals("waited")) {
                group.awaitReady(TIMEOUT);
            }
            if (before.equals("synced")) {
                get(group.snapshotNow());
            }
        }
        // Every release deletes these at its start.
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(state(""), "checkpoint-*")) {
            for (Path leftover : leftovers) {
                Files.delete(leftover);
            }
        }
        Files.writeString(state("store/header"), "opened again");

        start(builder);
    }

    @Test
    void anEmptyDatabaseRestartsInItsPlace() {
        start(builder().join()).close();
        start(builder().join());

        assertThat(state("").toFile().list()).containsExactlyInAnyOrder("store", "began-empty");
    }

    @ParameterizedTest
    @CsvSource({"1, store.unused-0", "2000000, store.unused-2"})
    void filesThatAreCopiedInAfterACrashAreSetAside(int bytes, String last) throws Exception {
        RaftGroup<Database> group = start(builder());
        get(group.propose(command("tea")));
        for (int crash = 0; crash < 2; crash++) {
            group.close();
            Files.delete(state("checkpoint-closed"));
            Files.writeString(state("store/words"), "\n" + "x".repeat(bytes));

            group = start(builder());
            assertThat(wordsOf(group)).containsExactly("tea");
        }
        assertThat(state(last + "/words")).hasSize(bytes + 1L);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege on Windows")
    void aStoreBehindASymbolicLinkRestartsInItsPlace() throws Exception {
        start(builder().join()).close();
        Path volume = Files.createDirectory(data.resolve("volume"));
        Files.createSymbolicLink(state("store"), Files.move(state("store"), volume.resolve("store")));

        assertRestartsAfterACrash();
        assertThat(state("store")).isSymbolicLink();
        assertThat(volume.toFile().list()).containsExactly("store");
    }

    @Test
    void aStoreThatIsAMountPointRestartsInItsPlace() throws Exception {
        start(builder().join()).close();
        String store = state("store").toString();
        assumeTrue(run("mount", "-t", "tmpfs", "tmpfs", store), "only root can mount a file system");
        try {
            assertRestartsAfterACrash();
        } finally {
            assertThat(run("umount", store)).isTrue();
        }
    }

    static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    private void assertRestartsAfterACrash() throws Exception {
        try (RaftGroup<Database> group = start(builder())) {
            get(group.propose(command("tea")));
        }
        Files.delete(state("checkpoint-closed"));
        try (RaftGroup<Database> group = start(builder())) {
            assertThat(wordsOf(group)).containsExactly("tea");
        }
    }

    @Test
    void aStoreThatDropsItsPositionGetsNoCommandTwiceAndHaltsBeforeTheLogIsCompacted() throws Exception {
        RaftGroup.Builder<WordStore> builder = builder().diskState(directory -> new WordStore(directory) {
            @Override
            public List<byte[]> apply(List<Command> commands, byte[] position) throws Exception {
                List<byte[]> results = super.apply(commands, new byte[0]);
                sync();
                return results;
            }
        });
        try (RaftGroup<WordStore> group = start(builder)) {
            get(group.propose(command("tea")));
        }

        RaftGroup<WordStore> group = start(builder);
        assertThat(wordsOf(group)).containsExactly("tea");
        assertThat(group.snapshotNow()).failsWithin(TIMEOUT);
        assertThatThrownBy(() -> get(group.halted())).hasMessageContaining("Store the position with every batch");
    }

    /** Balsa can't see into the application's code, so it finds these afterwards. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"returns an I/O error", "is not deterministic", "changes in a read"})
    void aVerificationNamesTheMemberWhoseStore(String mistake) throws Exception {
        Members three = new Members("n1", "n2", "n3");
        List<RaftGroup<Database>> group = three.addresses.keySet().stream()
                .map(id -> start(three.withoutHandover(id, data).diskState(Database::new)))
                .toList();
        RaftGroup<Database> faulty = group.get(2);
        get(faulty.read(store -> {
            store.mistake = mistake;
            return mistake.equals("changes in a read") && store.words.add("cached");
        }));
        get(faulty.propose(command("tea")));

        assertThat(get(faulty.verify(TIMEOUT)).differing()).containsExactly(faulty.id());
    }
}
