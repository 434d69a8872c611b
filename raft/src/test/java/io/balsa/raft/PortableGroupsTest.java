package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.node.CompactionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code .ci/laptops} also runs on a Windows JVM, and on a disk that ignores case. */
@Tag("slow")
class PortableGroupsTest extends GroupFixture {
    private final Members three = new Members("n1", "n2", "n3");
    private final Members one = new Members("n1");

    private List<RaftGroup<Words>> startMembers() {
        return Stream.of("n1", "n2", "n3")
                .map(id -> start(three.addTo(RaftGroup.builder(id))
                        .dataDirectory(data.resolve(id))
                        .options(raft -> raft.compaction(new CompactionPolicy(1 << 20, 1_000, 1)))
                        .state(Words::new)))
                .toList();
    }

    private RaftGroups openHost() {
        RaftGroups host = one.addTo(RaftGroups.builder("n1"))
                .dataDirectory(data.resolve("host"))
                .requestTimeout(TIMEOUT)
                .eachGroup(group -> group.state(Words::new))
                .open();
        open.add(host);
        return host;
    }

    private static RaftGroup<Words> group(RaftGroups host, String name) {
        await(() -> host.group(name, Words.class).isPresent());
        return host.group(name, Words.class).orElseThrow();
    }

    private static void create(RaftGroups host, String name) throws Exception {
        get(host.create(name, List.of("n1")));
        get(Words.propose(group(host, name), "name=" + name));
        get(group(host, name).snapshotNow());
    }

    private static Map<String, String> wordsOf(RaftGroup<Words> group) throws Exception {
        return get(group.read(state -> Map.copyOf(state.words)));
    }

    @Test
    void membersRestartFromTheirSnapshotsAndLogs() throws Exception {
        List<RaftGroup<Words>> members = startMembers();
        get(Words.propose(leaderOf(members), "before=1"));
        for (RaftGroup<Words> member : members) {
            assertThat(wordsOf(member)).containsOnlyKeys("before");
            get(member.snapshotNow());
        }
        get(Words.propose(leaderOf(members), "after=2"));
        members.forEach(RaftGroup::close);

        for (RaftGroup<Words> member : startMembers()) {
            assertThat(wordsOf(member)).containsOnlyKeys("before", "after");
        }
    }

    @Test
    void deletingAGroupKeepsThoseWithSimilarNames() throws Exception {
        List<String> kept = List.of("Acme", "acme.", "con", "nul.x");
        RaftGroups host = openHost();
        for (String name : kept) {
            create(host, name);
        }
        for (String name : List.of("acme", "ACME")) {
            create(host, name);
            get(host.delete(name));
        }
        host.close();

        RaftGroups restarted = openHost();
        assertThat(restarted.list()).containsExactlyElementsOf(kept);
        for (String name : kept) {
            assertThat(wordsOf(group(restarted, name))).containsEntry("name", name);
        }
    }

    @Test
    void aBackupFromBeforeARestoreIsKept() throws Exception {
        RaftGroups host = openHost();
        create(host, "teas");
        Path backups = Files.createDirectory(data.resolve("backups"));
        get(host.backup(backups));
        get(Words.propose(group(host, "teas"), "name=green"));
        get(host.backup(backups));
        assertThat(backups.toFile().list()).containsExactly("teas.backup");
        byte[] before = Files.readAllBytes(backups.resolve("teas.backup"));

        get(host.restore("teas", backups.resolve("teas.backup")));
        get(host.backup(backups));
        get(host.backup(backups));

        assertThat(backups.toFile().list()).containsExactlyInAnyOrder("teas.backup", "teas.backup.kept-1");
        assertThat(backups.resolve("teas.backup.kept-1")).hasBinaryContent(before);
    }

    @Test
    void aBackupNeverReplacesThatOfAnotherGroup() throws Exception {
        RaftGroups host = openHost();
        create(host, "Acme");
        create(host, "acme");
        Path backups = Files.createDirectory(data.resolve("backups"));
        if (Files.exists(data.resolve("BACKUPS"))) {
            assertThatThrownBy(() -> get(host.backup(backups)))
                    .hasMessageContainingAll("'acme' was not saved", "differs only in case");
        } else {
            get(host.backup(backups));
        }
        get(Words.propose(group(host, "Acme"), "name=changed"));

        get(host.restore("Acme", backups.resolve("Acme.backup")));

        assertThat(wordsOf(group(host, "Acme"))).containsEntry("name", "Acme");
        assertThat(wordsOf(group(host, "acme"))).containsEntry("name", "acme");
    }
}
