package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which directories count as empty for an import, and so for a restore. */
class ImportTargetTest extends GroupFixture {
    private static final List<String> FOREIGN = List.of(
            "lost+found/#12",
            "System Volume Information/guid",
            "$RECYCLE.BIN/desktop.ini",
            ".snapshot/hourly/old",
            ".DS_Store",
            ".gitkeep",
            "Thumbs.db",
            "aquota.user",
            "README.txt",
            "balsa.yaml",
            "group-teas.backup",
            "state.csv");

    private final Members members = new Members("n1");

    private RaftGroup.Builder<Words> member(Path directory) {
        return members.addTo(RaftGroup.builder("n1")).dataDirectory(directory).state(Words::new);
    }

    private static Words loaded() {
        Words loaded = new Words();
        loaded.words.put("drink", "tea");
        return loaded;
    }

    @Test
    void otherFilesSurviveAFailedImportAndASuccessfulOne() throws Exception {
        Path volume = data.resolve("volume");
        for (String name : FOREIGN) {
            Files.createDirectories(volume.resolve(name).getParent());
            Files.writeString(volume.resolve(name), name);
        }
        List<Path> before = StoreDirectory.walk(volume);
        Words broken = loaded();
        broken.writeFailure = new IllegalStateException("planted");

        assertThatThrownBy(() -> member(volume).importState(broken)).hasMessageContaining("planted");
        assertThat(StoreDirectory.walk(volume)).isEqualTo(before);

        member(volume).importState(loaded());
        assertThat(get(Words.propose(start(member(volume)), "drink=milk"))).isEqualTo(Words.command("tea"));
        FOREIGN.forEach(name -> assertThat(volume.resolve(name)).hasContent(name));
    }

    @Test
    @Tag("slow")
    void anythingThatAMemberOrAHostWritesIsRejectedAndKept() throws Exception {
        RaftGroup<WordStore> group = start(members.addTo(RaftGroup.builder("n1"))
                .dataDirectory(data.resolve("member"))
                .followMemberList()
                .diskState(WordStore::new));
        get(group.propose(Words.command("tea")));
        group.close();
        try (RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                .dataDirectory(data.resolve("host"))
                .open()) {
            get(Words.propose(host.start("teas.green", Words::new), "tea=1"));
        }
        List<Path> written = new ArrayList<>(List.of(data.resolve("member"), data.resolve("host")));
        written.addAll(SnapshotFiles.list(data.resolve("member"), "*"));
        written.addAll(SnapshotFiles.list(data.resolve("host"), "*"));

        for (String inner : List.of("member/log", "member/state", "host/catalog")) {
            assertThatThrownBy(() -> member(data.resolve(inner)).importState(loaded()))
                    .hasMessageContaining("is not empty");
        }
        for (Path file : written) {
            Path target = Files.createTempDirectory(data, "target");
            DurableFiles.copy(file, target.resolve(file.getFileName()));
            List<Path> before = StoreDirectory.walk(target);

            assertThatThrownBy(() -> member(target).importState(loaded()), "with %s", file)
                    .hasMessageContaining("is not empty");
            assertThat(StoreDirectory.walk(target)).isEqualTo(before);
        }
    }
}
