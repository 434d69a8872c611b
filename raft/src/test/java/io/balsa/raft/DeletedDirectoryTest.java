package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.health.LostFiles;
import io.balsa.raft.storage.store.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts members whose directories were deleted while they ran. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only there can a node tell a deleted directory from a moved one")
class DeletedDirectoryTest extends GroupFixture {
    private final Members members = new Members("n1", "n2", "n3");

    private RaftGroup<?> start(String id, boolean isOnDisk, boolean isEncrypted) {
        RaftGroup.Builder<Void> builder = members.builder(id, data).restoreLostMembers();
        if (isEncrypted) {
            builder.encryption("ab".repeat(32));
        }
        return isOnDisk ? start(builder.diskState(WordStore::new)) : start(builder.state(Words::new));
    }

    /** In one step, since the member may create a directory again meanwhile. */
    private void delete(Path directory) throws IOException {
        StoreDirectory.delete(Files.move(directory, data.resolve("deleted")));
    }

    @Test
    void aLeaderRejoinsUnderANewId() throws Exception {
        aMemberRejoinsUnderANewId(true, false, false);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "false, false, true"})
    void aMemberRejoinsUnderANewId(boolean isLeader, boolean isOnDisk, boolean isEncrypted) throws Exception {
        List<RaftGroup<?>> others = new ArrayList<>();
        members.addresses.keySet().forEach(id -> others.add(start(id, isOnDisk, isEncrypted)));
        for (RaftGroup<?> member : others) {
            get(member.propose(Words.command("tea=1")));
        }
        RaftGroup<?> lost = others.stream()
                .filter(member -> member.isLeader() == isLeader)
                .findFirst()
                .orElseThrow();
        others.remove(lost);
        NodeId oldId = lost.id();
        Path directory = data.resolve(oldId.name());

        delete(directory);
        await(() -> lost.health().findings().stream().anyMatch(LostFiles::preventsRestart));
        RaftGroup<?> successor =
                others.stream().filter(member -> !member.isLeader()).findFirst().orElseThrow();
        get(successor.transferLeadership(successor.id()));
        await(() -> Files.exists(directory.resolve("hard-state")));
        get(successor.propose(Words.command("milk=2")));
        if (!isOnDisk) {
            get(lost.snapshotNow());
        }
        lost.close();
        RaftGroup<?> restarted = start(oldId.name(), isOnDisk, isEncrypted);

        assertThat(restarted.id()).isNotEqualTo(oldId);
        await(() -> successor.status().voters().contains(restarted.id()));
        String words = get(restarted.read(state ->
                state instanceof Words memory ? memory.words.toString() : ((WordStore) state).words.toString()));
        assertThat(words).contains("tea=1", "milk=2");
    }

    private RaftGroups openHost(Members alone) {
        RaftGroups host = alone.addTo(RaftGroups.builder("n1"))
                .dataDirectory(data.resolve("n1"))
                .requestTimeout(TIMEOUT)
                .eachGroup(group -> group.state(Words::new))
                .open();
        open.add(host);
        return host;
    }

    @ParameterizedTest
    @CsvSource({"logs, has replicas", "group-a, has lost its directory"})
    void aHostTreatsARecreatedPartAsAMissingOne(String part, String message) throws Exception {
        Members alone = new Members("n1");
        RaftGroups host = openHost(alone);
        get(host.create("a", List.of("n1"), Map.of()));
        host.close();
        Path directory = data.resolve("n1").resolve(part);
        delete(directory);
        Files.createDirectories(directory.resolve("log"));
        Files.copy(data.resolve("n1/catalog/a.group"), directory.resolve("known-peers"));

        assertThatThrownBy(() -> openHost(alone).group("a", Words.class)).hasMessageContaining(message);
    }
}
