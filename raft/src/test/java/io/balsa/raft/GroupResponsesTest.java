package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.replica.GroupMachine;
import io.balsa.raft.internal.group.verify.VerifiedMachine;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pushed answers and large results, on their way from an application's state machine to its callers. */
class GroupResponsesTest extends GroupFixture {
    private final Members members = new Members("n1", "n2");
    private final List<Consumer<byte[]>> allWatches = new CopyOnWriteArrayList<>();

    /** Pushes each command to its watches. Its first byte is the size of its result in MiB. */
    private final class Broadcast implements StateMachine {
        private final StateMachine snapshots = new ReplicatedStateMachine<>(Words::new);
        private final List<Consumer<byte[]>> watches = new CopyOnWriteArrayList<>();

        @Override
        public byte[] apply(LogEntry entry) {
            if (entry.type() != EntryType.COMMAND) {
                return null;
            }
            watches.forEach(watch -> watch.accept(entry.payload()));
            return new byte[entry.payload()[0] << 20];
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(query);
        }

        @Override
        public void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
            watches.add(answers);
            allWatches.add(answers);
            CompletableFuture<?> unused = reply.whenComplete((last, failure) -> allWatches.remove(answers));
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            return snapshots.cutSnapshot();
        }

        @Override
        public void restore(InputStream input) throws IOException {
            snapshots.restore(input);
        }
    }

    private RaftGroup<Broadcast> start(String id, boolean isHosted) {
        if (!isHosted) {
            return start(members.withoutHandover(id, data).stateMachine(new Broadcast()));
        }
        RaftGroups host = members.addTo(RaftGroups.builder(id))
                .dataDirectory(data.resolve(id))
                .options(raft -> Members.keepLeader(raft).handoverTimeout(Duration.ZERO))
                .requestTimeout(TIMEOUT)
                .open();
        open.add(host);
        return host.startMachine("group", new Broadcast());
    }

    /** Returns the leader, then the follower. */
    private List<RaftGroup<Broadcast>> startPair(boolean isHosted) {
        List<RaftGroup<Broadcast>> pair = List.of(start("n1", isHosted), start("n2", isHosted));
        int leader = pair.indexOf(leaderOf(pair));
        return List.of(pair.get(leader), pair.get(1 - leader));
    }

    @ParameterizedTest(name = "in RaftGroups: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aWatchGetsEachChangeUntilItIsGivenUp(boolean isHosted) throws Exception {
        for (RaftGroup<Broadcast> member : startPair(isHosted)) {
            get(member.propose(new byte[1]));
            for (ReadConsistency level : ReadConsistency.values()) {
                // No command of an earlier round is left to apply.
                get(member.read(state -> true));
                List<Byte> heard = new CopyOnWriteArrayList<>();
                CompletableFuture<?> watch =
                        member.client().watch(level, 0, new byte[1], TIMEOUT, answer -> heard.add(answer.answer()[1]));
                await(() -> !allWatches.isEmpty() || watch.isDone());
                assertThat(watch).isNotDone();

                for (byte change = 1; change <= 3; change++) {
                    get(member.propose(new byte[] {0, change}));
                }
                await(() -> heard.size() >= 3);
                assertThat(heard).map(Byte::intValue).containsExactly(1, 2, 3);
                member.client().giveUp(watch, "the test has heard enough");
                await(allWatches::isEmpty);
            }
        }
    }

    /** An inherited default would silently replace the application's method. */
    @ParameterizedTest
    @ValueSource(classes = {GroupMachine.class, VerifiedMachine.class})
    void aWrapperOverridesEachMethodOfAStateMachine(Class<?> wrapper) {
        assertThat(wrapper.getMethods()).noneMatch(method -> method.getDeclaringClass() == StateMachine.class);
    }

    @ParameterizedTest(name = "in RaftGroups: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aBurstOfLargeResultsReachesEachKindOfCaller(boolean isHosted) throws Exception {
        for (RaftGroup<Broadcast> member : startPair(isHosted)) {
            proposeBurst(member::propose);
        }
        RaftGroupClient.Builder outside =
                RaftGroupClient.builder(members.addresses.get("n1")).requestTimeout(TIMEOUT);
        try (RaftGroupClient client = (isHosted ? outside.group("group") : outside).open()) {
            proposeBurst(client::propose);
        }
    }

    private static void proposeBurst(Function<byte[], CompletableFuture<byte[]>> propose) {
        // Small results say nothing about the next ones.
        Stream.generate(() -> propose.apply(new byte[] {0})).limit(100).toList().forEach(CompletableFuture::join);
        List<CompletableFuture<Integer>> sizes = Stream.generate(
                        () -> propose.apply(new byte[] {1}).thenApply(result -> result.length))
                .limit(40)
                .toList();
        assertThat(sizes).allSatisfy(size -> assertThat(get(size)).isEqualTo(1 << 20));
    }
}
