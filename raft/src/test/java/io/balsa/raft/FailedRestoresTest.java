package io.balsa.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StateMachine;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores that fail or were a mistake, on encrypted hosts. Group {@code a} is live, and the backup of {@code b} has the word {@code legacy}. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class FailedRestoresTest {
    private static final List<String> ONE = List.of("n1");
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final String UNSUPPORTED = "unsupported format";

    private final Map<String, String> addresses = new Members("n1", "n2", "n3", "n4").addresses;
    private final Map<String, RaftGroups> hosts = new TreeMap<>();
    private final Set<String> openStores = ConcurrentHashMap.newKeySet();
    private volatile LegacyReader onLegacy = host -> {};
    private volatile Consumer<GroupSetup> onSetup = group -> {};
    private List<String> listed;
    private Duration timeout = TestTimeouts.DEFAULT;

    @TempDir
    Path data;

    enum Kind {
        MEMORY,
        DISK
    }

    /** Runs when a host opens a state with that word. */
    private interface LegacyReader {
        void read(String host) throws IOException, InterruptedException;
    }

    private void check(String host, String text) throws IOException {
        try {
            if (text.contains("legacy")) {
                onLegacy.read(host);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static void failIf(boolean fails) throws IOException {
        if (fails) {
            throw new IOException(UNSUPPORTED);
        }
    }

    private final class InMemory implements ReplicatedState, Supplier<String> {
        private final String host;
        private String text = "";

        InMemory(String host) {
            this.host = host;
        }

        @Override
        public byte[] apply(byte[] command) {
            text = (text + " " + new String(command, ISO_8859_1)).strip();
            return command;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeUTF(text);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            text = input.readUTF();
            check(host, text);
        }

        @Override
        public String get() {
            return text;
        }
    }

    private final class OnDisk extends WordStore implements Supplier<String> {
        private final String replica;

        OnDisk(String host, String group, Path directory) throws IOException {
            super(directory);
            check(host, get());
            replica = host + "/" + group;
            assertThat(openStores.add(replica))
                    .as("a member has one open store")
                    .isTrue();
        }

        @Override
        public String get() {
            return String.join(" ", words);
        }

        @Override
        public void close() {
            openStores.remove(replica);
        }
    }

    @AfterEach
    void closeAll() {
        hosts.values().forEach(RaftGroups::close);
    }

    private void close(String... ids) {
        Stream.of(ids).map(hosts::remove).filter(Objects::nonNull).forEach(RaftGroups::close);
    }

    private RaftGroups open(String id) {
        close(id);
        RaftGroups.Builder builder = RaftGroups.builder(id)
                .member(id, addresses.get(id))
                .dataDirectory(data.resolve(id))
                .encryption("5a".repeat(32))
                .requestTimeout(timeout)
                .options(raft -> raft.handoverTimeout(Duration.ZERO))
                .eachGroup(group -> {
                    if (Kind.valueOf(group.properties().getOrDefault("kind", "MEMORY")) == Kind.DISK) {
                        group.diskState(directory -> new OnDisk(id, group.name(), directory));
                    } else {
                        group.state(() -> new InMemory(id));
                    }
                    onSetup.accept(group);
                });
        listed.forEach(other -> builder.member(other, addresses.get(other)));
        hosts.put(id, builder.open());
        return hosts.get(id);
    }

    /** Group {@code a} has {@code tea} in its backup, and then gets {@code buttermilk}. */
    private RaftGroups start(List<String> ids, Kind ofA, Kind ofB) {
        listed = ids;
        ids.forEach(this::open);
        RaftGroups n1 = hosts.get("n1");
        n1.create("a", ids, Map.of("kind", ofA.name())).join();
        n1.create("b", ONE, Map.of("kind", ofB.name())).join();
        add("n1", "a", "tea");
        add("n1", "b", "legacy");
        n1.backup(data).join();
        n1.delete("b").join();
        add("n1", "a", "buttermilk");
        assertAllServe("tea buttermilk");
        return n1;
    }

    private RaftGroup<Object> replica(String host, String group) {
        return await().until(() -> hosts.get(host).group(group, Object.class), Optional::isPresent)
                .orElseThrow();
    }

    private void add(String host, String group, String word) {
        replica(host, group).propose(Words.command(word)).join();
    }

    private void assertServes(String host, String text) {
        assertThat(replica(host, "a")
                        .read(state -> ((Supplier<?>) state).get().toString())
                        .join())
                .isEqualTo(text);
    }

    private void assertAllServe(String text) {
        await().untilAsserted(() ->
                hosts.keySet().forEach(id -> assertThat(problems(id)).isEmpty()));
        for (String id : hosts.keySet()) {
            await().until(() -> replica(id, "a").status().voters().size() == hosts.size());
            assertServes(id, text);
        }
    }

    private String problems(String host) {
        return String.join("\n", hosts.get(host).hosts().problems());
    }

    private void awaitProblem(String host, String text) {
        await().untilAsserted(() -> assertThat(problems(host)).contains(text));
    }

    private CompletableFuture<Void> restore(String host, String source) {
        return hosts.get(host).restore("a", data.resolve(source));
    }

    private static void assertFails(CompletableFuture<Void> call, Class<? extends Throwable> type, String why) {
        assertThatThrownBy(call::join).hasCauseInstanceOf(type).hasMessageContaining(why);
    }

    /** Returns the latch that opens when the application hangs. */
    private CountDownLatch hangUntil(CountDownLatch release) {
        CountDownLatch hangs = new CountDownLatch(1);
        onLegacy = host -> {
            hangs.countDown();
            release.await();
        };
        return hangs;
    }

    @ParameterizedTest
    @EnumSource
    void aBackupThatDoesNotOpenLeavesTheGroupAsItIs(Kind kind) {
        start(THREE, kind, kind);
        onLegacy = host -> failIf(true);
        assertFails(restore("n1", "b.backup"), NotAppliedException.class, UNSUPPORTED);
        assertThat(hosts.get("n1").group("a", Object.class)).isPresent();
        assertThat(data.resolve("n1/restores/group-a").toFile().list()).containsExactly("failure");

        // The failed order must not succeed later.
        onLegacy = host -> {};
        open("n1");
        assertThat(problems("n1")).contains(UNSUPPORTED);
        THREE.forEach(id -> assertServes(id, "tea buttermilk"));

        restore(kind == Kind.DISK ? "n1" : "n2", "a.backup").join();
        assertAllServe("tea");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aBackupOfAnotherKindOfStateIsRejected(Kind kind) throws IOException {
        start(ONE, kind, kind == Kind.DISK ? Kind.MEMORY : Kind.DISK);
        assertFails(restore("n1", "b.backup"), NotAppliedException.class, "the restored data is that of");
        assertFails(restore("n1", "n1/catalog"), NotAppliedException.class, "neither a backup nor");
        assertFails(restore("n1", "n1"), NotAppliedException.class, "in use");
        StoreDirectory.delete(data.resolve("n1/restores/group-a"));
        assertAllServe("tea buttermilk");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aRecoveryFromAReplicaThatDoesNotOpenLeavesTheOthers(Kind kind) {
        RaftGroups n1 = start(THREE, kind, kind);
        restore("n1", "b.backup").join();
        assertAllServe("legacy");
        onLegacy = host -> failIf(host.equals("n1"));
        assertFails(n1.recover("a"), NotAppliedException.class, UNSUPPORTED);
        assertServes("n2", "legacy");
    }

    @ParameterizedTest
    @EnumSource
    void theWrongBackupIsUndoneFromAHostThatWasDown(Kind kind) throws IOException {
        RaftGroups n1 = start(THREE, kind, kind);
        close("n3");
        restore("n1", "b.backup").join();
        add("n1", "a", "rice");
        awaitProblem("n2", "has 2 of the 3 voters");
        open("n3");
        assertAllServe("legacy rice");
        for (Path file : StoreDirectory.walk(data.resolve("n3/replaced/group-a/latest/logs"))) {
            if (Files.isRegularFile(file)) {
                assertThat(Files.readString(file, ISO_8859_1)).doesNotContain("buttermilk");
            }
        }

        restore("n3", "n3/replaced/group-a/latest").join();
        assertAllServe("tea buttermilk");
        THREE.forEach(
                id -> assertThat(data.resolve(id + "/replaced/group-a").toFile().list())
                        .containsExactlyInAnyOrder("latest", "earlier"));

        close("n2");
        n1.delete("a").join();
        open("n2");
        await().until(() -> THREE.stream().noneMatch(id -> Files.exists(data.resolve(id + "/replaced/group-a"))));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aBackupThatOpensOnOneHostIsReportedAndUndone(Kind kind) {
        start(THREE, kind, kind);
        onLegacy = host -> failIf(!host.equals("n1"));
        restore("n1", "b.backup").join();
        THREE.forEach(id -> awaitProblem(id, "group 'a'"));
        await().until(() -> Files.exists(data.resolve("n2/replaced/group-a/latest/group-a")));
        await().until(() -> hosts.get("n2").list().contains("a"));

        restore("n2", "n2/replaced/group-a/latest").join();
        assertAllServe("tea buttermilk");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void theFormerDataOutlastsRestoresThatFailAfterTheirTrial(Kind kind) {
        start(THREE, kind, kind);
        onSetup = group -> group.onStart(replica -> {
            throw new IllegalStateException(UNSUPPORTED);
        });
        for (int i = 0; i < 3; i++) {
            assertFails(restore("n1", "b.backup"), OutcomeUnknownException.class, UNSUPPORTED);
        }
        assertThat(problems("n1")).contains(UNSUPPORTED);
        awaitProblem("n2", "has 1 of the 3 voters");

        onSetup = group -> {};
        restore("n1", "n1/replaced/group-a/earlier").join();
        assertAllServe("tea buttermilk");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void anOpenerThatHangsIsReportedAndCancelledByTheNextRestore(Kind kind) throws InterruptedException {
        start(THREE, kind, kind);
        timeout = Duration.ofSeconds(10);
        open("n1");
        CountDownLatch hangs = hangUntil(new CountDownLatch(1));
        CompletableFuture<Void> hung = restore("n1", "b.backup");
        hangs.await();
        try (RaftGroupClient client = RaftGroupClient.builder(addresses.get("n1"))
                .group("a")
                .requestTimeout(TestTimeouts.DEFAULT)
                .open()) {
            client.propose(Words.command("rice")).join();
        }
        assertFails(hung, OutcomeUnknownException.class, "has not opened");
        assertThat(problems("n1")).contains("has not opened");
        assertServes("n2", "tea buttermilk rice");

        restore("n1", "a.backup").join();
        assertAllServe("tea");
    }

    @Test
    @Tag("full")
    void aSlowOpenerSucceedsAfterARestartAndATimeout() throws InterruptedException {
        start(ONE, Kind.DISK, Kind.DISK);
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch hangs = hangUntil(release);
        CompletableFuture<Void> interrupted = restore("n1", "b.backup");
        hangs.await();
        timeout = Duration.ofMillis(500);
        open("n1");
        assertFails(interrupted, OutcomeUnknownException.class, "the order stays");
        awaitProblem("n1", "has not opened");

        release.countDown();
        await().until(() -> problems("n1").isEmpty());
        timeout = TestTimeouts.DEFAULT;
        open("n1");
        assertAllServe("legacy");
    }

    @Test
    @Tag("full")
    void aReplicaThatCannotBeSetAsideIsNotErased() throws IOException {
        start(ONE, Kind.DISK, Kind.DISK);
        Path obstacle = Files.createFile(data.resolve("n1/replaced"));
        CompletableFuture<Void> unused = restore("n1", "b.backup");
        await().until(() -> hosts.get("n1").list().isEmpty());
        assertThat(problems("n1")).contains("waits for a restore");
        awaitProblem("n1", "can't set aside");
        close("n1");

        // As after a crash in the middle of the log's copy.
        Files.delete(obstacle);
        Files.createFile(
                Files.createDirectories(obstacle.resolve("group-a/latest/logs")).resolve("node.properties"));
        open("n1");
        await().until(() -> !Files.exists(data.resolve("n1/restores/a.group")));
        assertAllServe("legacy");
        restore("n1", "n1/replaced/group-a/latest").join();
        assertAllServe("tea buttermilk");
    }

    @Test
    @Tag("full")
    void dataThatIsDeletedAfterItsTrialStartsNoEmptyGroup() throws IOException {
        start(ONE, Kind.MEMORY, Kind.MEMORY);
        Path obstacle = Files.createFile(data.resolve("n1/replaced"));
        CompletableFuture<Void> call = restore("n1", "b.backup");
        await().until(() -> hosts.get("n1").list().isEmpty());
        StoreDirectory.delete(data.resolve("n1/restores/group-a"));
        Files.delete(obstacle);
        assertFails(call, OutcomeUnknownException.class, "was cancelled");

        restore("n1", "n1/replaced/group-a/latest").join();
        assertAllServe("tea buttermilk");
    }

    @Test
    void theOriginalDataOutlastsAWrongBackupThatTookACommand() {
        start(ONE, Kind.MEMORY, Kind.MEMORY);
        restore("n1", "b.backup").join();
        add("n1", "a", "rice");
        restore("n1", "a.backup").join();
        restore("n1", "n1/replaced/group-a/earlier").join();
        assertAllServe("tea buttermilk");
    }

    @Test
    void theTrialSetsUpItsStateAfterTheReplicaHasClosed() {
        start(ONE, Kind.DISK, Kind.DISK);
        onSetup = group -> assertThat(openStores).doesNotContain("n1/a");
        restore("n1", "a.backup").join();
        assertAllServe("tea");
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "a", "b"})
    void aPrebuiltMachineIsNotUsedUpByATrial(String name) {
        RaftGroups n1 = start(ONE, Kind.MEMORY, Kind.MEMORY);
        ReplicatedStateMachine<InMemory> prebuilt = new ReplicatedStateMachine<>(() -> new InMemory("n1"));
        onSetup = group -> group.stateMachine(prebuilt);
        n1.restore(name, data.resolve("a.backup")).join();
        assertThat(replica("n1", name).read(any -> prebuilt.state().get()).join())
                .isEqualTo("tea");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void theLastDataThatServedOutlastsRestoresThatExecuteNoCommand(Kind kind) {
        RaftGroups n1 = start(ONE, kind, kind);
        restore("n1", "a.backup").join();
        add("n1", "a", "rice");
        await().until(() -> Files.exists(data.resolve("n1/group-a/served")));
        // The commands that a recovery replays don't count.
        n1.recover("a").join();
        for (int i = 0; i < 4; i++) {
            assertThat(data.resolve("n1/group-a/served")).doesNotExist();
            replica("n1", "a").awaitReady(timeout);
            replica("n1", "a").snapshotNow().join();
            restore("n1", "b.backup").join();
        }
        restore("n1", "n1/replaced/group-a/oldest").join();
        assertAllServe("tea rice");
    }

    /** Takes the resource as it is constructed, and releases it if it is closed. */
    private StateMachine exclusiveMachine(Semaphore resource, StateMachine machine) {
        assertThat(resource.tryAcquire()).as("the resource is free").isTrue();
        Class<?>[] types = {StateMachine.class, AutoCloseable.class};
        return (StateMachine) Proxy.newProxyInstance(getClass().getClassLoader(), types, (self, method, arguments) -> {
            if (method.getName().equals("close")) {
                resource.release();
                return null;
            }
            try {
                return method.invoke(machine, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    @Test
    void aMachineWithAnExclusiveResourceIsTriedAndRestored() {
        RaftGroups n1 = start(ONE, Kind.MEMORY, Kind.MEMORY);
        Semaphore resource = new Semaphore(1);
        Map<String, ReplicatedStateMachine<InMemory>> machines = new ConcurrentHashMap<>();
        onSetup = group -> {
            machines.put("a", new ReplicatedStateMachine<>(() -> new InMemory("n1")));
            group.stateMachine(exclusiveMachine(resource, machines.get("a")));
        };
        Supplier<String> text = () ->
                replica("n1", "a").read(any -> machines.get("a").state().get()).join();
        n1.recover("a").join();
        assertThat(text.get()).isEqualTo("tea buttermilk");

        // The application releases what its running replica holds.
        resource.release();
        onLegacy = host -> failIf(true);
        assertFails(restore("n1", "b.backup"), NotAppliedException.class, UNSUPPORTED);
        assertThat(text.get()).isEqualTo("tea buttermilk");
    }

    @ParameterizedTest
    @EnumSource
    void aTrialAndTheStartAfterItShareOneSetup(Kind kind) {
        start(ONE, kind, kind);
        AtomicInteger setups = new AtomicInteger();
        onSetup = group -> setups.incrementAndGet();
        onLegacy = host -> failIf(true);
        assertFails(restore("n1", "b.backup"), NotAppliedException.class, UNSUPPORTED);
        restore("n1", "a.backup").join();
        assertAllServe("tea");
        assertThat(setups).hasValue(2);
    }

    @Test
    void aRecoveryWithoutASnapshotAppliesEachCommandOnce() {
        listed = ONE;
        RaftGroups n1 = open("n1");
        n1.create("a", ONE).join();
        add("n1", "a", "tea");
        n1.recover("a").join();
        assertAllServe("tea");
    }

    @Test
    @Tag("full")
    void aCopyOfAReplacedReplicaRebuildsItsDeletedGroup() throws IOException {
        RaftGroups n1 = start(THREE, Kind.DISK, Kind.DISK);
        restore("n1", "b.backup").join();
        Files.move(data.resolve("n1/replaced/group-a/latest"), data.resolve("copy"));
        n1.delete("a").join();
        restore("n1", "copy").join();
        assertAllServe("tea buttermilk");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aHostThatLeavesWithoutASubstituteCausesAWarning(boolean isAbandoned) {
        RaftGroups n1 = start(THREE, Kind.MEMORY, Kind.MEMORY);
        close("n3");
        restore("n1", "a.backup").join();
        (isAbandoned ? n1.hosts().abandon("n3") : n1.hosts().drain("n3")).join();
        assertAllServe("tea");
        await().until(() -> n1.hosts().warnings().toString().contains("has 2 of the 3 voters"));

        open("n4").join("a").join();
        await().until(() -> n1.hosts().warnings().isEmpty());
    }

    @Test
    @Tag("full")
    void aVoterThatIsRemovedOnPurposeCausesNoWarning() {
        RaftGroups n1 = start(THREE, Kind.MEMORY, Kind.MEMORY);
        restore("n1", "a.backup").join();
        assertAllServe("tea");
        replica("n1", "a")
                .changeMembers(new MembershipChange.Remove(NodeId.of("n3")))
                .join();
        await().until(() -> Files.notExists(data.resolve("n3/group-a")));
        assertThat(hosts.get("n3").hosts().warnings()).isEmpty();
        assertThat(n1.hosts().warnings()).isEmpty();
    }

    /** The disk is full before the backup is unpacked, before the trial, or only after it. */
    @ParameterizedTest
    @ValueSource(strings = {"unpacking", "trial", "replacement"})
    @Tag("full")
    void aFullDiskLosesNoData(String step) throws IOException, InterruptedException {
        Path disk = Files.createDirectory(data.resolve("n1"));
        assumeTrue(
                StoreRulesTest.run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()),
                "only root can mount a file system");
        try {
            start(THREE, Kind.DISK, Kind.DISK);
            Path ballast = disk.resolve("ballast");
            CompletableFuture<Void> call;
            if (step.equals("replacement")) {
                onLegacy = host -> fill(ballast, 256 << 10);
                call = restore("n1", "b.backup");
                awaitProblem("n1", "can't set aside");
                onLegacy = host -> {};
                Files.delete(ballast);
            } else {
                fill(ballast, step.equals("trial") ? 256 << 10 : 0);
                assertFails(restore("n1", "b.backup"), NotAppliedException.class, "disk");
                assertServes("n2", "tea buttermilk");
                Files.delete(ballast);
                call = restore("n1", "b.backup");
            }
            call.join();
            assertAllServe("legacy");
            restore("n1", "n1/replaced/group-a/latest").join();
            assertAllServe("tea buttermilk");
        } finally {
            closeAll();
            assertThat(StoreRulesTest.run("umount", disk.toString())).isTrue();
        }
    }

    private static void fill(Path file, long freeBytes) throws IOException {
        try (OutputStream output = Files.newOutputStream(file)) {
            byte[] page = new byte[4096];
            while (file.toFile().getUsableSpace() > freeBytes) {
                output.write(page);
            }
        }
    }

    /** Earlier versions leave the order of a replica that can't start. */
    @Test
    void anOrderWhoseReplicaNeverStartsGivesWayToAGoodBackup() throws IOException {
        start(ONE, Kind.DISK, Kind.DISK);
        Path order = data.resolve("n1/restores/a.group");
        // The trial saves the order, and each later start fails because that copy exists.
        onLegacy = host -> Files.copy(order, data.resolve("order"));
        assertFails(restore("n1", "b.backup"), OutcomeUnknownException.class, "did not start");
        close("n1");
        Files.copy(data.resolve("order"), order);

        open("n1");
        assertThat(problems("n1")).contains("has failed to start");
        restore("n1", "a.backup").join();
        assertAllServe("tea");
    }

    @Test
    @Tag("full")
    void aCorruptReplicaIsReplacedToo() throws IOException {
        start(ONE, Kind.DISK, Kind.DISK);
        close("n1");
        Files.writeString(data.resolve("n1/group-a/node.properties"), "corrupt");
        open("n1");
        assertThat(problems("n1")).contains("has failed to start");
        restore("n1", "a.backup").join();
        assertAllServe("tea");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n3", "n4"})
    @Tag("full")
    void theSuccessorOfAHostThatMissedTheRestoreBecomesAVoter(String successor) throws IOException {
        RaftGroups n1 = start(THREE, Kind.MEMORY, Kind.MEMORY);
        close("n3");
        restore("n1", "a.backup").join();
        StoreDirectory.delete(data.resolve("n3"));
        open(successor);
        n1.hosts().replace("n3", successor).join();
        assertAllServe("tea");
    }
}
