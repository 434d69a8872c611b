package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who leads a group, and what its application is told of that. */
class GroupLeadershipTest extends GroupFixture {
    private static final long STOPPED = -1;

    private static BlockingQueue<Long> tokensOf(RaftGroup<?> group) {
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        group.onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                tokens.add(fencingToken);
            }

            @Override
            public void stopped() {
                tokens.add(STOPPED);
            }
        });
        return tokens;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderThatHaltsOrClosesTellsItsListeners(boolean halts) throws Exception {
        RaftGroup<Words> group = start(new Members("n1").builder("n1", data).state(Words::new));
        AtomicReference<Optional<NodeId>> leader = new AtomicReference<>(Optional.empty());
        group.onLeaderChange(leader::set);
        BlockingQueue<Long> tokens = tokensOf(group);
        assertThat(tokens.take()).isPositive();
        await(() -> leader.get().isPresent());
        if (halts) {
            assertThat(group.propose(command("fail"))).failsWithin(TIMEOUT);
        } else {
            group.close();
        }
        assertThat(tokens.take()).isEqualTo(STOPPED);
        await(() -> leader.get().isEmpty());
    }

    @Test
    void aLeadershipStartsOnceEarlierCommandsAreAppliedAndHasALargerToken() throws Exception {
        Members members = new Members("n1", "n2");
        List<RaftGroup<Words>> groups = members.addresses.keySet().stream()
                .map(id -> start(members.withoutHandover(id, data).state(Words::new)))
                .toList();
        RaftGroup<Words> first = leaderOf(groups);
        RaftGroup<Words> second = groups.get(1 - groups.indexOf(first));
        BlockingQueue<Long> ofFirst = tokensOf(first);
        BlockingQueue<Long> ofSecond = tokensOf(second);
        long token = ofFirst.take();
        CountDownLatch gate = newGate();
        get(second.read(state -> state.gate = gate));
        get(propose(first, "tea=3"));
        CountDownLatch elected = new CountDownLatch(1);
        second.onLeaderChange(leader -> leader.filter(second.id()::equals).ifPresent(self -> elected.countDown()));

        get(second.transferLeadership(second.id()));
        assertThat(ofFirst.take()).isEqualTo(STOPPED);
        elected.await();
        assertThat(ofSecond).isEmpty();
        gate.countDown();
        assertThat(ofSecond.take()).isGreaterThan(token);
        assertThat(first.transferLeadership(NodeId.of("n9")))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("the leadership transfer was refused: n9 is not a voter");
    }

    private static LeadershipListener listener(Runnable onStart, Runnable onStop) {
        return new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                onStart.run();
            }

            @Override
            public void stopped() {
                onStop.run();
            }
        };
    }

    @Test
    @Tag("slow")
    void aClosingLeaderStopsItsWorkWhileItStillLeads() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<Words>> groups = members.addresses.keySet().stream()
                .map(id -> start(members, id, 50))
                .toList();
        RaftGroup<Words> leader = leaderOf(groups);
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        for (RaftGroup<Words> group : groups) {
            group.onLeadership(listener(() -> events.add("started"), () -> {
                if (group == leader) {
                    propose(group, "progress=7").join();
                    events.add("stopped as " + group.status().role());
                }
            }));
        }
        assertThat(events.take()).isEqualTo("started");

        leader.close();

        assertThat(events.poll()).isEqualTo("stopped as LEADER");
        assertThat(events.take()).isEqualTo("started");
    }

    @Test
    void aListenerThatFailsToStartIsAWarningWhileThatLeadershipLasts() throws Exception {
        Members members = new Members("n1", "n2");
        List<RaftGroup<Words>> groups = members.addresses.keySet().stream()
                .map(id -> start(members.withoutHandover(id, data).state(Words::new)))
                .toList();
        RaftGroup<Words> leader = leaderOf(groups);

        leader.onLeadership(listener(
                () -> {
                    throw new IllegalStateException("planted");
                },
                () -> {}));
        await(() -> warnsOf(leader, "failed to start with java.lang.IllegalStateException"));

        get(leader.transferLeadership(groups.get(1 - groups.indexOf(leader)).id()));
        await(() -> !warnsOf(leader, "failed to start"));
    }

    @Test
    @Tag("slow")
    void aListenerThatNeverReturnsIsAWarningAndDoesNotPreventClosing() {
        RaftGroup<Words> group = new Members("n1")
                .builder("n1", data)
                .requestTimeout(Duration.ofMillis(1_100))
                .state(Words::new)
                .start();
        open.add(group);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try {
            group.onLeadership(listener(gate::join, () -> {}));
            await(() -> warnsOf(group, "has been calling a listener"));

            assertThat(CompletableFuture.runAsync(group::close)).succeedsWithin(TIMEOUT);
        } finally {
            gate.complete(null);
        }
    }

    private static boolean warnsOf(RaftGroup<?> group, String text) {
        return group.health().findings().stream()
                .anyMatch(finding -> !finding.isProblem() && finding.detail().contains(text));
    }

    @Test
    void aListenerHearsOfTheMembersAndOfTheirChanges() throws Exception {
        RaftGroup<Words> group = start(new Members("n1").builder("n1", data).state(Words::new));
        BlockingQueue<Configuration> heard = new LinkedBlockingQueue<>();
        group.onMembersChange(heard::add);
        assertThat(heard.take().members()).containsExactly(group.id());
        get(group.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), "127.0.0.1:" + LocalPorts.free())));
        assertThat(heard.take().isLearner(NodeId.of("n2"))).isTrue();
    }

    private RaftGroup<Words> start(Members members, String id, int priority) {
        return start(members.builder(id, data)
                .options(raft ->
                        Members.keepLeader(raft).electionPriority(priority).handoverTimeout(TIMEOUT))
                .state(Words::new));
    }

    @Test
    @Tag("slow")
    void aLeaderHandsOverByPriorityAndThePreferredOneTakesOverAgain() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        RaftGroup<Words> preferred = start(members, "n1", 100);
        List<RaftGroup<Words>> others = List.of(start(members, "n2", 1), start(members, "n3", 50));
        await(preferred::isLeader);
        BlockingQueue<Long> ofLowest = tokensOf(others.get(0));
        get(propose(preferred, "tea=3"));
        await(() -> preferred.status().progress().stream()
                        .filter(MemberProgress::caughtUp)
                        .count()
                == 2);
        preferred.close();
        await(others.get(1)::isLeader);
        assertThat(ofLowest).isEmpty();
        await(start(members, "n1", 100)::isLeader);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closingEndsALoopOnIsLeaderButStoppedStillLeads(boolean loopsInStarted) {
        RaftGroup<Words> group = start(new Members("n1").builder("n1", data).state(Words::new));
        CompletableFuture<Void> looping = new CompletableFuture<>();
        CompletableFuture<Void> finished = new CompletableFuture<>();
        CompletableFuture<Boolean> leadsInStopped = new CompletableFuture<>();
        Runnable loop = () -> {
            looping.complete(null);
            Awaitility.await()
                    .pollInSameThread()
                    .until(() -> !group.isLeader() && group.leader().isEmpty());
            finished.complete(null);
        };
        await(group::isLeader);
        group.onLeadership(listener(loopsInStarted ? loop : new Thread(loop)::start, () -> {
            finished.join();
            propose(group, "progress=7").join();
            leadsInStopped.complete(group.isLeader());
        }));
        looping.join();

        group.close();

        assertThat(leadsInStopped).isCompletedWithValue(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStateOfAClosingLeaderKnowsThatItLeads(boolean isQuick) {
        RaftGroup.Builder<Words> builder = new Members("n1").builder("n1", data).state(Words::new);
        RaftGroup<Words> group = start(isQuick ? builder.quickState().quickContinuations() : builder);
        List<String> roles = new CopyOnWriteArrayList<>();
        group.read(state -> state.inCommand = () -> roles.add("apply " + group.isLeader()))
                .join();
        CompletableFuture<Void> started = new CompletableFuture<>();
        group.onLeadership(listener(() -> started.complete(null), () -> {
            propose(group, "order=1").join();
            roles.add("read " + group.read(state -> group.isLeader()).join());
            roles.add("worker " + CompletableFuture.supplyAsync(group::isLeader).join());
        }));
        started.join();

        group.close();

        assertThat(roles).containsExactly("apply true", "read true", "worker false");
    }

    @Test
    void withoutALeadershipListenerAClosingLeaderLeadsUntilItsCommandsHaveCompleted() throws Exception {
        RaftGroup<Words> group = start(new Members("n1").builder("n1", data).state(Words::new));
        CountDownLatch gate = newGate();
        get(group.read(state -> state.gate = gate));
        CompletableFuture<byte[]> order = propose(group, "order=1");
        CompletableFuture<Void> closed = CompletableFuture.runAsync(group::close);
        await(() -> group.propose(command("probe=1"), Duration.ZERO)
                .handle((result, failure) -> failure.getMessage().contains("closed"))
                .join());

        assertThat(group.isLeader()).isTrue();
        gate.countDown();
        get(order);
        get(closed);
    }
}
