package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.reads.ConcurrentReads;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A slow query runs once, and a member that is stuck in other work is left. */
@Tag("slow")
class SlowQueryTest extends GroupFixture {
    private static final byte[] QUICK = {0};
    private static final byte[] SLOW = {1};
    private static final byte[] OVERDUE = {2};

    private enum State {
        STORE,
        CONCURRENT_STORE,
        STATE_MACHINE
    }

    private final Members members = new Members("n1", "n2", "n3");
    private final CountDownLatch gate = newGate();
    /** The members that have begun the slow query. */
    private final List<String> runs = new CopyOnWriteArrayList<>();

    private byte[] execute(String id, byte[] query) {
        if (query[0] == SLOW[0]) {
            runs.add(id);
        }
        try {
            if (query[0] != QUICK[0]) {
                gate.await();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return command(id);
    }

    private final class Store extends WordStore implements Queryable {
        private final String id;
        private final State state;

        Store(Path directory, String id, State state) throws IOException {
            super(directory);
            this.id = id;
            this.state = state;
        }

        @Override
        public boolean isConcurrent() {
            return state == State.CONCURRENT_STORE;
        }

        @Override
        public byte[] query(byte[] query) {
            return execute(id, query);
        }
    }

    private final class Machine implements StateMachine {
        private final StateMachine words = new ReplicatedStateMachine<>(Words::new);
        private final String id;

        Machine(String id) {
            this.id = id;
        }

        @Override
        public byte[] apply(LogEntry entry) {
            return words.apply(entry);
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(execute(id, query));
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            return words.cutSnapshot();
        }

        @Override
        public void restore(InputStream input) throws IOException {
            words.restore(input);
        }
    }

    private RaftGroup<?> start(String id, State state) {
        RaftGroup.Builder<Void> builder = members.withoutHandover(id, data);
        return state == State.STATE_MACHINE
                ? start(builder.stateMachine(new Machine(id)))
                : start(builder.diskState(directory -> new Store(directory, id, state)));
    }

    @Test
    void aMemberWhoseReadThreadsAllHangSendsQueriesElsewhere() throws Exception {
        RaftGroup<?> hung = members.addresses.keySet().stream()
                .<RaftGroup<?>>map(id -> start(id, State.CONCURRENT_STORE))
                .toList()
                .get(0);
        hung.awaitReady(TIMEOUT);
        for (int i = 0; i < ConcurrentReads.THREADS; i++) {
            CompletableFuture<?> unused = hung.read(any -> execute("n1", SLOW));
        }
        await(() -> runs.size() == ConcurrentReads.THREADS);
        await(() -> {
            // A client that lives longer learns the other members, and is served by them.
            try (RaftGroupClient ofHung =
                    RaftGroupClient.builder(members.addresses.get("n1")).open()) {
                return get(ofHung.query(ReadConsistency.LOCAL, Duration.ofSeconds(1), QUICK)
                                .handle((answer, failure) -> String.valueOf(failure)))
                        .contains("all threads hang");
            }
        });
        RaftGroupClient ofAll = RaftGroupClient.builder(
                        members.addresses.values().toArray(String[]::new))
                .requestTimeout(TIMEOUT)
                .open();
        open.add(ofAll);
        assertThat(get(ofAll.query(QUICK))).isNotEqualTo(command("n1"));
    }

    @ParameterizedTest
    @CsvSource({"STORE, true", "CONCURRENT_STORE, true", "STATE_MACHINE, true", "STORE, false"})
    void aSlowQueryRunsOnceAcrossALeaderChange(State state, boolean isRemote) throws Exception {
        List<RaftGroup<?>> groups = members.addresses.keySet().stream()
                .<RaftGroup<?>>map(id -> start(id, state))
                .toList();
        RaftGroupClient client = RaftGroupClient.builder(
                        members.addresses.values().toArray(String[]::new))
                .requestTimeout(TIMEOUT)
                .open();
        open.add(client);
        get(client.propose(command("tea=3")));
        RaftGroup<?> leader =
                groups.stream().filter(RaftGroup::isLeader).findFirst().orElseThrow();
        RaftGroup<?> next = groups.get((groups.indexOf(leader) + 1) % 3);
        String id = leader.id().value();

        CompletableFuture<byte[]> slow = isRemote ? client.query(SLOW) : leader.read(any -> execute(id, SLOW));
        await(() -> !runs.isEmpty());
        // Outlasts an attempt of the slow query.
        CompletableFuture<?> overdue =
                leader.read(ReadConsistency.LOCAL, Duration.ofMillis(2_500), any -> execute(id, OVERDUE));
        assertThat(get(client.query(QUICK))).isNotEmpty();
        assertThatThrownBy(() -> get(overdue)).hasCauseInstanceOf(NotAppliedException.class);
        get(next.transferLeadership(next.id()));
        get(client.propose(command("tea=4")));
        gate.countDown();

        assertThat(get(slow)).isEqualTo(command(id));
        for (RaftGroup<?> group : groups) {
            get(group.read(any -> "behind any retry"));
        }
        assertThat(runs).containsExactly(id);
    }
}
