package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each administrative call of a host: directly after its opposite, on an interrupted thread, and repeated. At first n1 leads group {@code a}. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class HostAdministrationTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");

    private final Members members = new Members("n1", "n2", "n3", "n4");
    private final Map<String, RaftGroups> hosts = new TreeMap<>();
    private volatile Consumer<GroupSetup> onSetup = group -> {};

    @TempDir
    Path data;

    @BeforeEach
    void createGroups() {
        members.addresses.keySet().forEach(this::open);
        RaftGroups n1 = hosts.get("n1");
        CompletableFuture.allOf(n1.create("a", THREE), n1.create("other", List.of("n1", "n2")))
                .join();
        propose(replica("n1", "a"), "tea=1").join();
        THREE.forEach(host -> assertThat(tea(host)).isEqualTo("1"));
        replica("n1", "a").transferLeadership(NodeId.of("n1")).join();
    }

    @AfterEach
    void theOtherGroupServes() {
        try {
            propose(replica("n1", "other"), "tea=2").join();
        } finally {
            hosts.values().forEach(RaftGroups::close);
        }
    }

    private RaftGroups open(String id) {
        hosts.put(
                id,
                members.addTo(RaftGroups.builder(id))
                        .dataDirectory(data.resolve(id))
                        .requestTimeout(TestTimeouts.DEFAULT)
                        .options(raft ->
                                raft.electionTimeout(Duration.ofSeconds(2)).handoverTimeout(Duration.ZERO))
                        .balanceLeaders(false)
                        .eachGroup(group -> onSetup.accept(group.state(Words::new)))
                        .open());
        return hosts.get(id);
    }

    private RaftGroup<Words> replica(String host, String group) {
        return await().pollDelay(Duration.ZERO)
                .until(() -> hosts.get(host).group(group, Words.class), Optional::isPresent)
                .orElseThrow();
    }

    private String tea(String host) {
        return replica(host, "a").read(state -> state.words.get("tea")).join();
    }

    private static void interrupted(Runnable call) {
        Thread.currentThread().interrupt();
        try {
            call.run();
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
        } finally {
            Thread.interrupted();
        }
    }

    private static void check(Supplier<CompletableFuture<?>> call, Runnable effect) {
        interrupted(() -> call.get().join());
        effect.run();
        call.get().join();
        effect.run();
    }

    /** As the first of them sees it after a linearizable read. */
    private Runnable votersAre(String... voters) {
        return () -> {
            assertThat(tea(voters[0])).isEqualTo("1");
            assertThat(replica(voters[0], "a").status().voters())
                    .map(NodeId::name)
                    .containsExactlyInAnyOrder(voters);
        };
    }

    private CompletableFuture<Void> change(String host, MembershipChange change) {
        return replica(host, "a").changeMembers(change);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void joinAfterRemove(String host) {
        change("n3", new MembershipChange.Remove(NodeId.of(host))).join();
        check(() -> hosts.get(host).join("a"), votersAre("n3", "n1", "n2"));
        assertThat(tea(host)).isEqualTo("1");

        // A late repetition names the former replica, and must not erase its successor.
        Runnable allVote = votersAre("n3", "n1", "n2");
        allVote.run();
        assertThatThrownBy(change("n3", new MembershipChange.Remove(NodeId.of(host)))::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("use its ID, " + host + ".disk-");
        allVote.run();
    }

    @Test
    @Tag("full")
    void joinNamesTheRemedyForAFailedVoterAndKeepsItsData() {
        hosts.get("n3").close();
        onSetup = group -> {
            throw new IllegalStateException("corrupt");
        };
        assertThatThrownBy(open("n3").join("a")::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("Remove(NodeId.of(\"n3\"))");
        assertThat(data.resolve("n3/group-a")).isNotEmptyDirectory();

        onSetup = group -> {};
        change("n2", new MembershipChange.Remove(NodeId.of("n3"))).join();
        check(() -> hosts.get("n3").join("a"), votersAre("n3", "n1", "n2"));
    }

    @Test
    @Tag("full")
    void aFinishedJoinIsRepeatedWhileNoReplicaRuns() {
        THREE.forEach(host -> replica(host, "a").close());
        check(() -> hosts.get("n3").join("a"), () -> assertThat(hosts.get("n3").list())
                .contains("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    @Tag("full")
    void callsOfAGroup(String host) {
        NodeId n3 = NodeId.of("n3");
        NodeId n4 = NodeId.of("n4");
        RaftGroup<Words> group = replica(host, "a");
        check(() -> change(host, new MembershipChange.Demote(n3)), votersAre("n1", "n2"));
        check(
                () -> change(host, new MembershipChange.AddLearner(n4, members.addresses.get("n4"))),
                () -> assertThat(tea("n4")).isEqualTo("1"));
        check(() -> change(host, new MembershipChange.Promote(n4)), votersAre("n1", "n2", "n4"));
        check(() -> hosts.get("n3").join("a"), votersAre("n3", "n1", "n2", "n4"));
        check(group::snapshotNow, () -> await().until(() -> group.status().snapshotIndex() > 0));
        for (String leader : List.of("n3", "n1")) {
            check(() -> group.transferLeadership(NodeId.of(leader)), () -> await().until(
                            replica(leader, "a")::isLeader));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n4"})
    @Tag("full")
    void moveCreateAndDelete(String id) {
        RaftGroups host = hosts.get(id);
        RaftGroups other = hosts.get("n3");
        other.move("a", "n1", "n4").join();
        check(() -> host.move("a", "n4", "n1"), votersAre("n1", "n2", "n3"));
        other.delete("a").join();
        check(() -> host.create("a", THREE), () -> assertThat(tea("n3")).isNull());
        other.create("b", List.of("n3")).join();
        check(() -> host.delete("b"), () -> assertThat(other.list()).doesNotContain("b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    @Tag("full")
    void backupRestoreAndRecover(String id) {
        RaftGroups host = hosts.get(id);
        hosts.get("n4").create("b", List.of("n4")).join();
        check(() -> host.backup(data), () -> assertThat(data.resolve("b.backup"))
                .exists());
        Runnable isRestored = () -> assertThat(tea(id)).isEqualTo("1");
        propose(replica(id, "a"), "tea=2").join();
        change("n1", new MembershipChange.Remove(NodeId.of("n3"))).join();
        check(() -> host.restore("a", data.resolve("a.backup")), isRestored);
        check(() -> host.recover("a"), isRestored);
        List.of("n1", "n2").forEach(voter -> hosts.get(voter).join("a").join());
        assertThat(host.placement().get("a")).containsExactly("n1", "n2");

        hosts.get("n4").delete("a").join();
        check(() -> host.restore("a", data.resolve("a.backup")), isRestored);
        check(() -> host.delete("a"), () -> assertThat(host.list()).containsExactly("other"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    @Tag("full")
    void callsOfHosts(String id) throws IOException {
        Hosts calls = hosts.get(id).hosts();
        Consumer<String> add =
                host -> check(() -> calls.add(host, members.addresses.get(host)), () -> assertThat(calls.list())
                        .contains(host));
        check(() -> calls.drain("n3"), votersAre("n4", "n1", "n2"));
        add.accept("n3");
        check(() -> calls.replace("n4", "n3"), votersAre("n3", "n1", "n2"));
        add.accept("n4");
        check(() -> calls.remove("n4"), () -> assertThat(calls.list()).containsExactlyElementsOf(THREE));
        add.accept("n4");
        hosts.get("n4").close();
        check(() -> calls.abandon("n4"), () -> assertThat(calls.list()).containsExactlyElementsOf(THREE));
        StoreDirectory.delete(data.resolve("n4"));
        open("n4");
        add.accept("n4");

        hosts.get("n3").close();
        StoreDirectory.delete(data.resolve("n3"));
        open("n3");
        check(() -> calls.replace("n3", "n3"), votersAre("n3", "n1", "n2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    @Tag("full")
    void closeStartAndOpen(String id) {
        RaftGroups host = hosts.get(id);
        RaftGroup<Words> group = replica(id, "a");
        interrupted(group::close);
        interrupted(() -> host.start("a", Words::new));
        group.close();
        assertThat(tea(id)).isEqualTo("1");
        replica(id, "a").close();
        interrupted(() -> {
            try (RaftGroup<?> machine = host.startMachine("a", new ReplicatedStateMachine<>(Words::new))) {
                machine.propose(Words.command("tea=1")).join();
            }
        });
        interrupted(host::close);
        interrupted(() -> assertThat(open(id).group("a", Words.class)).isPresent());
        host.close();
        assertThat(tea(id)).isEqualTo("1");
    }

    @Test
    void aStartThatIsInterruptedMidwayCanBeRepeated() {
        RaftGroups n1 = hosts.get("n1");
        assertThatThrownBy(() -> interrupted(() -> n1.startOnDisk("b", directory -> {
                    Thread.currentThread().interrupt();
                    return new WordStore(directory);
                })))
                .hasRootCauseInstanceOf(ClosedByInterruptException.class);
        interrupted(() -> n1.startOnDisk("b", WordStore::new));
        assertThat(n1.group("b", WordStore.class)).isPresent();
    }
}
