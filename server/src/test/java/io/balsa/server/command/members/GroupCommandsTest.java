package io.balsa.server.command.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.health.FindingLog;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** The operators' commands, against the groups of an application. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class GroupCommandsTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final String KEY = "5a".repeat(32);

    @TempDir
    Path temporary;

    private final Map<String, String> addresses = new HashMap<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    private interface Words {
        List<String> words();
    }

    private static class InMemory implements ReplicatedState, Words {
        private final List<String> words = new ArrayList<>();

        @Override
        public List<String> words() {
            return List.copyOf(words);
        }

        @Override
        public byte[] apply(byte[] command) {
            words.add(new String(command, UTF_8));
            return command;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeUTF(String.join(" ", words));
        }

        @Override
        public void readState(DataInput input) throws IOException {
            words.addAll(List.of(input.readUTF().split(" ", -1)));
        }
    }

    /** Reaches its files only by a sync. One of them takes many chunks. */
    private static class OnDisk implements DiskState, Words {
        private static final byte[] BALLAST = "0123456".repeat(500_000).getBytes(UTF_8);

        private final Path directory;
        private final List<String> words = new ArrayList<>();
        private byte[] position;

        OnDisk(Path directory) throws IOException {
            this.directory = directory;
            if (Files.exists(directory.resolve("words"))) {
                List<String> lines = Files.readAllLines(directory.resolve("words"));
                position = HexFormat.of().parseHex(lines.get(0));
                words.addAll(lines.subList(1, lines.size()));
                assertThat(directory.resolve("more/ballast")).hasBinaryContent(BALLAST);
            }
        }

        @Override
        public List<String> words() {
            return List.copyOf(words);
        }

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) {
            commands.forEach(command -> words.add(new String(command.bytes(), UTF_8)));
            position = newPosition;
            return Collections.nCopies(commands.size(), null);
        }

        @Override
        public void sync() throws IOException {
            write(directory);
        }

        @Override
        public void checkpoint(Path target) throws Exception {
            write(target);
        }

        private void write(Path target) throws IOException {
            Files.write(Files.createDirectories(target.resolve("more")).resolve("ballast"), BALLAST);
            Files.writeString(
                    target.resolve("words"), HexFormat.of().formatHex(position) + "\n" + String.join("\n", words));
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T keep(T part) {
        open.push(part);
        return part;
    }

    private String address(String id) {
        return addresses.computeIfAbsent(id, any -> "127.0.0.1:" + LocalPorts.free());
    }

    private RaftGroup.Builder<Void> builder(String clusterId, String id) {
        return RaftGroup.builder(id)
                .clusterId(clusterId)
                .member("n1", address("n1"))
                .member(id, address(id))
                .requestTimeout(WAIT)
                .dataDirectory(temporary.resolve(clusterId + "-" + id));
    }

    private RaftGroup<? extends Words> start(RaftGroup.Builder<Void> builder, boolean isOnDisk) {
        return isOnDisk
                ? keep(builder.diskState(OnDisk::new).start())
                : keep(builder.state(InMemory::new).start());
    }

    private RaftGroups host(String clusterId) {
        return keep(RaftGroups.builder("n1")
                .clusterId(clusterId)
                .member("n1", address("n1"))
                .requestTimeout(WAIT)
                .encryption(KEY)
                .dataDirectory(temporary.resolve(clusterId + "-n1"))
                .open());
    }

    private String config(String clusterId) throws IOException {
        Files.writeString(temporary.resolve("key"), KEY);
        return Files.writeString(
                        temporary.resolve(clusterId + ".yaml"),
                        "cluster: {id: " + clusterId + "}\nnode: {id: n1, data_directory: '"
                                + temporary.resolve(clusterId + "-n1")
                                + "'}\nnodes: [{id: n1, address: 127.0.0.1, port: "
                                + address("n1").substring("127.0.0.1:".length()) + "}]\nencryption: {key: '" + KEY
                                + "'}\n")
                .toString();
    }

    /** Runs a command against n1. The line has no quotes. */
    private Cli.Result balsa(String line, String... more) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(List.of(more));
        words.add("--cluster=" + address("n1"));
        if (!line.contains("--timeout")) {
            words.add("--timeout=1m");
        }
        return Cli.run(words);
    }

    private TlsOptions certificateOf(String id) {
        Path files = temporary.resolve("tls");
        return TlsOptions.of(
                files.resolve(id + ".pem"), files.resolve(id + "-key.pem"), files.resolve("authority.pem"));
    }

    private static void add(RaftGroup<?> group, String word) {
        group.propose(word.getBytes(UTF_8)).join();
    }

    private static List<String> words(RaftGroup<? extends Words> group) {
        return group.read(Words::words).join();
    }

    private static long token(RaftGroup<?> group) {
        CompletableFuture<Long> token = new CompletableFuture<>();
        group.onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                token.complete(fencingToken);
            }

            @Override
            public void stopped() {}
        });
        return token.join();
    }

    @Test
    void aGroupAndAHostReportTheirMetadataAndZones() {
        String warning = "the loss of zone 'west' (n1) would cost the quorum";
        Map<String, String> metadata = Map.of("zone", "west");
        assertThatThrownBy(() -> start(builder("one", "n1").metadata("n9", metadata), false))
                .hasMessageContaining("'n9' has metadata, but is not one of the members");
        try (RaftGroup<?> group = start(builder("one", "n1").metadata("n1", metadata), false)) {
            group.awaitReady(WAIT);
            assertThat(group.metadata()).isEqualTo(Map.of(group.id(), metadata));
            assertThat(balsa("member list").succeeded()).contains("zone=west");
            assertThat(group.health().findings()).asString().contains(warning);
        }

        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(FindingLog.class);
        logger.addAppender(log);
        keep(() -> logger.detachAppender(log));
        RaftGroups host = keep(RaftGroups.builder("n1")
                .member("n1", address("n1"))
                .metadata("n1", metadata)
                .dataDirectory(temporary.resolve("host"))
                .open());
        host.start("orders", InMemory::new).awaitReady(WAIT);
        assertThat(balsa("member list --group orders").succeeded()).contains("zone=west");
        await().untilAsserted(() -> {
            assertThat(balsa("health").succeeded()).containsOnlyOnce("group 'orders': " + warning);
            assertThat(log.list.toString()).contains("group 'orders': " + warning);
        });
    }

    @Test
    void membersAndTheLeaderChangeOverTls() {
        Cli.run("certificates", "create", "--directory=" + temporary.resolve("tls"), "n1=127.0.0.1", "n2=127.0.0.1")
                .succeeded();
        TlsOptions files = certificateOf("n1");
        String[] tls = {
            "--tls-ca=" + files.authority(),
            "--tls-cert=" + files.certificate().orElseThrow(),
            "--tls-key=" + files.key().orElseThrow()
        };
        add(start(builder("shop", "n1").tls(files), false), "tea");
        RaftGroup<? extends Words> second =
                start(builder("shop", "n2").tls(certificateOf("n2")).join(), false);

        assertThat(balsa("member add n2 " + address("n2"), tls).succeeded()).contains("the other members' list");
        balsa("member promote n2", tls).succeeded();
        assertThat(balsa("member list", tls).succeeded()).containsPattern("n2 +voter");
        balsa("health --wait 1m", tls).succeeded();
        assertThat(balsa("status", tls).out()).contains(address("n1"), address("n2"));
        // On a loaded machine the other voter may not take over in time.
        Awaitility.await()
                .atMost(WAIT)
                .until(() -> balsa("leader transfer --to n2", tls).out().contains("n2 leads now"));
        balsa("backup save " + temporary.resolve("backup"), tls).succeeded();
        balsa("member remove n1", tls).succeeded();
        assertThat(words(second)).containsExactly("tea");
        assertThat(balsa("status").out()).contains("this port takes only TLS", "--tls-cert");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aNewGenerationHasTheStateAndHigherTokens(boolean isOnDisk, boolean fromBackup) throws Exception {
        RaftGroup<? extends Words> former = start(builder("shop", "n1").encryption(KEY), isOnDisk);
        add(former, "tea");
        former.snapshotNow().join();
        add(former, "coffee");
        String config = config("shop-2");
        String backup = temporary.resolve("backup").toString();
        String key = "--key-file=" + temporary.resolve("key");
        if (fromBackup) {
            balsa("backup save", backup, key).succeeded();
            assertThat(Cli.run("backup", "inspect", backup, key).succeeded())
                    .contains(isOnDisk ? "on disk, in 2 files" : "in memory");
            add(former, "lost");
        }
        long formerIndex = former.status().lastIndex();
        closeAll();
        (fromBackup
                        ? Cli.run("backup", "restore", backup, key, "--config", config)
                        : Cli.run(
                                "recover",
                                "--from",
                                temporary.resolve("shop-n1").toString(),
                                "--config",
                                config,
                                "--yes"))
                .succeeded();

        assertThatThrownBy(() -> start(builder("shop-2", "n1").encryption(KEY), !isOnDisk))
                .hasMessageContaining("the restored data is that of");
        RaftGroup<? extends Words> first = start(builder("shop-2", "n1").encryption(KEY), isOnDisk);
        assertThat(token(first)).isGreaterThan(formerIndex + 1_000_000);
        add(first, "milk");
        first.close();
        first = start(builder("shop-2", "n1").encryption(KEY), isOnDisk);
        RaftGroup<? extends Words> second = start(builder("shop-2", "n2").join(), isOnDisk);
        balsa("member add n2 " + address("n2")).succeeded();
        balsa("member promote n2").succeeded();
        assertThat(words(first)).containsExactly("tea", "coffee", "milk").isEqualTo(words(second));
    }

    @Test
    void aHostListsItsGroupsAndRestoresOneBesideTheOthers() throws Exception {
        RaftGroups host = host("shop");
        RaftGroup<InMemory> teas = host.start("teas", InMemory::new);
        RaftGroup<OnDisk> coffees = host.startOnDisk("coffees", OnDisk::new);
        add(teas, "assam");
        add(coffees, "mocha");
        assertThat(balsa("status").succeeded()).containsPattern("coffees +n1 .*\nteas +n1 ");
        assertThat(balsa("status --group teas").succeeded()).containsPattern("n1 +leader");
        assertThat(balsa("status --group milk").out()).contains("has not started group 'milk'");
        String backup = temporary.resolve("backup").toString();
        for (String line :
                List.of("member list", "member add n2 127.0.0.1:1", "leader transfer", "backup save " + backup)) {
            Cli.Result result = balsa(line);
            assertThat(result.err()).as(line).contains("select one with --group");
            assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE.code());
        }
        balsa("backup save --plaintext --group coffees", backup).succeeded();
        add(coffees, "later");
        closeAll();

        String config = config("shop");
        assertThat(Cli.run("backup", "restore", backup, "--config", config).err())
                .contains("name the new group with --group");
        assertThat(Cli.run("backup", "restore", backup, "--config", config, "--group=coffees")
                        .err())
                .contains("give the group a new name");
        Cli.run("backup", "restore", backup, "--config", config, "--group=coffees-2")
                .succeeded();
        Cli.run(
                        "recover",
                        "--from",
                        temporary.resolve("shop-n1").toString(),
                        "--group=teas",
                        "--config",
                        config("other"),
                        "--yes")
                .succeeded();
        host = host("shop");
        RaftGroup<OnDisk> restored = host.startOnDisk("coffees-2", OnDisk::new);
        add(restored, "new");
        assertThat(words(restored)).containsExactly("mocha", "new");
        assertThat(words(host.startOnDisk("coffees", OnDisk::new))).containsExactly("mocha", "later");
        closeAll();
        assertThat(words(host("other").start("teas", InMemory::new))).containsExactly("assam");
    }

    private RaftGroups.Builder oneOfTwoHosts(String id) {
        return RaftGroups.builder(id)
                .clusterId("shop")
                .member("n1", address("n1"))
                .member("n2", address("n2"))
                .requestTimeout(WAIT)
                .encryption(KEY)
                .dataDirectory(temporary.resolve("shop-" + id))
                .eachGroup(group -> {
                    if (!group.name().equals("broken")) {
                        group.diskState(OnDisk::new);
                    }
                });
    }

    @Test
    void createdGroupsAreListedChangedAndRestored() throws Exception {
        RaftGroups n1 = keep(oneOfTwoHosts("n1").open());
        RaftGroups n2 = keep(oneOfTwoHosts("n2").open());
        n1.create("teas", List.of("n1")).join();
        n1.create("broken", List.of("n1")).join();
        add(n1.group("teas", OnDisk.class).orElseThrow(), "assam");
        assertThat(balsa("status").out())
                .containsPattern("teas +n1 ")
                .containsPattern("group 'broken' on .*has given it no state");
        n1.delete("broken").join();
        for (int round = 0; round < 2; round++) {
            balsa("member add --group teas n2 " + address("n2")).succeeded();
            balsa("member promote --group teas n2").succeeded();
            assertThat(balsa("status").succeeded()).contains("n1,n2").doesNotContain("broken");
            balsa("member remove --group teas n2").succeeded();
            Awaitility.await().atMost(WAIT).until(() -> n2.list().isEmpty());
        }
        String backup = temporary.resolve("backup").toString();
        balsa("backup save --plaintext --group teas", backup).succeeded();
        closeAll();

        String config = config("shop");
        assertThat(Cli.run("backup", "restore", backup, "--config", config, "--group=broken")
                        .err())
                .contains("has or had a group 'broken'");
        Cli.run("backup", "restore", backup, "--config", config, "--group=teas-2")
                .succeeded();
        assertThat(keep(oneOfTwoHosts("n1").open()).list()).containsExactly("teas", "teas-2");
        RaftGroups second = keep(oneOfTwoHosts("n2").open());
        second.join("teas-2").join();
        assertThat(words(second.group("teas-2", OnDisk.class).orElseThrow())).containsExactly("assam");
    }

    /** With their timeout of a day, these would outlast the test if they retried. */
    @Test
    void commandsOfACoordinationClusterFailAtOnce() {
        start(builder("shop", "n1"), false);
        for (String line : List.of(
                "kv get a", "kv put a b", "lock list", "lock run a true", "service list", "user list", "kv watch a")) {
            Cli.Result result = balsa(line.replaceFirst("(\\S+ \\S+)", "$1 --timeout=24h"));
            assertThat(result.err()).as(line).contains("takes no clients of a coordination cluster");
            assertThat(result.exitCode()).isNotZero();
        }
    }

    @Test
    void aChangeForAGroupNeverHitsACoordinationCluster() {
        try (ServedNode node = new NodePlace().start("orders", temporary.resolve("node"))) {
            assertThat(node.run("member", "add", "n2", "127.0.0.1:1", "--group=teas")
                            .err())
                    .contains("has no group 'teas'");
            assertThat(node.run("member", "list").succeeded()).doesNotContain("n2");
        }
    }

    @Test
    void aBackupPrefersAFollowerAndSparesTheLeaderAfterATimeout() {
        CountDownLatch released = new CountDownLatch(1);
        AtomicReference<String> fault = new AtomicReference<>("none");
        RaftGroup<? extends Words> leader = start(builder("shop", "n1"), true);
        RaftGroup<OnDisk> follower = keep(builder("shop", "n2")
                .join()
                .<OnDisk>diskState(directory -> new OnDisk(directory) {
                    @Override
                    public void verifyCheckpoint(Path checkpoint) throws Exception {
                        if (fault.get().equals("corrupt")) {
                            throw new IOException("checksum mismatch");
                        } else if (fault.get().equals("hangs")) {
                            released.await();
                        }
                    }
                })
                .start());
        open.push(released::countDown);
        add(leader, "tea");
        balsa("member add n2 " + address("n2")).succeeded();
        follower.awaitReady(WAIT);
        String backup = temporary.resolve("backup").toString();
        String both = "--cluster=" + address("n1") + "," + address("n2");
        assertThat(Cli.run("backup", "save", backup, both, "--timeout=1m").succeeded())
                .contains("from node n2");

        fault.set("corrupt");
        add(leader, "milk");
        assertThat(Cli.run("backup", "save", backup, "--cluster=" + address("n2"), "--timeout=1m")
                        .err())
                .contains("its checkpoint is corrupt", "checksum mismatch");
        assertThat(Cli.run("backup", "save", backup, both, "--timeout=1m").succeeded())
                .contains("from node n1");

        fault.set("hangs");
        assertThat(Cli.run("backup", "save", backup, both, "--timeout=4s").err())
                .contains("the leader was not asked");
    }

    @Test
    void aBackupDoesNotWaitForAStoreThatHangs() {
        CountDownLatch released = new CountDownLatch(1);
        RaftGroup<OnDisk> group = keep(builder("shop", "n1")
                .<OnDisk>diskState(directory -> new OnDisk(directory) {
                    @Override
                    public void checkpoint(Path target) throws Exception {
                        released.await();
                        super.checkpoint(target);
                    }
                })
                .start());
        open.push(released::countDown);
        add(group, "tea");
        String backup = temporary.resolve("backup").toString();
        assertThat(balsa("backup save --timeout=1s", backup).err()).contains("no node has sent a backup");
        released.countDown();
        add(group, "coffee");
        balsa("backup save", backup).succeeded();
        assertThat((Integer) Cli.run("backup", "inspect", backup, "--output=json")
                        .json()
                        .get("index"))
                .isEqualTo((int) group.status().lastApplied());
    }
}
