package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups that are created, moved and deleted at run time, on real disks and connections. */
@Timeout(TestTimeouts.TEST_SECONDS)
class GroupLifeCycleTest {
    private static final Duration TIMEOUT = TestTimeouts.DEFAULT;
    private static final List<String> THREE = List.of("n1", "n2", "n3");

    private final Map<String, RaftGroups> hosts = new TreeMap<>();
    private Members members = new Members("n1", "n2", "n3");

    @TempDir
    Path data;

    @AfterEach
    void closeAll() {
        hosts.values().forEach(RaftGroups::close);
    }

    private RaftGroups open(String id, UnaryOperator<RaftGroups.Builder> change) {
        RaftGroups.Builder builder = members.addTo(RaftGroups.builder(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(TIMEOUT);
        Optional.ofNullable(hosts.remove(id)).ifPresent(RaftGroups::close);
        hosts.put(id, change.apply(builder).open());
        return hosts.get(id);
    }

    private RaftGroups open(String id) {
        return open(id, builder -> builder.eachGroup(group -> group.state(Words::new)));
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT);
    }

    private RaftGroup<Words> replica(String host, String group) {
        return await().until(() -> hosts.get(host).group(group, Words.class), Optional::isPresent)
                .orElseThrow();
    }

    private String tea(String host, String group) {
        return replica(host, group).read(state -> state.words.get("tea")).join();
    }

    private void awaitErased(String host, String group) {
        await().untilAsserted(() -> {
            assertThat(hosts.get(host).list()).doesNotContain(group);
            assertThat(data.resolve(host).resolve("group-" + group)).doesNotExist();
        });
    }

    @Test
    @Tag("slow")
    void aGroupMovesAwayAndBackAndIsFoundAfterARestart() {
        members = new Members("n1", "n2", "n3", "n4");
        members.addresses.keySet().forEach(this::open);
        hosts.get("n4").create("a", THREE).join();
        propose(replica("n1", "a"), "tea=1").join();
        assertThat(hosts.get("n4").list()).isEmpty();

        List<MoveProgress> progress = new CopyOnWriteArrayList<>();
        hosts.get("n2").move("a", "n1", "n4", progress::add).join();
        await().until(() -> !progress.isEmpty());
        awaitErased("n1", "a");
        propose(replica("n4", "a"), "tea=2").join();
        assertThatThrownBy(() -> hosts.get("n1").start("a", Words::new)).hasMessageContaining("call join(group)");

        // The source is down, and finds out later.
        hosts.remove("n2").close();
        hosts.get("n1").move("a", "n2", "n1").join();
        assertThat(hosts.get("n1").placement()).containsOnlyKeys("a");
        assertThat(hosts.get("n1").placement().get("a")).containsExactly("n1", "n3", "n4");
        assertThat(tea("n1", "a")).isEqualTo("2");
        replica("n3", "a").transferLeadership(NodeId.of("n1")).join();
        propose(replica("n3", "a"), "tea=3").join();
        open("n2");
        awaitErased("n2", "a");

        assertThat(open("n1").group("a", Words.class)).isPresent();
        assertThat(tea("n1", "a")).isEqualTo("3");
        hosts.get("n2").join("a").join();
        assertThat(tea("n2", "a")).isEqualTo("3");
    }

    @Test
    @Tag("slow")
    void aDeletedGroupDoesNotReturnThroughAHostThatWasDown() {
        THREE.forEach(this::open);
        hosts.get("n1").create("a", THREE).join();
        propose(replica("n3", "a"), "tea=old").join();
        assertThatThrownBy(() -> hosts.get("n2").create("a", List.of("n2")).join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("a group with other initial members or properties has this name");
        hosts.get("n2").create("a", THREE).join();

        hosts.remove("n3").close();
        hosts.get("n1").delete("a").join();
        assertThat(data.resolve("n1/group-a")).doesNotExist();
        hosts.get("n1").create("a", List.of("n1", "n2")).join();
        assertThat(tea("n2", "a")).isNull();

        open("n3");
        awaitErased("n3", "a");
        propose(replica("n1", "a"), "tea=new").join();
        hosts.get("n3").join("a").join();
        assertThat(tea("n3", "a")).isEqualTo("new");
    }

    @Test
    @Tag("slow")
    void groupsOfAMemberListAreAdoptedRepairedAndDeleted() throws Exception {
        List<RaftGroup<Words>> started = THREE.stream()
                .map(id -> open(id, UnaryOperator.identity()).start("a", Words::new))
                .toList();
        propose(started.get(0), "tea=1").join();
        // As a released version leaves its directory.
        hosts.remove("n1").close();
        StoreDirectory.delete(data.resolve("n1/catalog"));
        assertThat(open("n1").list()).containsExactly("a");
        assertThat(tea("n1", "a")).isEqualTo("1");

        hosts.remove("n1").close();
        StoreDirectory.delete(data.resolve("n1/group-a"));
        assertThatThrownBy(() -> open("n1").group("a", Words.class))
                .hasMessageContaining("has lost its directory")
                .hasMessageContaining("call delete(\"a\")")
                .hasMessageContaining("leave the data directory in place");
        started.get(1).awaitReady(TIMEOUT);
        started.get(1)
                .changeMembers(new MembershipChange.Remove(NodeId.of("n1")))
                .join();
        awaitErased("n1", "a");
        hosts.get("n1").join("a").join();
        assertThat(tea("n1", "a")).isEqualTo("1");

        started.get(2).close();
        hosts.get("n2").delete("a").join();
        THREE.forEach(host -> awaitErased(host, "a"));
        RaftGroups n3 = open("n3", UnaryOperator.identity());
        assertThatThrownBy(() -> n3.start("a", Words::new)).hasMessageContaining("was deleted");
    }

    @Test
    @Tag("slow")
    void aHostThatReturnsGetsItsShareOfTheLeaders() {
        THREE.forEach(this::open);
        List<String> groups =
                IntStream.range(0, 9).mapToObj(number -> "g" + number).toList();
        groups.stream()
                .map(group -> hosts.get("n1").create(group, THREE))
                .toList()
                .forEach(CompletableFuture::join);
        hosts.remove("n3").close();
        groups.forEach(group -> replica("n1", group).awaitReady(TIMEOUT));

        open("n3");
        await().untilAsserted(() -> assertThat(THREE)
                .map(host -> groups.stream()
                        .filter(group -> replica(host, group).isLeader())
                        .count())
                .containsOnly(3L));
    }

    @Test
    @Tag("slow")
    void aSleepingGroupWakesForEveryStepOfItsLife() {
        members = new Members("n1", "n2", "n3", "n4");
        members.addresses.keySet().forEach(this::open);
        hosts.get("n1").create("a", THREE).join();
        propose(replica("n1", "a"), "tea=1").join();
        awaitSleeping(3);
        assertThat(replica("n2", "a")
                        .read(ReadConsistency.LEASE, state -> state.words.get("tea"))
                        .join())
                .isEqualTo("1");
        awaitSleeping(3);
        hosts.get("n2").move("a", "n1", "n4").join();
        awaitErased("n1", "a");
        awaitSleeping(3);

        String leader = await().until(() -> replica("n4", "a").leader(), Optional::isPresent)
                .orElseThrow()
                .value();
        hosts.remove(leader).close();
        propose(replica(leader.equals("n4") ? "n2" : "n4", "a"), "tea=2").join();
        awaitSleeping(2);
        open(leader);
        awaitSleeping(3);
        assertThat(tea(leader, "a")).isEqualTo("2");

        hosts.get("n1").delete("a").join();
        hosts.keySet().forEach(host -> awaitErased(host, "a"));
        awaitSleeping(0);
    }

    private void awaitSleeping(long replicas) {
        await().until(() ->
                hosts.values().stream().mapToLong(RaftGroups::sleeping).sum() == replicas);
    }

    @Test
    @Tag("slow")
    void aPriorityInOneGroupOverrulesTheBalance() {
        List<String> groups = List.of("a", "b", "c");
        for (String host : List.of("n1", "n2")) {
            open(
                    host,
                    builder -> builder.eachGroup(
                            group -> group.state(Words::new).options(raft -> raft.electionPriority(90))));
        }
        open("n3");
        groups.forEach(group -> hosts.get("n1").create(group, THREE).join());
        hosts.remove("n3").close();
        groups.forEach(group -> propose(replica("n1", group), "tea=1").join());

        open("n3");
        await().until(() ->
                groups.stream().allMatch(group -> replica("n3", group).isLeader()));
    }

    @Test
    @Tag("slow")
    void aClientFindsItsGroupThroughAnyHostAndOutlivesIt() {
        THREE.forEach(this::open);
        hosts.get("n1").create("a", List.of("n2")).join();
        try (RaftGroupClient client = RaftGroupClient.builder(members.addresses.get("n1"))
                .group("a")
                .requestTimeout(TIMEOUT)
                .open()) {
            assertThat(client.propose(Words.command("tea=1")).join()).isEmpty();
            hosts.get("n1").move("a", "n2", "n3").join();
            assertThat(client.propose(Words.command("tea=2")).join())
                    .asString(UTF_8)
                    .isEqualTo("1");
            hosts.get("n3").delete("a").join();
            hosts.get("n1").create("a", List.of("n2")).join();
            assertThat(client.propose(Words.command("tea=3")).join()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void aHostThatStartsATakenNameFromItsListCanStillJoin() {
        open("n1");
        open("n2");
        hosts.get("n1").create("a", List.of("n1", "n2")).join();
        propose(replica("n1", "a"), "tea=1").join();
        List.of("n1", "n2").forEach(host -> hosts.remove(host).close());
        open("n3").start("a", Words::new);

        open("n1");
        open("n2");
        awaitErased("n3", "a");
        hosts.get("n3").join("a").join();
        assertThat(tea("n3", "a")).isEqualTo("1");
    }

    @Test
    @Tag("slow")
    void aHostThatWaitsToBootstrapAnExistingGroupCanStillJoin() {
        THREE.forEach(host -> open(host).start("a", Words::new));
        propose(replica("n1", "a"), "tea=1").join();
        members.addresses.putAll(new Members("n4").addresses);
        open("n4").start("a", Words::new);

        hosts.get("n4").join("a").join();
        assertThat(tea("n4", "a")).isEqualTo("1");
    }

    @Test
    @Tag("slow")
    void hostsThatKnowOfAGroupElsewhereDoNotBootstrapAnother() {
        THREE.forEach(host -> open(host).start("b", Words::new));
        propose(replica("n1", "b"), "tea=1").join();
        Members others = new Members("n4", "n5");
        members.addresses.putAll(others.addresses);
        for (String host : others.addresses.keySet()) {
            RaftGroups opened = open(host);
            await().until(() ->
                    opened.placement().getOrDefault("b", new TreeSet<>()).size() == THREE.size());
        }
        hosts.values().forEach(RaftGroups::close);

        members = others;
        open("n5").start("b", Words::new);
        RaftGroup<Words> second = open("n4").start("b", Words::new);
        await().untilAsserted(() -> assertThatThrownBy(() -> second.awaitReady(Duration.ZERO))
                .hasMessageContaining("that group has the members [n1, n2, n3]"));
        assertThat(second.status().term()).isZero();

        members.addresses.remove("n5");
        assertThatThrownBy(() -> open("n4").group("b", Words.class))
                .hasMessageContaining("that group has the members [n1, n2, n3]");
    }

    @Test
    @Tag("slow")
    void aHostThatListsOnlyItselfDoesNotBootstrapATakenNameAndCanJoinIt() {
        members = new Members("n1");
        open("n1").start("b", Words::new);
        propose(replica("n1", "b"), "tea=1").join();
        members.addresses.putAll(new Members("n2").addresses);
        RaftGroups informed = open("n2");
        await().until(() ->
                informed.placement().getOrDefault("b", new TreeSet<>()).contains("n1"));

        String first = members.addresses.remove("n1");
        assertThatThrownBy(() -> open("n2").start("b", Words::new))
                .hasMessageContaining("that group has the members [n1]");
        assertThat(hosts.get("n2").list()).isEmpty();

        members.addresses.put("n1", first);
        open("n2").join("b").join();
        assertThat(tea("n2", "b")).isEqualTo("1");
    }

    @Test
    @Tag("slow")
    void anInitialMemberStartsLateAfterAnotherWasRemoved() {
        RaftGroups late = open("n3");
        List.of("n1", "n2").forEach(host -> open(host).start("a", Words::new));
        propose(replica("n2", "a"), "tea=1").join();
        members.addresses.putAll(new Members("n4").addresses);
        open("n4").move("a", "n1", "n4").join();
        awaitErased("n1", "a");

        late.start("a", Words::new);
        assertThat(tea("n3", "a")).isEqualTo("1");
    }

    @Test
    @Tag("slow")
    void aDeletionDoesNotWaitForCommandsThatCannotCommit() {
        open("n1", builder -> builder.requestTimeout(Duration.ofDays(1)).eachGroup(group -> group.state(Words::new)));
        open("n2");
        open("n3");
        hosts.get("n1").create("a", THREE).join();
        propose(replica("n1", "a"), "tea=1").join();
        List.of("n2", "n3").forEach(host -> replica(host, "a").close());
        CompletableFuture<byte[]> stuck = propose(replica("n1", "a"), "tea=2");

        hosts.get("n1").delete("a").join();
        assertThatThrownBy(stuck::join).hasMessageContaining("group 'a' was deleted");
    }

    @Test
    @Tag("slow")
    void aGracefulCloseLeavesNoOutcomeUnknown() {
        THREE.forEach(this::open);
        List<String> groups =
                IntStream.range(0, 12).mapToObj(number -> "g" + number).toList();
        groups.stream()
                .map(group -> hosts.get("n1").create(group, THREE))
                .toList()
                .forEach(CompletableFuture::join);
        THREE.forEach(host -> groups.forEach(group -> replica(host, group).awaitReady(TIMEOUT)));
        List<RaftGroup<Words>> replicas = THREE.stream()
                .flatMap(host -> groups.stream().map(group -> replica(host, group)))
                .toList();

        List<CompletableFuture<byte[]>> commands = replicas.stream()
                .map(replica -> propose(replica, replica.id() + "=1"))
                .toList();
        hosts.remove("n1").close();
        // A command that was applied twice would return its own value.
        assertThat(commands).allSatisfy(command -> assertThat(command.join()).isEmpty());
    }

    @Test
    void eachReplicaGetsItsPropertiesAndFailsAlone() {
        members = new Members("n1");
        List<RaftGroup<?>> started = new CopyOnWriteArrayList<>();
        UnaryOperator<RaftGroups.Builder> byProperties = builder -> builder.eachGroup(group -> {
            int maxBytes = Integer.parseInt(group.properties().get("max"));
            group.state(Words::new)
                    .options(raft -> raft.maxCommandBytes(maxBytes))
                    .onStart(started::add);
        });
        RaftGroups first = open("n1", byProperties);
        first.create("good", List.of("n1"), Map.of("max", "200")).join();
        first.create("bad", List.of("n1"), Map.of("max", "many")).join();

        RaftGroups host = open("n1", byProperties);
        assertThat(host.list()).containsExactly("bad", "good");
        assertThat(started).hasSize(2).endsWith(replica("n1", "good"));
        assertThatThrownBy(() -> host.group("bad", Words.class)).hasCauseInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> host.group("good", String.class)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() ->
                        propose(replica("n1", "good"), "tea=" + "x".repeat(300)).join())
                .hasMessageContaining("at most");
        host.delete("bad").join();
        assertThat(host.group("bad", Words.class)).isEmpty();
    }

    @Test
    void aCallThatCannotBeginChangesNothing() {
        members = new Members("n1");
        RaftGroups host = open("n1", builder -> builder.requestTimeout(Duration.ofMillis(1)));
        assertThatThrownBy(() -> host.create("a", Set.of("n1", "typo")).join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("[typo] are down, not listed");
        assertThatThrownBy(() -> host.join("a").join()).hasMessageContaining("there is no such group");
        assertThatThrownBy(() -> host.create("a", List.of())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> host.delete("../a")).isInstanceOf(IllegalArgumentException.class);
        host.delete("a").join();
        assertThat(data.resolve("n1/catalog")).isEmptyDirectory();
        host.close();
        assertThatThrownBy(() -> host.delete("a").join()).hasMessageContaining("is closed");
    }
}
