package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Edits lists as docs/operations/membership.md says, and does what it forbids. */
@Tag("slow")
class MembershipRulesTest extends GroupFixture {
    private final Members members = new Members("n1", "n2", "n3", "n4", "n5");

    /** The builder of a node that lists the nodes with these digits. */
    private RaftGroup.Builder<Words> node(int number, String list) {
        RaftGroup.Builder<Void> builder = RaftGroup.builder("n" + number)
                .dataDirectory(data.resolve("n" + number))
                .options(raft -> raft.electionTimeout(Duration.ofSeconds(1)).handoverTimeout(Duration.ZERO));
        list.chars().mapToObj(digit -> "n" + (char) digit).forEach(id -> builder.member(id, members.addresses.get(id)));
        return builder.state(Words::new);
    }

    private void runAlone(int number, String command) throws Exception {
        try (RaftGroup<Words> alone = start(node(number, Integer.toString(number)))) {
            get(Words.propose(alone, command));
        }
    }

    private static String teaOf(RaftGroup<Words> node) throws Exception {
        return get(node.read(state -> state.words.get("tea")));
    }

    private static void assertWaits(RaftGroup<?> node, String reason) {
        await(() -> node.status()
                .exclusion()
                .map(why -> why.detail().contains(reason))
                .orElse(true));
        assertThat(node.status().term()).as("it has not bootstrapped").isZero();
    }

    private static void makeLeader(RaftGroup<?> node) {
        await(() ->
                node.isLeader() || get(node.transferLeadership(node.id()).handle((done, failure) -> node.isLeader())));
    }

    private static void awaitPending(RaftGroup<?> node, String text) {
        await(() -> node.health().findings().stream()
                .anyMatch(finding ->
                        finding.part().equals("membership") && finding.detail().contains(text)));
    }

    /** Each node is in the lists of all that it lists, but n1 and n2 would be a majority, and so would n4 and n5. */
    @Test
    void initialMembersWithDifferentListsDoNotBootstrap() {
        start(node(3, "12345"));
        List.of(start(node(1, "123")), start(node(2, "123")), start(node(4, "345")), start(node(5, "345")))
                .forEach(node -> assertWaits(node, "node n3 has another list, [n1, n2, n3, n4, n5]"));
    }

    @Test
    void aNodeThatWaitsToJoinConsentsToNoBootstrapBesideItsCluster() throws Exception {
        runAlone(1, "tea=3");
        start(node(2, "123").join());
        assertWaits(start(node(3, "23")), "node n2 has another list");
    }

    @Test
    void anInitialMemberWithAnotherClusterIdHoldsUpTheBootstrap() {
        start(node(2, "12").clusterId("misspelled"));
        assertWaits(start(node(1, "12")), "misspelled");
    }

    @Test
    void twoClustersAddNeitherEachOtherNorTheSameNode() throws Exception {
        runAlone(1, "tea=3");
        runAlone(2, "tea=4");
        RaftGroup<Words> first = start(node(1, "123").followMemberList());
        RaftGroup<Words> second = start(node(2, "123").followMemberList());
        awaitPending(first, "add n2 (it belongs to another cluster");
        awaitPending(second, "add n1 (it belongs to another cluster");
        RaftGroup<Words> empty = start(node(3, "123").followMemberList());
        awaitPending(first, "lists it too: stop n2");
        awaitPending(second, "lists it too: stop n1");
        assertThat(empty.status().lastIndex()).isZero();
        assertThat(List.of(teaOf(first), teaOf(second))).containsExactly("3", "4");
    }

    @Test
    void aListedNodeIsAddedAndAfterItsRemovalReturnsOnlyWithAnEmptyDirectory() throws Exception {
        runAlone(1, "tea=3");
        RaftGroup<Words> second = start(node(2, "12").followMemberList());
        RaftGroup<Words> first = start(node(1, "12").followMemberList());
        assertThat(teaOf(second)).isEqualTo("3");
        get(first.changeMembers(new MembershipChange.Remove(second.id())));
        awaitPending(first, "add n2 (it was removed");
        second.close();
        RaftGroup<Words> empty = start(node(2, "12").followMemberList().dataDirectory(data.resolve("empty")));
        await(() -> first.status().voters().contains(empty.id()));
        assertThat(teaOf(empty)).isEqualTo("3");
    }

    @Test
    void aLeaderFindsItsReplacementAlthoughNeitherListsTheOther() throws Exception {
        RaftGroup<Words> leaving = start(node(1, "123").followMemberList());
        List<RaftGroup<Words>> staying = List.of(start(node(2, "123")), start(node(3, "123")));
        for (RaftGroup<Words> old : staying) {
            get(Words.propose(old, "tea=3"));
        }
        for (int number = 2; number <= 3; number++) {
            staying.get(number - 2).close();
            start(node(number, "234").followMemberList()).awaitReady(TIMEOUT);
        }
        makeLeader(leaving);
        RaftGroup<Words> replacement = start(node(4, "234").followMemberList());
        await(() -> replacement.status().configuration().removed().contains(leaving.id()));
        assertThat(teaOf(replacement)).isEqualTo("3");
    }

    @Test
    @Tag("full")
    void anEmptyStoreRejoinsInOneStartButOnlyOnceItsFormerInstanceHasStopped() throws Exception {
        TlsOptions tls = certificate();
        RaftGroup<WordStore> first = start(secured(1, tls));
        start(secured(2, tls));
        RaftGroup<WordStore> former = start(secured(3, tls));
        get(former.propose(Words.command("tea")));

        members.addresses.put("n3", members.addresses.get("n4"));
        RaftGroup<WordStore> empty = start(secured(3, tls).dataDirectory(data.resolve("empty")));
        assertThat(empty.id().isOnNewDisk()).isTrue();
        // The former instance has no connection to its successor, so as leader it would report nothing.
        makeLeader(first);
        awaitPending(first, "let n3 rejoin (its former instance must be silent");
        assertThat(first.status().configuration().isMember(empty.id())).isFalse();

        former.close();
        await(() -> first.status().voters().equals(List.of(first.id(), NodeId.of("n2"), empty.id())));
        List<String> words = get(empty.read(store -> List.copyOf(store.words)));
        assertThat(words).containsExactly("tea");
    }

    private RaftGroup.Builder<WordStore> secured(int number, TlsOptions tls) {
        return node(number, "123")
                .restoreLostMembers()
                .tls(tls)
                .encryption("ab".repeat(32))
                .diskState(WordStore::new);
    }

    private TlsOptions certificate() throws Exception {
        Instant begin = Instant.now().minus(Duration.ofHours(1));
        Instant end = begin.plus(Duration.ofDays(90));
        CertificateAuthority ca = CertificateAuthority.create("test", begin, end);
        CertificateAuthority.Issued issued = ca.issueForNode("node", List.of("127.0.0.1"), begin, end);
        return TlsOptions.of(
                Files.writeString(data.resolve("node.pem"), issued.certificate()),
                Files.writeString(data.resolve("key.pem"), issued.key()),
                Files.writeString(data.resolve("ca.pem"), ca.own().certificate()));
    }
}
