package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Roster;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Hosts that are added, drained, replaced and lost, on real disks and connections. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class HostsTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final List<String> SIX = List.of("n1", "n2", "n3", "n4", "n5", "n6");

    private final Map<String, String> addresses = new Members(SIX.toArray(String[]::new)).addresses;
    private final Map<String, RaftGroups> hosts = new TreeMap<>();

    @TempDir
    Path data;

    @AfterEach
    void closeAll() {
        hosts.values().forEach(RaftGroups::close);
    }

    private RaftGroups open(String id, List<String> listed, UnaryOperator<RaftGroups.Builder> change) {
        close(id);
        RaftGroups.Builder builder = RaftGroups.builder(id)
                .member(id, addresses.get(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(TestTimeouts.DEFAULT)
                .options(raft -> raft.handoverTimeout(Duration.ZERO))
                .eachGroup(group -> group.state(Words::new));
        listed.forEach(other -> builder.member(other, addresses.get(other)));
        hosts.put(id, change.apply(builder).open());
        return hosts.get(id);
    }

    private RaftGroups open(String id, List<String> listed) {
        return open(id, listed, UnaryOperator.identity());
    }

    private RaftGroups open(String id) {
        return open(id, THREE);
    }

    /** For a call that can only time out. */
    private static RaftGroups.Builder shortTimeout(RaftGroups.Builder builder) {
        return builder.requestTimeout(Duration.ofMillis(1_500));
    }

    private void close(String... ids) {
        Stream.of(ids).map(hosts::remove).filter(Objects::nonNull).forEach(RaftGroups::close);
    }

    private void loseDisk(String id) throws IOException {
        close(id);
        StoreDirectory.delete(data.resolve(id));
    }

    private RaftGroup<Words> replica(String host, String group) {
        return await().until(() -> hosts.get(host).group(group, Words.class), Optional::isPresent)
                .orElseThrow();
    }

    private String tea(String host, String group) {
        return replica(host, group).read(state -> state.words.get("tea")).join();
    }

    private RaftGroups threeHostsWithTea() {
        THREE.forEach(this::open);
        hosts.get("n1").create("a", THREE).join();
        propose(replica("n1", "a"), "tea=1").join();
        awaitAgreement(THREE);
        return hosts.get("n1");
    }

    private void awaitAgreement(List<String> those) {
        await().until(() -> those.stream().allMatch(id -> GroupFiles.rosterIn(data.resolve(id))
                .map(Roster::decode)
                .filter(roster ->
                        roster.epoch() > 0 && roster.views().stream().allMatch(view -> view.size() == those.size()))
                .isPresent()));
    }

    private static void flipBit(Path file, int position) throws IOException {
        if (position >= 0) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[position] ^= 1;
            Files.write(file, bytes);
        }
    }

    private static void assertRejected(CompletableFuture<Void> call, String why) {
        assertThatThrownBy(call::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining(why);
    }

    @Test
    void afterGrowingToSixHostsNeitherHalfCreatesAName() {
        SIX.forEach(id -> open(id, SIX.subList(0, Math.max(3, SIX.indexOf(id) + 1)), HostsTest::shortTimeout));
        awaitAgreement(SIX);
        close("n3", "n4", "n5");
        assertRejected(hosts.get("n1").create("a", List.of("n1", "n2", "n6")), "no quorum of the hosts " + SIX);

        close("n1", "n2", "n6");
        List<String> others = List.of("n3", "n4", "n5");
        others.forEach(id -> open(id, SIX.subList(0, 5), HostsTest::shortTimeout));
        assertRejected(hosts.get("n5").create("a", others), "no quorum of the hosts " + SIX);
    }

    @Test
    @Tag("full")
    void hostsThatJoinAreNoMajorityBeforeTheyHaveMetTheCluster() {
        List<String> added = List.of("n2", "n3");
        added.forEach(id -> open(id, THREE, builder -> shortTimeout(builder).join()));
        assertRejected(hosts.get("n2").create("a", added), "no quorum");
    }

    @Test
    void aGroupWithoutItsMajorityIsErasedOnlyOnceItsHostsAreAbandoned() {
        threeHostsWithTea();
        List.of("n4", "n5").forEach(id -> open(id, THREE, HostsTest::shortTimeout));
        awaitAgreement(SIX.subList(0, 5));
        close("n2", "n3");
        assertRejected(hosts.get("n4").delete("a"), "balsa host abandon");
        RaftGroups n1 = hosts.get("n1");
        assertThat(n1.list()).containsExactly("a");

        CompletableFuture<Void> ofRunning = n1.hosts().abandon("n4");
        CompletableFuture.allOf(n1.hosts().abandon("n2"), n1.hosts().abandon("n3"))
                .join();
        assertRejected(ofRunning, "it is running");
        n1.delete("a").join();
        n1.create("a", List.of("n1", "n4", "n5")).join();
        assertThat(tea("n1", "a")).isNull();
        RaftGroups returned = open("n2");
        await().until(() -> returned.hosts().problems().toString().contains("host n2 does not have the data"));
    }

    @Test
    void aHostWithAnEmptyDiskGetsItsReplicasBackUnderItsName() throws IOException {
        RaftGroups n1 = threeHostsWithTea();
        THREE.forEach(id -> hosts.get(id).start("listed", Words::new));
        propose(replica("n3", "listed"), "tea=2").join();
        loseDisk("n3");
        RaftGroups empty = open("n3");
        empty.start("listed", Words::new);
        for (RaftGroups host : List.of(n1, empty)) {
            await().until(() -> host.hosts().problems().toString().contains("`balsa host replace n3`"));
        }

        List<HostProgress> progress = new CopyOnWriteArrayList<>();
        n1.hosts().withProgress(progress::add).replace("n3", "n3").join();
        await().until(() -> progress.stream().anyMatch(now -> now.movedReplicas() == now.totalReplicas()));
        // The replicas may have moved before the follower n2 has connected to the new n3.
        await().untilAsserted(() -> assertThat(n1.hosts().problems()).isEmpty());
        assertThatThrownBy(() -> empty.start("new", Words::new)).hasMessageContaining("was replaced");
        n1.create("a", THREE).join();
        n1.create("b", THREE).join();

        close("n1");
        open("n3");
        assertThat(List.of(tea("n3", "a"), tea("n3", "listed"))).containsExactly("1", "2");
        assertThat(replica("n3", "listed").status().voters()).hasSize(3).doesNotContain(NodeId.of("n3"));
        propose(replica("n3", "b"), "tea=3").join();
    }

    @Test
    @Tag("full")
    void allDisksAreReplacedInTurnAndOneTwice() throws IOException {
        threeHostsWithTea();
        for (String id : List.of("n1", "n2", "n3", "n1")) {
            loseDisk(id);
            open(id);
            hosts.get(id.equals("n1") ? "n2" : "n1").hosts().replace(id, id).join();
        }
        assertThat(tea("n1", "a")).isEqualTo("1");
    }

    @Test
    @Tag("full")
    void aHostWithANewNameTakesOverAnAddress() {
        RaftGroups n1 = threeHostsWithTea();
        close("n3");
        addresses.put("n4", addresses.get("n3"));
        open("n4", List.of("n1", "n2"));
        n1.hosts().replace("n3", "n4").join();
        assertThat(n1.hosts().list()).containsExactly("n1", "n2", "n4");
        assertThat(n1.placement().get("a")).containsExactly("n1", "n2", "n4");
        assertThat(tea("n4", "a")).isEqualTo("1");
    }

    @Test
    @Tag("full")
    void aHostIsDrainedRemovedAndAddedAgain() {
        RaftGroups n1 = threeHostsWithTea();
        assertRejected(n1.hosts().remove("n3"), "[a] have no other running host");
        assertRejected(n1.hosts().replace("n3", "n2"), "have a replica on n2 already");
        open("n4", List.of());
        n1.hosts().add("n4", addresses.get("n4")).join();

        n1.hosts().drain("n1").join();
        assertThat(tea("n4", "a")).isEqualTo("1");
        assertRejected(n1.create("b", THREE), "n1 was drained");
        assertRejected(n1.join("a"), "n1 was drained");
        n1.hosts().remove("n1").join();
        assertThat(hosts.get("n2").hosts().list()).containsExactly("n2", "n3", "n4");

        hosts.get("n2").hosts().add("n1", addresses.get("n1")).join();
        n1.join("a").join();
        assertThat(tea("n1", "a")).isEqualTo("1");
    }

    @Test
    @Tag("full")
    void aHostThatIsTakenOffTheListsLeavesOnlyIfItIsEmpty() {
        threeHostsWithTea();
        open("n4");
        awaitAgreement(SIX.subList(0, 4));
        close("n3", "n4");
        open("n2", List.of("n1"));
        Hosts left = open("n1", List.of("n2")).hosts();
        await().untilAsserted(() -> assertThat(left.list()).isEqualTo(Set.copyOf(THREE)));
        assertThat(left.problems()).contains("group 'a' has no working replica on [n3]");
    }

    @Test
    @Tag("full")
    void anUnrelatedClusterWithTheSameIdDeletesNoGroup() {
        RaftGroups n1 = threeHostsWithTea();
        List<String> others = List.of("n4", "n5");
        others.forEach(id -> open(id, others));
        hosts.get("n4").create("a", others).join();
        hosts.get("n4").delete("a").join();
        awaitAgreement(others);

        open("n4", List.of("n1", "n5"));
        await().until(() -> n1.hosts().problems().toString().contains("host n4 belongs to another cluster"));
        n1.create("b", THREE).join();
        assertThat(tea("n1", "a")).isEqualTo("1");
    }

    @Test
    void aClientFindsItsIdleGroupsAfterAllHostsWereReplaced() {
        List<String> first = List.of("n1");
        RaftGroups n1 = open("n1", first);
        List.of("busy", "idle", "unused")
                .forEach(group -> n1.create(group, first).join());
        try (RaftGroupsClient client = RaftGroupClient.builder(addresses.get("n1"))
                .requestTimeout(TestTimeouts.DEFAULT)
                .openAll()) {
            client.group("idle").propose(Words.command("tea=1")).join();
            open("n2", first, RaftGroups.Builder::join);
            n1.hosts().replace("n1", "n2").join();
            client.group("busy").propose(Words.command("tea=1")).join();
            close("n1");

            for (String group : List.of("idle", "unused")) {
                client.group(group).propose(Words.command("tea=2")).join();
                assertThat(tea("n2", group)).isEqualTo("2");
            }
        }
    }

    @Test
    void allGroupsAreSavedAndOneIsRestoredWhileTheHostsRun() throws IOException {
        RaftGroups n1 = threeHostsWithTea();
        n1.create("b", List.of("n2")).join();
        n1.create("down", List.of("n3")).join();
        propose(replica("n2", "b"), "tea=2").join();
        replica("n3", "down").close();
        List<String> saved = new CopyOnWriteArrayList<>();
        assertThatThrownBy(n1.backup(data, saved::add)::join).hasMessageContaining("group 'down' was not saved");
        await().untilAsserted(() -> assertThat(saved).containsExactlyInAnyOrder("a", "b"));

        flipBit(data.resolve("a.backup"), (int) Files.size(data.resolve("a.backup")) - 20);
        assertRejected(n1.restore("a", data.resolve("a.backup")), "is damaged");
        assertRejected(n1.recover("b"), "has no replica");
        assertThat(tea("n1", "a")).isEqualTo("1");

        n1.restore("a", data.resolve("b.backup")).join();
        await().until(() -> replica("n1", "a").status().voters().size() == 3);
        assertThat(tea("n3", "a")).isEqualTo("2");
        n1.close();
        assertRejected(n1.backup(data), "is closed");
    }

    @Test
    @Tag("full")
    void aStateOnDiskIsRecoveredAndRestoredUnderItsName() {
        List<String> both = List.of("n1", "n2");
        both.forEach(id -> open(id, both, builder -> builder.eachGroup(group -> group.diskState(WordStore::new))));
        hosts.get("n1").create("a", both).join();
        addToStore("n1", "tea");
        hosts.get("n1").backup(data).join();
        addToStore("n1", "milk");

        hosts.get("n1").recover("a").join();
        assertThat(addToStore("n2", "salt")).containsExactly("tea", "milk", "salt");
        hosts.get("n2").restore("a", data.resolve("a.backup")).join();
        assertThat(addToStore("n1", "rice")).containsExactly("tea", "rice");
    }

    private List<String> addToStore(String host, String word) {
        hosts.get(host).join("a").join();
        RaftGroup<WordStore> replica =
                hosts.get(host).group("a", WordStore.class).orElseThrow();
        replica.propose(Words.command(word)).join();
        return replica.read(store -> List.copyOf(store.words)).join();
    }

    @Test
    @Tag("full")
    void theLastHostRecoversAGroupOnlyOnceTheOthersAreAbandoned() {
        threeHostsWithTea();
        assertThat(tea("n1", "a")).isEqualTo("1");
        close("n2", "n3");
        assertRejected(open("n1", THREE, HostsTest::shortTimeout).recover("a"), "balsa host abandon");
        assertRejected(hosts.get("n1").backup(data), "no quorum");

        RaftGroups n1 = open("n1");
        List.of("n2", "n3").forEach(id -> n1.hosts().abandon(id).join());
        n1.recover("a").join();
        assertThat(tea("n1", "a")).isEqualTo("1");
    }

    @Test
    @Tag("full")
    void aHundredGroupsReturnToANewDiskAndAreDeletedAtOnce() throws IOException {
        RaftGroups n1 = threeHostsWithTea();
        List<String> groups =
                IntStream.range(1, 100).mapToObj(number -> "g" + number).toList();
        groups.stream().map(group -> n1.create(group, THREE)).toList().forEach(CompletableFuture::join);
        loseDisk("n3");
        open("n3");
        n1.hosts().replace("n3", "n3").join();
        assertThat(hosts.get("n3").list()).hasSize(100);

        groups.stream().map(n1::delete).toList().forEach(CompletableFuture::join);
        await().until(() -> hosts.values().stream().allMatch(host -> host.list().equals(Set.of("a"))));
        assertThat(tea("n3", "a")).isEqualTo("1");
    }

    @Test
    void anInitialMemberStartsAfterAnotherHasStopped() {
        RaftGroups late = open("n3");
        List.of("n1", "n2").forEach(id -> open(id).start("a", Words::new));
        propose(replica("n2", "a"), "tea=1").join();
        close("n1");

        late.start("a", Words::new);
        assertThat(tea("n3", "a")).isEqualTo("1");
    }

    @Test
    @Tag("full")
    void aHostThatAcceptedAWipedPeerDuringItsBootstrapDoesNotVouchForIt() throws IOException {
        open("n3");
        List.of("n1", "n2").forEach(id -> open(id).start("a", Words::new));
        propose(replica("n2", "a"), "tea=1").join();
        close("n2");
        loseDisk("n1");
        hosts.get("n3").start("a", Words::new);
        open("n1").start("a", Words::new);
        await().until(() -> Files.exists(data.resolve("n3/bootstrap-+doubted.hosts")));
        close("n1");
        open("n2");
        assertThat(tea("n3", "a")).isEqualTo("1");

        close("n2");
        RaftGroup<Words> wiped = open("n1").group("a", Words.class).orElseThrow();
        assertThatThrownBy(() -> wiped.awaitReady(Duration.ofSeconds(3)))
                .hasMessageContaining("has yet to meet node n2");
    }

    @Test
    void twoHistoriesOfOneNameAreReportedAndNeverMerged() {
        List<String> both = List.of("n1", "n2");
        both.forEach(id ->
                propose(open(id, List.of()).start("a", Words::new), "tea=" + id).join());
        close("n1", "n2");
        both.forEach(id -> open(id, both));
        for (String id : both) {
            await().until(() -> hosts.get(id).hosts().problems().toString().contains("has another history"));
            assertRejected(hosts.get(id).join("a"), "has another history");
            assertThat(tea(id, "a")).isEqualTo(id);
        }

        hosts.get("n1").recover("a").join();
        hosts.get("n2").join("a").join();
        assertThat(tea("n2", "a")).isEqualTo("n1");
    }

    @Test
    void aRemovedReplicaDoesNotAskForAnEmptyDataDirectory() {
        List<RaftGroup<Words>> replicas = new ArrayList<>();
        for (String id : List.of("n1", "n2")) {
            // Without eachGroup, a removed replica keeps running.
            replicas.add(open(id, List.of("n1", "n2"), builder -> {
                        builder.description().eachGroup = Optional.empty();
                        return builder;
                    })
                    .start("a", Words::new));
        }
        replicas.get(0)
                .changeMembers(new MembershipChange.Remove(NodeId.of("n2")))
                .join();
        assertThat(await().until(() -> replicas.get(1).status().exclusion(), Optional::isPresent)
                        .orElseThrow()
                        .detail())
                .contains("no action is needed")
                .doesNotContain("empty data directory");
    }

    @Test
    void whatIsLeftOfADeletedGroupCannotKeepAHostFromOpening() throws IOException {
        RaftGroups n1 = threeHostsWithTea();
        n1.create("gone", List.of("n1")).join();
        propose(replica("n1", "gone"), "tea=of-the-deleted-group").join();
        n1.delete("gone").join();
        close("n1");
        try (Stream<Path> files = Files.walk(data.resolve("n1/logs"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                flipBit(file, Files.readString(file, ISO_8859_1).indexOf("of-the-deleted-group"));
            }
        }
        flipBit(data.resolve("n1/catalog/gone.group"), 20);
        flipBit(data.resolve("n1/hosts"), 20);

        RaftGroups reopened = open("n1");
        assertThat(tea("n1", "a")).isEqualTo("1");
        await().untilAsserted(() ->
                assertThatThrownBy(() -> reopened.start("gone", Words::new)).hasMessageContaining("was deleted"));
        reopened.create("gone", THREE).join();
    }
}
