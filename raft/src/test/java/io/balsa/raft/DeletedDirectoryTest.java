package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.LostFiles;
import io.balsa.raft.internal.storage.directory.StoppedHost;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Restarts members whose directories were deleted while they ran, or discarded. */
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

    /** The ways to run a sole voter. A coordination node opens its directory as a group does. */
    private enum Sole {
        GROUP,
        GROUP_ON_DISK,
        GROUP_THAT_RESTORES_MEMBERS,
        VOTER_WITH_WORKER,
        HOST
    }

    /** In each case, the node is closed right afterwards, so it has saved no vote, mark or snapshot since. */
    private enum Loss {
        DIRECTORY,
        CONTENT,
        VOLUME
    }

    /** Starts a node, and commits a command. */
    private AutoCloseable startSole(Sole kind, Members alone) throws Exception {
        if (kind == Sole.HOST) {
            RaftGroups host = openHost(alone);
            get(host.create("a", List.of("n1"), Map.of()));
            return host;
        }
        RaftGroup.Builder<Void> builder = alone.builder("n1", data);
        if (kind == Sole.GROUP_THAT_RESTORES_MEMBERS) {
            builder.followMemberList().restoreLostMembers();
        } else if (kind == Sole.VOTER_WITH_WORKER) {
            builder.worker("n2", members.addresses.get("n2"));
        }
        RaftGroup<?> group = kind == Sole.GROUP_ON_DISK
                ? start(builder.diskState(WordStore::new))
                : start(builder.state(Words::new));
        get(group.propose(Words.command("tea=1")));
        return group;
    }

    static Stream<Arguments> losses() {
        return Stream.of(Sole.values()).flatMap(kind -> Stream.of(Loss.values()).map(loss -> Arguments.of(kind, loss)));
    }

    @ParameterizedTest
    @MethodSource("losses")
    void aSoleVoterIsRejectedUntilItsOperatorActs(Sole kind, Loss loss) throws Exception {
        Members alone = new Members("n1");
        Path directory = data.resolve("n1");
        Path volume = data.resolve("volume");
        AutoCloseable node = startSole(kind, alone);
        // For the node, a volume that is unmounted looks like a directory that was moved and left an empty one.
        Files.move(directory, volume);
        if (loss != Loss.DIRECTORY) {
            Files.createDirectories(directory);
        }
        if (loss != Loss.VOLUME) {
            StoreDirectory.delete(volume);
        }
        node.close();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> startSole(kind, alone))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContainingAll(directory + " was deleted or unmounted", "restore a backup");
        }

        try (StoppedNode stopped = StoppedNode.openNodeOrHost(directory, EncryptionKeys.NONE)) {
            assertThat(StoppedHost.isHost(directory)).isEqualTo(kind == Sole.HOST);
            stopped.discard();
        }
        if (loss != Loss.VOLUME) {
            startSole(kind, alone);
        } else if (kind == Sole.HOST) {
            Files.move(volume, directory);
            assertThat(openHost(alone).group("a", Words.class)).isPresent();
        } else {
            Files.move(volume, directory);
            startSole(kind, alone);
        }
    }

    private Path discard(Path directory) {
        try (StoppedNode stopped = StoppedNode.openNodeOrHost(directory, EncryptionKeys.NONE)) {
            return stopped.discard();
        }
    }

    @ParameterizedTest
    @EnumSource(Sole.class)
    void aSoleVoterIsRejectedWhileItsDiscardedDataLiesBesideIt(Sole kind) throws Exception {
        Members alone = new Members("n1");
        Path directory = data.resolve("n1");
        startSole(kind, alone).close();
        Path discarded = discard(directory);
        Runnable requireRejection = () -> assertThatThrownBy(() -> startSole(kind, alone))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll("was discarded", "balsa backup restore", "To reset", discarded.toString());

        requireRejection.run();
        assertThat(directory).doesNotExist();
        // A service manager may create the directory, and the corrupt file may have been the identity.
        Files.createDirectory(directory);
        Files.writeString(discarded.resolve(kind == Sole.HOST ? "logs/node.properties" : "node.properties"), "?");
        requireRejection.run();

        Path elsewhere = Files.move(discarded, data.resolve("elsewhere"));
        startSole(kind, alone).close();
        // Once the node has data again, the discarded one means nothing.
        Files.move(elsewhere, discarded);
        if (kind == Sole.HOST) {
            assertThat(openHost(alone).group("a", Words.class)).isPresent();
        } else {
            startSole(kind, alone);
        }
    }

    @Test
    void discardedDataDoesNotKeepAnotherClusterFromBootstrapping() throws Exception {
        Members alone = new Members("n1");
        startSole(Sole.GROUP, alone).close();
        discard(data.resolve("n1"));

        RaftGroup<Words> other =
                start(alone.builder("n1", data).clusterId("other").state(Words::new));

        assertThat(other.status().voters()).containsExactly(other.id());
    }

    @Test
    void aFirstMemberThatListsOnlyItselfWaitsForTheOthersAfterADiscard() throws Exception {
        RaftGroup.Builder<Words> first = RaftGroup.builder("n1")
                .member("n1", members.addresses.get("n1"))
                .dataDirectory(data.resolve("n1"))
                .requestTimeout(TIMEOUT)
                .state(Words::new);
        RaftGroup<Words> before = start(first);
        get(before.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), members.addresses.get("n2"))));
        await(() -> Files.exists(data.resolve("n1.members")));
        before.close();
        discard(data.resolve("n1"));

        assertThat(start(first).isLeader()).isFalse();
    }

    @Test
    void aNodeThatListsOnlyItselfButJoinsStartsEmpty() throws Exception {
        Members alone = new Members("n1");
        AutoCloseable node = startSole(Sole.GROUP, alone);
        delete(data.resolve("n1"));
        node.close();

        RaftGroup<Words> joining = start(alone.builder("n1", data).join().state(Words::new));

        assertThat(joining.status().voters()).isEmpty();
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
