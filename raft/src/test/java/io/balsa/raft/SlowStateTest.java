package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.health.FindingLog;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** States that block or fail, and what their group does meanwhile. */
class SlowStateTest extends GroupFixture {
    private final Members members = new Members("n1");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderWhoseStateBlocksFromItsFirstCallKeepsReplicating(boolean inARead) throws Exception {
        Members two = new Members("n1", "n2");
        List<RaftGroup<Words>> groups = two.addresses.keySet().stream()
                .map(id -> start(two.withoutHandover(id, data).state(Words::new)))
                .toList();
        RaftGroup<Words> leader = leaderOf(groups);
        RaftGroup<Words> follower = groups.get(1 - groups.indexOf(leader));
        CountDownLatch gate = newGate();
        CompletableFuture<?> blocked = leader.read(state -> {
            state.gate = gate;
            return inARead ? state.apply(command("read=1")) : null;
        });
        for (String price : List.of("3", "4")) {
            await(() -> inARead || blocked.isDone());
            // Without a session, whose opening would wait for the state.
            CompletableFuture<?> unused = leader.client().propose(command("tea=" + price), TIMEOUT, false);
            await(() -> price.equals(get(follower.read(state -> state.words.get("tea")))));
        }
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    @Tag("slow")
    void blockedGroupsHoldUpOnlyThemselvesAndAreNamed() throws Exception {
        Queue<String> warnings = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(FindingLog.class);
        log.addAppender(appender);
        open.add(() -> log.detachAppender(appender));
        RaftGroups host = members.addTo(RaftGroups.builder("n1")).inMemory().open();
        open.add(host);
        CountDownLatch gate = newGate();
        for (int i = 0; i <= Runtime.getRuntime().availableProcessors(); i++) {
            Words blocked = new Words();
            blocked.gate = gate;
            CompletableFuture<?> unused =
                    host.start("blocked" + i, () -> blocked).propose(command("tea=3"));
        }
        await(() -> warnings.stream()
                .anyMatch(line -> line.startsWith("group 'blocked0': node n1 has been applying commands for")));
        get(propose(host.start("other", Words::new), "tea=3"));
    }

    @Test
    void onlyAQuickStateIsReadOnTheCallingThread() throws Exception {
        RaftGroup<Words> quick = start(members.builder("n1", data).quickState().state(Words::new));
        get(propose(quick, "tea=3"));
        // The node's thread serves a read that arrives while the state is in use.
        await(() -> isReadByCaller(quick));
        quick.close();
        RaftGroup<Words> usual = start(members.builder("n1", data).state(Words::new));
        assertThat(get(propose(usual, "tea=4"))).isEqualTo(command("3"));
        assertThat(isReadByCaller(usual)).isFalse();
    }

    private static boolean isReadByCaller(RaftGroup<Words> group) throws Exception {
        Thread reader = get(group.read(ReadConsistency.LOCAL, state -> Thread.currentThread()));
        return reader.equals(Thread.currentThread());
    }

    @Test
    void closeWaitsForTheCurrentCommandAndAppliesNoOther() throws Exception {
        Words state = new Words();
        RaftGroup<Words> group = members.builder("n1", data)
                .requestTimeout(Duration.ofMillis(1))
                .withoutSnapshotOnClose()
                .state(() -> state)
                .start();
        open.add(group);
        get(group.propose(command("first=1"), TIMEOUT));
        long before = state.index;
        state.gate = newGate();
        // Without a session these are not retried, so they fail as soon as the node stops.
        List<? extends CompletableFuture<?>> calls = IntStream.range(0, 100)
                .mapToObj(i -> group.client().propose(command(i + "=1"), TIMEOUT, false))
                .toList();
        await(() -> group.status().commitIndex() >= before + 100 && state.index > before);
        FutureTask<Integer> closing = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            group.close();
            return state.words.size();
        });
        new Thread(closing).start();
        await(() -> calls.get(99).isDone());
        state.gate.countDown();
        assertThat(closing.get()).isEqualTo(2);
    }

    /** A state machine without content that runs an action when it is restored. */
    private static final class Restoring implements StateMachine {
        private final StateMachine machine = new ReplicatedStateMachine<>(Words::new);
        private final Callable<?> onRestore;

        Restoring(Callable<?> onRestore) {
            this.onRestore = onRestore;
        }

        @Override
        public byte[] apply(LogEntry entry) {
            return machine.apply(entry);
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(query);
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            return machine.cutSnapshot();
        }

        @Override
        public void restore(InputStream input) throws IOException {
            try {
                onRestore.call();
            } catch (Exception e) {
                throw new IOException(e.getMessage(), e);
            }
            machine.restore(input);
        }
    }

    private RaftGroups hostWithSnapshot() throws Exception {
        RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                .dataDirectory(data)
                .options(raft -> raft.compaction(new CompactionPolicy(1 << 30, 1, 0)))
                .open();
        open.add(host);
        try (RaftGroup<Words> group = host.start("a", Words::new)) {
            await(() -> group.status().snapshotIndex() > 0);
        }
        return host;
    }

    @Test
    void aFailureOfTheApplicationIsNoCorruptSnapshot() throws Exception {
        RaftGroups host = hostWithSnapshot();
        assertThatThrownBy(() -> host.startMachine("a", new Restoring(() -> {
                    throw new IOException("No space left on device");
                })))
                .hasMessageContainingAll(
                        "group 'a' of node n1: the application's state failed", "No space left on device")
                .message()
                .doesNotContain("damaged", "discard");
        get(propose(host.start("a", Words::new), "tea=3"));
    }

    @Test
    void aSlowRestoreDoesNotHoldUpTheStartOfAnotherGroup() throws Exception {
        RaftGroups host = hostWithSnapshot();
        FutureTask<RaftGroup<Words>> other = new FutureTask<>(() -> host.start("b", Words::new));
        host.startMachine("a", new Restoring(() -> {
            new Thread(other).start();
            return other.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }));
        get(propose(other.get(), "tea=3"));
    }

    @Test
    void theAdviceForACorruptSnapshotNamesNoCommandOfTheServer() throws Exception {
        RaftGroups host = hostWithSnapshot();
        try (Stream<Path> snapshots = Files.list(data.resolve("group-a/snapshots"))) {
            for (Path snapshot : snapshots.toList()) {
                Files.move(
                        snapshot,
                        snapshot.resolveSibling("00000000000000000099-1.snapshot.damaged-1"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
        assertThatThrownBy(() -> host.start("a", Words::new))
                .hasMessageContaining("leave the data directory in place")
                .message()
                .doesNotContain("balsa data");
    }
}
