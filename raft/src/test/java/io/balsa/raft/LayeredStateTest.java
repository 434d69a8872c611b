package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.Verification;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member does for the state of a layer: trials of its snapshots, exclusive access, and its digest's version. */
class LayeredStateTest extends GroupFixture {
    private static final CompactionPolicy KEEP_ONE_ENTRY = new CompactionPolicy(64 << 20, 1_000_000, 1);

    private final Members members = new Members("n1");

    private RaftGroup.Builder<Void> member() {
        return members.builder("n1", data).options(raft -> raft.compaction(KEEP_ONE_ENTRY));
    }

    private RaftGroups host(CompactionPolicy policy) {
        RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                .dataDirectory(data.resolve("n1"))
                .options(raft -> Members.keepLeader(raft).compaction(policy))
                .requestTimeout(TIMEOUT)
                .open();
        open.add(host);
        return host;
    }

    private CompletableFuture<Void> gate() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        open.addFirst(() -> gate.complete(null));
        return gate;
    }

    /** Its snapshots are unreadable from a count of 3 on, and too large for a trial from 6. */
    private static CountingLayer faulty() {
        CountingLayer layer = corrected();
        layer.trial = (count, _) -> {
            if (count >= 3) {
                throw new StateLayerException("Team.ranking is lost", null);
            }
        };
        return layer;
    }

    private static CountingLayer corrected() {
        CountingLayer layer = new CountingLayer();
        layer.tooLargeFrom = 6;
        return layer;
    }

    /** Raises the count in one command, so that no seal takes a snapshot of the counts in between. */
    private static void send(RaftGroup<?> group, int count) {
        group.call(new byte[] {(byte) (count - 1)});
    }

    private static long countOf(RaftGroup<?> group) {
        return group.readShared(state -> ((AtomicLong) state).get());
    }

    private static List<String> findingsOf(RaftGroup<?> group) {
        return group.health().findings().stream()
                .filter(finding -> finding.part().equals("snapshot"))
                .map(Health.Finding::detail)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted", "in memory"})
    void eachSnapshotIsReadBackBeforeItReplacesTheLog(String storage) throws Exception {
        CountingLayer layer = new CountingLayer();
        layer.paddingBytes = 5 << 20;
        layer.trial = (_, padding) -> assertThat(padding.readAllBytes()).hasSize(layer.paddingBytes);
        RaftGroup<?> group = start((switch (storage) {
                    case "encrypted" -> member().encryption("5a".repeat(32));
                    case "in memory" ->
                        members.addTo(RaftGroup.builder("n1"))
                                .inMemory()
                                .options(raft -> raft.compaction(KEEP_ONE_ENTRY));
                    default -> member();
                })
                .state(layer));

        send(group, 3);
        get(group.snapshotNow());
        send(group, 1);
        long index = get(group.snapshotNow());

        assertThat(layer.tried.stream().distinct()).containsExactly(3L, 4L);
        await(() -> group.status().firstIndex() >= index);
    }

    @Test
    void theSnapshotOnCloseIsReadBackAndOnlyTheLiveStateLearnsOfARestore() {
        CountingLayer layer = new CountingLayer();
        try (RaftGroup<?> group = start(member().state(layer))) {
            send(group, 2);
        }
        assertThat(layer.tried).containsOnly(2L);
        assertThat(layer.restored).isEmpty();

        start(member().state(layer));

        assertThat(layer.restored).containsExactly(2L);
    }

    /** Leaves a directory whose trial has failed at a count of 3, and whose state has since become too large. */
    private void failAndGrow() {
        try (RaftGroup<?> group = start(member().state(faulty()))) {
            send(group, 3);
            assertThatThrownBy(() -> get(group.snapshotNow())).hasMessageContaining("Team.ranking is lost");
            send(group, 5);
        }
    }

    @Test
    void aFailedTrialKeepsTheLogAfterAReplayHasPassedTheSizeOfATrial() {
        failAndGrow();

        CountingLayer layer = faulty();
        RaftGroup<?> group = start(member().state(layer));

        assertThat(countOf(group)).isEqualTo(8);
        assertThatThrownBy(() -> get(group.snapshotNow())).hasMessageContaining("Team.ranking is lost");
        assertThat(layer.tried).containsExactly(3L);
        assertThat(group.status().snapshotIndex()).isZero();
        await(() -> findingsOf(group).toString().contains("Team.ranking is lost"));
    }

    @Test
    void aCorrectedBuildRepeatsTheFailedTrialInItsReplay() throws Exception {
        failAndGrow();

        CountingLayer layer = corrected();
        RaftGroup<?> group = start(member().state(layer));
        assertThat(countOf(group)).isEqualTo(8);
        long index = get(group.snapshotNow());

        assertThat(layer.tried).containsExactly(3L);
        await(() -> group.status().firstIndex() >= index && findingsOf(group).isEmpty());
    }

    @Tag("slow")
    @Test
    void aGroupThatIsTooLargeToRepeatItsTrialSendsNoBackupAndNamesTheRemedy() throws Exception {
        Path backups = Files.createDirectory(data.resolve("backups"));
        try (RaftGroups host = host(KEEP_ONE_ENTRY)) {
            RaftGroup<?> group = host.start("teams", faulty());
            send(group, 3);
        }
        CountingLayer smallerHeap = corrected();
        smallerHeap.tooLargeFrom = 0;
        RaftGroups host = host(KEEP_ONE_ENTRY);
        RaftGroup<?> group = host.start("teams", smallerHeap);
        RaftGroup<?> other = host.start("other", new CountingLayer());
        send(other, 3);

        Path file = data.resolve("n1/group-teams/failed-trial");
        await(() -> findingsOf(group).toString().contains("delete " + file));
        assertThat(findingsOf(group).toString()).contains("Team.ranking is lost", "MiB or more");
        assertThat(file).exists();
        assertThatThrownBy(() -> get(host.backup(backups))).hasMessageContaining("teams");
        assertThat(backups.resolve("teams.backup")).doesNotExist();
        assertThat(get(other.snapshotNow())).isPositive();
    }

    @Test
    void theGroupsOfAHostReadTheirSnapshotsBackOneAtATime() throws Exception {
        RaftGroups host = host(KEEP_ONE_ENTRY);
        CompletableFuture<Void> gate = gate();
        AtomicInteger running = new AtomicInteger();
        List<Integer> together = new CopyOnWriteArrayList<>();
        List<RaftGroup<?>> groups = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            CountingLayer layer = new CountingLayer();
            layer.trial = (_, _) -> {
                together.add(running.incrementAndGet());
                gate.join();
                running.decrementAndGet();
            };
            groups.add(host.start("g" + i, layer));
        }
        groups.forEach(group -> send(group, 1));

        List<CompletableFuture<Long>> snapshots =
                groups.stream().map(RaftGroup::snapshotNow).toList();
        await(() -> running.get() > 0);
        groups.forEach(group -> send(group, 1));
        assertThat(snapshots).noneMatch(CompletableFuture::isDone);
        gate.complete(null);

        get(CompletableFuture.allOf(snapshots.toArray(CompletableFuture[]::new)));
        assertThat(together).hasSizeGreaterThanOrEqualTo(12).containsOnly(1);
    }

    /** A log that is 64 MiB beyond its interval makes commands wait for a snapshot that is being written. */
    @Tag("slow")
    @Test
    void aFullLogHoldsUpNoCommandWhileATrialHangs() {
        RaftGroups host = host(new CompactionPolicy(1 << 20, 1_000_000, 1));
        CompletableFuture<Void> gate = gate();
        CountingLayer hanging = new CountingLayer();
        hanging.trial = (_, _) -> gate.join();
        List<RaftGroup<?>> groups = List.of(host.start("hangs", hanging), host.start("waits", new CountingLayer()));

        for (RaftGroup<?> group : groups) {
            IntStream.range(0, 150).forEach(_ -> group.call(new byte[512 << 10]));
            assertThat(countOf(group)).isEqualTo(150);
        }

        assertThat(hanging.tried).hasSize(1);
        assertThat(groups.getFirst().status().snapshotIndex()).isZero();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void aTrialThatFillsTheHeapEndsBeforeTheProcessDoes(String collector) throws Exception {
        Path output = data.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        collector,
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Underestimated.class.getName(),
                        data.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        open.add(process::destroyForcibly);

        int exitCode = process.waitFor();

        assertThat(output).content().contains("tried 1, counted 2, found []");
        assertThat(exitCode).isZero();
    }

    /** A state whose copy takes 256 MiB, although it estimates 8. */
    static final class Underestimated {
        private Underestimated() {}

        static void main(String[] args) {
            CountingLayer layer = new CountingLayer();
            layer.heapBytes = 8 << 20;
            layer.paddingBytes = 8 << 10;
            layer.trial = (_, padding) -> {
                List<byte[]> copy = new ArrayList<>();
                while (padding.read() >= 0) {
                    copy.add(new byte[32 << 10]);
                }
                throw new AssertionError(copy.size() + " arrays have fit");
            };
            RaftGroup.Builder<?> member = new Members("n1").builder("n1", Path.of(args[0]));
            try (RaftGroup<?> group =
                    member.requestTimeout(TIMEOUT).state(layer).start()) {
                send(group, 1);
                group.snapshotNow().join();
                send(group, 1);
                IO.println("tried " + layer.tried.getFirst() + ", counted " + countOf(group) + ", found "
                        + findingsOf(group));
                layer.trial = (_, _) -> {};
            }
        }
    }

    private static <T> CompletableFuture<T> onOwnThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(
                work, task -> Thread.ofPlatform().daemon().start(task));
    }

    @Test
    void anExclusiveFunctionRunsBesideNoReaderAndNoCommand() throws Exception {
        CountingLayer layer = new CountingLayer();
        RaftGroup<?> group = start(member().state(layer));
        send(group, 1);
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Long> lowest = onOwnThread(() -> {
            long seen = Long.MAX_VALUE;
            do {
                seen = Math.min(seen, group.readShared(ReadConsistency.LOCAL, it -> ((AtomicLong) it).get()));
            } while (!isOver.get());
            return seen;
        });

        for (int i = 0; i < 50; i++) {
            CompletableFuture<byte[]> command = group.propose(new byte[1]);
            layer.member.runExclusively(state -> {
                AtomicLong count = (AtomicLong) state.value();
                long before = count.getAndSet(-1);
                IntStream.range(0, 1_000).forEach(_ -> Thread.onSpinWait());
                return count.getAndSet(before);
            });
            get(command);
        }
        isOver.set(true);

        assertThat(get(lowest)).isPositive();
        assertThat(countOf(group)).isEqualTo(51);
    }

    @Test
    void anExclusiveFunctionFailsOnlyItsCallerAndNeverRunsAfterAClose() {
        CountingLayer layer = new CountingLayer();
        RaftGroup<?> group = start(member().state(layer));

        assertThatThrownBy(() -> layer.member.runExclusively(_ -> {
                    throw new StackOverflowError("planted");
                }))
                .hasMessage("planted");
        send(group, 1);
        group.close();

        assertThatThrownBy(() -> layer.member.runExclusively(_ -> 0)).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void aCallerThatIsInterruptedWaitsForAnExclusiveFunctionThatHasBegun() {
        CountingLayer layer = new CountingLayer();
        send(start(member().state(layer)), 1);
        Thread caller = Thread.currentThread();

        String result = layer.member.runExclusively(_ -> {
            caller.interrupt();
            await(() -> caller.getState() == Thread.State.WAITING);
            return "undone";
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isEqualTo("undone");
    }

    @Test
    void aMemberWithAnotherDigestFormatIsNotCompared() throws Exception {
        Members three = new Members("n1", "n2", "n3");
        List<RaftGroup<?>> groups = new ArrayList<>();
        for (String id : three.addresses.keySet()) {
            CountingLayer layer = new CountingLayer();
            layer.digestVersion = id.equals("n3") ? 2 : 1;
            groups.add(start(three.withoutHandover(id, data).state(layer)));
        }
        groups.forEach(group -> group.awaitReady(TIMEOUT));

        List<Verification.Member> result =
                get(groups.getFirst().verify(TIMEOUT)).members();

        assertThat(result)
                .extracting(Verification.Member::status)
                .containsExactly(
                        Verification.Status.AGREES, Verification.Status.AGREES, Verification.Status.NOT_COMPARED);
        assertThat(result.getLast().detail()).contains("digest format 2", "digest format 1");
    }
}
