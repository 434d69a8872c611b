package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.client.FaultyProxy;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ReadConsistency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each kind of large frame between two members, on real connections that take several election timeouts for it, and
 * longer than their idle timeout. {@code SimulatedSlowFramesTest} has the timing, and the faults.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the proxies listen on 127.0.0.2")
class SlowLinkGroupsTest extends GroupFixture {
    private static final String PROXY_HOST = "127.0.0.2";
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1_500);

    /** A record of TLS alone takes longer than an election timeout at this rate. */
    private static final long BYTES_PER_SECOND = 9_000;

    /** It takes seven seconds. */
    private static final String LARGE = "x".repeat(63_000);

    private final Map<String, FaultyProxy> proxies = new TreeMap<>();
    private final List<Optional<NodeId>> leaderChanges = new CopyOnWriteArrayList<>();
    private Optional<TestCertificates> certificates = Optional.empty();

    private void addProxies(String... ids) throws IOException {
        for (String id : ids) {
            int port = LocalPorts.free();
            proxies.put(id, new FaultyProxy(new HostAndPort(PROXY_HOST, port), port));
            open.add(proxies.get(id));
        }
    }

    private <B extends GroupDescription<B>> B describe(B builder, String id) {
        proxies.forEach(
                (member, proxy) -> builder.member(member, proxy.address().toString()));
        certificates.ifPresent(authority ->
                builder.tls(authority.node(id, PROXY_HOST, TestCertificates.YESTERDAY, TestCertificates.NEXT_YEAR)));
        return builder.listenHost("127.0.0.1")
                .dataDirectory(data.resolve(id))
                .requestTimeout(TIMEOUT)
                .options(raft -> raft.electionTimeout(ELECTION_TIMEOUT)
                        .handoverTimeout(Duration.ZERO)
                        .compaction(new CompactionPolicy(1 << 30, 1 << 30, 0)));
    }

    private RaftGroup.Builder<Void> member(String id) {
        return describe(RaftGroup.builder(id), id);
    }

    /** Returns the leader, and then the follower. */
    private List<RaftGroup<Words>> startPair(boolean hasTls) throws Exception {
        if (hasTls) {
            certificates = Optional.of(TestCertificates.create(data, "authority"));
        }
        addProxies("n1", "n2");
        List<RaftGroup<Words>> pair = new ArrayList<>(List.of(
                start(member("n1").state(Words::new)), start(member("n2").state(Words::new))));
        for (RaftGroup<Words> member : pair) {
            get(Words.propose(member, "ready=yes"));
        }
        RaftGroup<Words> leader = leaderOf(pair);
        pair.remove(leader);
        pair.add(0, leader);
        return pair;
    }

    /** From now on, any loss of a leader is recorded. */
    private void slowDown(List<? extends RaftGroup<?>> members) throws Exception {
        for (RaftGroup<?> member : members) {
            CompletableFuture<NodeId> first = new CompletableFuture<>();
            member.onLeaderChange(now -> {
                if (first.isDone()) {
                    leaderChanges.add(now);
                }
                now.ifPresent(first::complete);
            });
            get(first);
        }
        proxies.values().forEach(proxy -> proxy.limitTo(BYTES_PER_SECOND));
    }

    private void assertSentOnce(String to) {
        assertThat(leaderChanges).isEmpty();
        assertThat(proxies.get(to).uploadedBytes()).isBetween((long) LARGE.length(), 2L * LARGE.length());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntry(boolean hasTls) throws Exception {
        List<RaftGroup<Words>> pair = startPair(hasTls);
        slowDown(pair);
        long lastIndex = pair.get(0).status().lastIndex();

        get(Words.propose(pair.get(0), "word=" + LARGE));

        assertThat(pair.get(0).status().lastIndex())
                .as("one entry, despite the resends")
                .isEqualTo(lastIndex + 1);
        assertSentOnce(pair.get(1).id().value());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForwardedCommand(boolean hasTls) throws Exception {
        List<RaftGroup<Words>> pair = startPair(hasTls);
        slowDown(pair);

        get(Words.propose(pair.get(1), "word=" + LARGE));

        assertThat(leaderChanges).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theResultOfAForwardedCommand(boolean hasTls) throws Exception {
        List<RaftGroup<Words>> pair = startPair(hasTls);
        get(Words.propose(pair.get(0), "word=" + LARGE));
        slowDown(pair);

        assertThat(get(Words.propose(pair.get(1), "word=small"))).hasSize(LARGE.length());

        assertThat(leaderChanges).isEmpty();
    }

    @Test
    void theChunksOfASnapshot() throws Exception {
        addProxies("n1");
        RaftGroup<Words> first = start(member("n1").state(Words::new));
        get(Words.propose(first, "word=" + LARGE));
        addProxies("n2");
        RaftGroup<Words> second = start(member("n2").join().state(Words::new));

        install(first, second);
    }

    @Test
    void theFilesOfACheckpoint() throws Exception {
        addProxies("n1");
        RaftGroup<WordStore> first = start(member("n1").diskState(WordStore::new));
        get(first.propose(Words.command(LARGE)));
        // This acknowledges the large result, which the checkpoint would hold too.
        get(first.propose(Words.command("small")));
        addProxies("n2");
        RaftGroup<WordStore> second = start(member("n2").join().diskState(WordStore::new));

        install(first, second);
    }

    private void install(RaftGroup<?> leader, RaftGroup<?> learner) throws Exception {
        long index = get(leader.snapshotNow());
        await(() -> leader.status().firstIndex() > 1);
        proxies.get("n2").limitTo(BYTES_PER_SECOND);
        get(leader.changeMembers(new MembershipChange.AddLearner(
                learner.id(), proxies.get("n2").address().toString())));
        slowDown(List.of(leader, learner));

        await(() -> learner.status().lastApplied() >= index);

        assertSentOnce("n2");
    }

    @Test
    void anEntryOfOneOfManyGroups() throws Exception {
        addProxies("n1", "n2");
        List<RaftGroup<Words>> replicas = new ArrayList<>();
        for (String id : proxies.keySet()) {
            RaftGroups host =
                    describe(RaftGroups.builder(id), id).balanceLeaders(false).open();
            open.add(host);
            List.of("a", "b", "c", "d").forEach(group -> replicas.add(host.start(group, Words::new)));
        }
        for (RaftGroup<Words> replica : replicas) {
            get(Words.propose(replica, "ready=yes"));
        }
        List<RaftGroup<Words>> leaders =
                replicas.stream().filter(RaftGroup::isLeader).toList();
        slowDown(replicas);

        var large = Words.propose(leaders.get(0), "word=" + LARGE);
        get(Words.propose(leaders.get(1), "word=small"));
        get(large);

        assertThat(leaderChanges).isEmpty();
    }

    /** The leader of "busy" keeps the link full, while the replica of "failing" on one host throws in its state. */
    @ParameterizedTest(name = "the leader halts: {0}")
    @ValueSource(booleans = {true, false})
    void aHaltedReplicaGetsNoCreditForTheSignsOfItsHost(boolean isLeader) throws Exception {
        addProxies("n1", "n2");
        List<RaftGroup<Words>> busy = new ArrayList<>();
        List<RaftGroup<Words>> failing = new ArrayList<>();
        for (String id : proxies.keySet()) {
            RaftGroups host =
                    describe(RaftGroups.builder(id), id).balanceLeaders(false).open();
            open.add(host);
            busy.add(host.start("busy", Words::new));
            failing.add(host.start("failing", Words::new));
        }
        for (int i = 0; i < 2; i++) {
            get(Words.propose(busy.get(i), "ready=yes"));
            get(Words.propose(failing.get(i), "ready=yes"));
        }
        int sender = busy.indexOf(leaderOf(busy));
        RaftGroup<Words> leader = failing.get(sender);
        get(leader.transferLeadership(leader.id()));
        RaftGroup<Words> halting = failing.get(isLeader ? sender : 1 - sender);
        RaftGroup<Words> survivor = failing.get(isLeader ? 1 - sender : sender);
        CompletableFuture<Void> isLinkBusy = new CompletableFuture<>();
        CompletableFuture<Void> isApplying = new CompletableFuture<>();
        open.add(0, () -> isLinkBusy.complete(null));
        get(halting.read(
                ReadConsistency.LINEARIZABLE,
                state -> state.inCommand = () -> {
                    isApplying.complete(null);
                    isLinkBusy.join();
                    throw new IllegalStateException("planted");
                }));
        var unused = Words.propose(leader, "word=small");
        get(isApplying);
        slowDown(busy);
        FaultyProxy link = proxies.get(busy.get(1 - sender).id().value());
        var large = Words.propose(busy.get(sender), "word=" + LARGE.repeat(2));
        await(() -> link.uploadedBytes() > BYTES_PER_SECOND);

        isLinkBusy.complete(null);

        await(() -> survivor.status().leader().isEmpty());
        assertThat(large).as("the frame that keeps the link busy").isNotDone();
        proxies.values().forEach(proxy -> proxy.limitTo(Integer.MAX_VALUE));
        get(large);
        assertThat(leaderChanges).isEmpty();
    }
}
