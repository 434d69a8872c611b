package io.balsa.server.command.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.storage.backup.ImportedStore;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator imports a database, and does the opposite of what backup.md and library.md say about restores. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class RestoreRulesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final String KEY = "5a".repeat(32);

    @TempDir
    Path temporary;

    private final Map<String, Integer> ports = new HashMap<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    /** Words in one file, which knows nothing of Balsa, and the position in another. */
    private static final class Store implements DiskState {
        private final Path directory;
        private String words = "";
        private byte[] position;

        Store(Path directory) throws IOException {
            this.directory = directory;
            if (Files.exists(directory.resolve("words"))) {
                words = Files.readString(directory.resolve("words"));
            }
            if (words.contains("legacy")) {
                throw new IOException("unsupported format");
            }
            if (Files.exists(directory.resolve("position"))) {
                position = Files.readAllBytes(directory.resolve("position"));
            }
        }

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) {
            commands.forEach(command -> words += " " + new String(command.bytes(), UTF_8));
            position = newPosition;
            return Collections.nCopies(commands.size(), null);
        }

        @Override
        public void sync() throws IOException {
            checkpoint(directory);
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.writeString(Files.createDirectories(target).resolve("words"), words);
            Files.write(target.resolve("position"), position);
        }

        @Override
        public void close() {}
    }

    /** The same words in memory. */
    private static final class Memory implements ReplicatedState {
        private String words = "";

        @Override
        public byte[] apply(byte[] command) {
            words += " " + new String(command, UTF_8);
            return words.getBytes(UTF_8);
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeUTF(words);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            words = input.readUTF();
        }
    }

    @BeforeEach
    void createDatabase() throws IOException {
        Files.writeString(Files.createDirectory(path("db")).resolve("words"), "tea");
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

    private Path path(String name) {
        return temporary.resolve(name);
    }

    private int port(String name) {
        return ports.computeIfAbsent(name, any -> LocalPorts.free());
    }

    private String address(String name) {
        return "127.0.0.1:" + port(name);
    }

    private Path config(String cluster, String id, boolean joins) throws IOException {
        return Files.writeString(
                path(id + ".yaml"),
                "cluster: {id: " + cluster + ", join: " + joins + "}\nnode: {id: " + id + ", data_directory: '"
                        + path(id)
                        + "', client_port: " + port("clients of " + id) + "}\nencryption: {key: '" + KEY + "'}\nnodes: "
                        + IDS.stream()
                                .map(each -> "{id: " + each + ", address: 127.0.0.1, port: " + port(each) + "}")
                                .toList());
    }

    /** Runs a command that makes the data directory of a node from a file or directory. */
    private Cli.Result make(String cluster, String id, String command, String source) throws IOException {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of(path(source).toString(), "--config=" + config(cluster, id, false)));
        return Cli.run(words);
    }

    private Cli.Result balsa(String line, String... at) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.add("--timeout=1m");
        words.add("--cluster=" + Stream.of(at).map(this::address).collect(Collectors.joining(",")));
        return Cli.run(words);
    }

    private RaftGroup.Builder<Store> member(String cluster, String id, List<String> listed) {
        RaftGroup.Builder<Void> builder = RaftGroup.builder(id);
        listed.forEach(each -> builder.member(each, address(each)));
        return builder.clusterId(cluster)
                .encryption(KEY)
                .requestTimeout(TestTimeouts.DEFAULT)
                .options(raft -> raft.handoverTimeout(Duration.ZERO))
                .dataDirectory(path(id))
                .diskState(Store::new);
    }

    private RaftGroup<Store> start(String id) {
        return keep(member("shop", id, IDS).start());
    }

    /** It lists only itself, and so serves at once. */
    private RaftGroup<Store> imported(String id) throws IOException {
        make("shop", id, "data import --from", "db").succeeded();
        return keep(member("shop", id, List.of(id)).start());
    }

    private RaftGroup<Store> joined(String id) {
        RaftGroup<Store> member = keep(member("shop", id, IDS).join().start());
        balsa("member add " + id + " " + address(id), "n1").succeeded();
        balsa("member promote " + id, "n1").succeeded();
        return member;
    }

    private RaftGroups host(String id) {
        return keep(
                hostBuilder(id).eachGroup(group -> group.diskState(Store::new)).open());
    }

    private RaftGroups.Builder hostBuilder(String id) {
        RaftGroups.Builder builder = RaftGroups.builder(id);
        IDS.forEach(each -> builder.member(each, address(each)));
        return builder.clusterId("shop")
                .encryption(KEY)
                .requestTimeout(TestTimeouts.DEFAULT)
                .dataDirectory(path(id));
    }

    private static String add(RaftGroup<Store> group, String word) {
        group.propose(word.getBytes(UTF_8)).join();
        return group.read(store -> store.words).join();
    }

    private static void awaitExclusion(Supplier<NodeStatus> node, String text) {
        Awaitility.await().untilAsserted(() -> assertThat(node.get().exclusion())
                .hasValueSatisfying(why -> assertThat(why.detail()).contains(text)));
    }

    @Test
    @Tag("full")
    void ofTwoImportsThatFollowTheirListsOnlyTheChosenOneGrows() throws IOException {
        List<RaftGroup<Store>> rivals = new ArrayList<>();
        for (String id : List.of("n1", "n2")) {
            make("shop", id, "data import --from", "db").succeeded();
            rivals.add(keep(member("shop", id, IDS).followMemberList().start()));
        }
        Awaitility.await().until(() -> rivals.stream()
                .allMatch(rival -> rival.status().exclusion().isPresent()));
        rivals.forEach(RaftGroup::close);

        Files.move(path("n2"), path("discarded"));
        List<RaftGroup<Store>> all = IDS.stream()
                .map(id -> keep(member("shop", id, IDS).followMemberList().start()))
                .toList();
        for (RaftGroup<Store> member : all) {
            Awaitility.await().until(() -> member.status().voters().size() == 3);
            String words = member.read(store -> store.words).join();
            assertThat(words).isEqualTo("tea");
        }
    }

    @Test
    void anImportedDatabaseReachesNewMembersAndBackups() throws Exception {
        assertThat(add(imported("n1"), "milk")).isEqualTo("tea milk");
        closeAll();
        start("n1");

        assertThat(add(joined("n2"), "salt")).isEqualTo("tea milk salt");
        assertThat(path("db").toFile().list()).containsExactly("words");
        balsa("backup save --plaintext " + path("backup"), "n2").succeeded();
        closeAll();
        make("shop-2", "n3", "backup restore", "backup").succeeded();
        assertThat(add(keep(member("shop-2", "n3", IDS).start()), "rice")).isEqualTo("tea milk salt rice");
        assertThatThrownBy(member("shop-2", "n2", IDS).join()::start).hasMessageContaining("belongs to cluster 'shop'");
    }

    @Test
    void anImportedStateInMemoryReachesBackupsAndAHostOfManyGroups() throws Exception {
        Memory loaded = new Memory();
        loaded.words = "tea";
        RaftGroup.Builder<Memory> builder =
                member("import", "n2", List.of("n2")).state(Memory::new);
        builder.importState(loaded);

        make("shop", "n1", "recover --yes --group=teas --from", "n2").succeeded();
        RaftGroups host = keep(hostBuilder("n1").open());
        assertThat(host.start("teas", Memory::new)
                        .propose("milk".getBytes(UTF_8))
                        .join())
                .asString(UTF_8)
                .isEqualTo("tea milk");
        closeAll();

        keep(builder.start()).awaitReady(TestTimeouts.DEFAULT);
        balsa("backup save --plaintext " + path("backup"), "n2").succeeded();
        closeAll();
        make("shop-2", "n3", "backup restore", "backup").succeeded();
        RaftGroup<Memory> restored =
                keep(member("shop-2", "n3", IDS).state(Memory::new).start());
        assertThat(restored.propose("rice".getBytes(UTF_8)).join())
                .asString(UTF_8)
                .isEqualTo("tea rice");
    }

    @Test
    void aProgramImportsOnceAndOnlyAsTheFirstMember() {
        RaftGroup.Builder<Store> builder = member("shop", "n1", List.of("n1"));
        builder.importStore(path("db"));

        assertThatThrownBy(() -> builder.importStore(path("db"))).hasMessageContaining("is not empty");
        assertThatThrownBy(() -> member("shop", "n2", IDS).join().importStore(path("db")))
                .hasMessageContaining("remove join()");
        assertThat(path("n2")).doesNotExist();
        assertThat(add(keep(builder.start()), "milk")).isEqualTo("tea milk");
    }

    @Tag("full")
    @Test
    void theListAddsAnEmptyNodeToAnImportedGroupButNoRival() {
        List<RaftGroup.Builder<Store>> builders = IDS.stream()
                .map(id -> member("shop", id, IDS).followMemberList())
                .toList();
        builders.get(0).importStore(path("db"));
        try (RaftGroup<Store> alone = member("shop", "n1", List.of("n1")).start()) {
            alone.awaitReady(TestTimeouts.DEFAULT);
        }
        RaftGroup<Store> first = keep(builders.get(0).start());
        RaftGroup<Store> second = keep(builders.get(1).start());
        Awaitility.await().until(() -> first.status().configuration().isVoter(second.id()));

        builders.get(2).importStore(path("db"));
        awaitExclusion(keep(builders.get(2).start())::status, "has another history");

        assertThat(add(second, "milk")).isEqualTo("tea milk");
        assertThat(first.status().configuration().members()).hasSize(2);
    }

    @Test
    void theStoreOfAGroupIsImportedOnlyUnderAnotherName() throws Exception {
        imported("n1").close();
        make("shop", "n2", "data import --from", "n1/state/store").succeeded();
        assertThat(make("other", "n3", "data import --output=json --from", "n1/state/store")
                        .json())
                .containsEntry("event", "imported");

        assertThatThrownBy(() -> start("n2")).hasMessageContaining("with a new cluster ID");
        assertThat(add(keep(member("other", "n3", List.of("n3")).start()), "milk"))
                .isEqualTo("tea milk");
    }

    @Test
    void anImportedStoreIsNeverTakenForAnotherOrAnEmptyOne() throws Exception {
        add(imported("n1"), "milk");
        closeAll();

        Files.delete(path("n1/state/store/position"));
        assertThatThrownBy(() -> start("n1")).hasMessageContaining("has lost the position");
        Files.delete(path("n1/state/store/words"));
        assertThatThrownBy(() -> start("n1")).hasMessageContaining("has lost its files");
    }

    @Test
    void aDatabaseThatChangesDuringItsImportIsRejected() throws Exception {
        ImportedStore store = new ImportedStore(path("db"), path("n1"));
        Files.writeString(path("db/words"), "tea milk");

        assertThatThrownBy(() -> store.seed(path("n1"), store.last(), OutputStream.nullOutputStream()))
                .hasMessageContaining("close the database");
    }

    @ParameterizedTest
    @CsvSource({
        "shop,  n2, data import --from,    missing,  is not a readable directory with files",
        "shop,  n2, data import --from,    db/words, is not a readable directory with files",
        "shop,  n2, data import --from,    .,        contains the new data directory",
        "shop,  n2, data import --from,    n1,       use 'balsa recover'",
        "shop,  n1, data import --from,    db,       is not empty",
        "shop,  n2, recover --yes --from,  n1,       choose a new one",
        "other, n1, recover --yes --from,  n1,       is not empty",
        "other, n2, recover --from,        n1,       nothing was done",
        "shop,  n2, data restore --from,   n1,       Use 'balsa recover --from"
    })
    void aWrongOrderChangesNothing(String cluster, String id, String command, String source, String why)
            throws Exception {
        RaftGroup.Builder<Store> alone = member("shop", "n1", List.of("n1"));
        alone.importStore(path("db"));
        add(keep(alone.start()), "milk");
        closeAll();

        Cli.Result result = make(cluster, id, command, source);

        assertThat(result.err()).contains(why);
        assertThat(result.exitCode()).isNotZero();
        assertThat(path("n2")).doesNotExist();
        assertThat(add(keep(alone.start()), "salt")).isEqualTo("tea milk salt");
    }

    @ParameterizedTest
    @CsvSource({
        "other, data import --from, db, tea",
        "other, backup restore, n1/saved.backup, tea milk",
        "other, recover --yes --from, former, tea milk"
    })
    void aNewlyFormattedVolumeCountsAsEmpty(String cluster, String command, String source, String words)
            throws Exception {
        add(imported("n1"), "milk");
        balsa("backup save --plaintext " + path("backup"), "n1").succeeded();
        closeAll();
        Files.move(path("n1"), path("former"));
        Files.createDirectories(path("n1/lost+found"));
        Files.move(path("backup"), path("n1/saved.backup"));

        make(cluster, "n1", command, source).succeeded();

        assertThat(add(keep(member(cluster, "n1", List.of("n1")).start()), "salt"))
                .isEqualTo(words + " salt");
        assertThat(path("n1/lost+found")).isDirectory();
        assertThat(path("n1/saved.backup")).exists();
    }

    @Test
    void aReplicaSharesItsDirectoryWithNoFileOfTheUser() throws Exception {
        Path notes =
                Files.createFile(Files.createDirectories(path("n1/group-teas")).resolve("notes"));

        assertThat(make("shop", "n1", "data import --group teas --from", "db").err())
                .contains("move 'notes' away");
        assertThat(notes).exists();
    }

    @Test
    void theDirectoryOfARunningMemberIsNotRead() throws Exception {
        imported("n1");

        assertThat(make("shop", "n2", "data restore --from", "n1").err()).contains("stop the node first");
        assertThat(make("other", "n2", "recover --yes --from", "n1").err()).contains("stop the node first");
    }

    @Tag("full")
    @Test
    void serversThatAllRestoreOneBackupStopUntilOneHistoryIsLeft() throws Exception {
        try (ServedNode former = new NodePlace().start("orders", path("former"))) {
            former.run("backup", "save", path("backup").toString()).succeeded();
        }
        List<ServedNode> nodes = new ArrayList<>();
        for (String id : IDS) {
            make("shop", id, "backup restore", "backup").succeeded();
            nodes.add(keep(ServedNode.start(config("shop", id, false))));
            if (id.equals("n1")) {
                balsa("kv put city Lisbon", "clients of n1").succeeded();
            }
        }
        nodes.forEach(node -> awaitExclusion(node.node()::status, "has another history of cluster 'shop'"));
        assertThat(balsa("status", "clients of n1").exitCode()).isNotZero();

        closeAll();
        keep(ServedNode.start(config("shop", "n1", false)));
        Cli.run("data", "discard", "--yes", "--data=" + path("n2")).succeeded();
        try (ServedNode empty = ServedNode.start(config("shop", "n2", true))) {
            Awaitility.await().until(empty.node()::mustStartAgain);
        }
        keep(ServedNode.start(config("shop", "n2", true)));
        Awaitility.await()
                .until(() -> Files.readString(path("n1/known-peers-lineages")).contains("n2.disk-"));
        balsa("member add n2 " + address("n2"), "clients of n1").succeeded();
        balsa("member promote n2", "clients of n1").succeeded();
        assertThat(balsa("kv get city", "clients of n2").succeeded()).contains("Lisbon");
    }

    @Tag("full")
    @Test
    void aGroupThatHasGrownKeepsServingBesideARival() throws Exception {
        RaftGroup<Store> first = imported("n1");
        joined("n2");

        make("shop", "n3", "data import --from", "db").succeeded();
        awaitExclusion(start("n3")::status, "has another history");

        assertThat(add(first, "milk")).isEqualTo("tea milk");
        assertThat(balsa("member add n3 " + address("n3"), "n1").err()).contains("n3 has another history");
        assertThat(first.status().configuration().learners()).isEmpty();
        assertThat(balsa("status", "n1", "n3").exitCode()).isEqualTo(ExitCode.SEVERAL_CLUSTERS.code());
    }

    /** Each lists only itself, so they meet only when one is added. */
    @ParameterizedTest
    @CsvSource({"true, n1, n2", "true, n2, n1", "false, n1, n2"})
    void aRivalThatIsAddedKeepsItsWrites(boolean areImported, String leader, String added) throws Exception {
        Map<String, RaftGroup<Store>> members = new HashMap<>();
        for (String id : List.of("n1", "n2")) {
            if (areImported) {
                make("shop", id, "data import --from", "db").succeeded();
            }
            members.put(id, keep(member("shop", id, List.of(id)).start()));
            add(members.get(id), id);
        }
        assertThat(balsa("status", "n1", "n2").err()).contains("have different histories");

        // The leader may meet its rival before it responds.
        CompletableFuture<?> unused =
                members.get(leader).changeMembers(new MembershipChange.AddLearner(NodeId.of(added), address(added)));
        awaitExclusion(members.get(added)::status, "has another history");
        closeAll();

        assertThat(add(start(added), "milk")).endsWith(added + " milk");
    }

    @Test
    void hostsThatAllGetOneGroupStopItAndKeepItsData() throws Exception {
        List<RaftGroup<Store>> replicas = new ArrayList<>();
        for (String id : IDS) {
            make("shop", id, "data import --group=teas --from", "db").succeeded();
            replicas.add(host(id).group("teas", Store.class).orElseThrow());
            if (id.equals("n1")) {
                add(replicas.get(0), "milk");
            }
        }
        replicas.forEach(replica -> awaitExclusion(replica::status, "has another history of group 'teas'"));
        Cli.Result status = balsa("status", "n1", "n2", "n3");
        assertThat(status.out()).contains("has another history");
        assertThat(status.exitCode()).isNotZero();
        assertThat(make("shop", "n1", "recover --yes --group=teas-2 --from", "n1/group-teas")
                        .err())
                .contains("in use");

        closeAll();
        make("shop", "n1", "recover --yes --group=teas --replace --from", "n1").succeeded();
        RaftGroups second = IDS.stream().map(this::host).toList().get(1);
        Awaitility.await().until(() -> !Files.exists(path("n1/restores/teas.group")));
        second.join("teas").join();
        assertThat(add(second.group("teas", Store.class).orElseThrow(), "salt")).isEqualTo("tea milk salt");
    }

    @Test
    void anOrderThatFailsIsReportedAndOneThatSucceedsIsUndone() throws Exception {
        List<RaftGroups> hosts = IDS.stream().map(this::host).toList();
        hosts.get(0).create("teas", IDS).join();
        hosts.get(0).create("old", List.of("n1")).join();
        RaftGroup<Store> teas = hosts.get(0).group("teas", Store.class).orElseThrow();
        add(teas, "tea");
        add(hosts.get(0).group("old", Store.class).orElseThrow(), "legacy");
        balsa("backup save --plaintext --all-groups " + temporary, "n1").succeeded();
        hosts.get(0).delete("old").join();

        hosts.get(2).close();
        make("shop", "n3", "backup restore --group=teas --replace", "old.backup")
                .succeeded();
        try (RaftGroups failed = host("n3")) {
            Awaitility.await().until(() -> failed.hosts().problems().toString().contains("unsupported format"));
            Awaitility.await().until(() -> balsa("health", "n1").out().contains("unsupported format"));
            assertThat(add(teas, "milk")).isEqualTo(" tea milk");
        }
        assertThat(make("shop", "n3", "data import --group=teas-2 --from", "n3/restores/group-teas-2/state")
                        .err())
                .contains("move that directory first");

        make("shop", "n3", "backup restore --group=teas --replace", "teas.backup")
                .succeeded();
        assertThat(addAfterOrder("n3", "salt")).isEqualTo(" tea salt");

        hosts.get(0).close();
        make("shop", "n1", "recover --yes --group=teas --replace --from", "n1/replaced/group-teas/latest")
                .succeeded();
        assertThat(addAfterOrder("n1", "rice")).isEqualTo(" tea milk rice");
    }

    private String addAfterOrder(String id, String word) {
        RaftGroups host = host(id);
        Awaitility.await().until(() -> !Files.exists(path(id + "/restores/teas.group")));
        balsa("health --wait 1m", id).succeeded();
        return add(host.group("teas", Store.class).orElseThrow(), word);
    }

    @Test
    void anImportLeavesTheOtherGroupsAloneAndIsReportedIfItDoesNotOpen() throws Exception {
        List<RaftGroups> hosts = IDS.stream().map(this::host).toList();
        hosts.get(1).create("other", List.of("n2")).join();
        RaftGroup<Store> other = hosts.get(1).group("other", Store.class).orElseThrow();
        add(other, "rice");
        hosts.get(0).close();
        assertThat(make("shop", "n1", "data import --group=teas --from", "db").succeeded())
                .contains("keep their data directories", "join(\"teas\")")
                .doesNotContain("without their former data");
        Files.writeString(path("db/words"), "legacy");
        make("shop", "n1", "data import --group=old --from", "db").succeeded();

        RaftGroups first = host("n1");
        assertThat(first.hosts().problems()).anyMatch(problem -> problem.contains("unsupported format"));
        Awaitility.await().until(() -> hosts.get(1).placement().containsKey("teas"));
        hosts.get(1).join("teas").join();
        balsa("member add n3 " + address("n3") + " --group teas", "n1").succeeded();
        balsa("member promote n3 --group teas", "n1").succeeded();
        assertThat(add(hosts.get(1).group("teas", Store.class).orElseThrow(), "milk"))
                .isEqualTo("tea milk");
        assertThat(add(other, "salt")).isEqualTo(" rice salt");
    }

    @Tag("full")
    @Test
    void hostsThatHaveServedApartKeepTheirWritesThroughAJoin() throws Exception {
        for (String id : IDS) {
            make("shop", id, "data import --group=teas --from", "db").succeeded();
            add(host(id).group("teas", Store.class).orElseThrow(), id);
            closeAll();
        }

        for (RaftGroups host : IDS.stream().map(this::host).toList()) {
            awaitExclusion(host.group("teas", Store.class).orElseThrow()::status, "has another history");
            assertThatThrownBy(host.join("teas")::join).hasMessageContaining("has another history");
        }

        for (String id : IDS) {
            closeAll();
            assertThat(add(host(id).group("teas", Store.class).orElseThrow(), "milk"))
                    .isEqualTo("tea " + id + " milk");
        }
    }

    @Tag("full")
    @Test
    void aReplacedHostImportsOnlyUnderAnUnusedName() throws Exception {
        List<RaftGroups> hosts = IDS.stream().map(this::host).toList();
        hosts.get(0).create("known", IDS).join();
        hosts.get(2).close();
        StoreDirectory.delete(path("n3"));
        try (RaftGroups replaced = host("n3")) {
            balsa("host replace n3", "n1").succeeded();
            assertThat(replaced.list()).contains("known");
        }
        hosts.get(0).create("missed", List.of("n1", "n2")).join();
        RaftGroup<Store> missed = hosts.get(0).group("missed", Store.class).orElseThrow();
        add(missed, "rice");

        assertThat(make("shop", "n3", "data import --group=known --from", "db").err())
                .contains("choose a new name")
                .doesNotContain("--replace");
        for (String name : List.of("missed", "teas")) {
            assertThat(make("shop", "n3", "data import --group=" + name + " --from", "db")
                            .succeeded())
                    .contains("unless the name is taken");
        }
        host("n3");
        Awaitility.await().until(() -> !Files.exists(path("n3/restores/teas.group")));
        hosts.get(0).join("teas").join();

        assertThat(add(hosts.get(0).group("teas", Store.class).orElseThrow(), "milk"))
                .isEqualTo("tea milk");
        assertThat(add(missed, "salt")).isEqualTo(" rice salt");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyOfAGroupIsRecoveredInsteadOfRestoredSoItsIndexesGrow(boolean isOnDisk) throws Exception {
        Function<String, RaftGroup<?>> start = cluster -> {
            RaftGroup.Builder<Store> alone = member(cluster, "n1", List.of("n1"));
            return keep(isOnDisk ? alone.start() : alone.state(Memory::new).start());
        };
        start.apply("shop").propose("milk".getBytes(UTF_8)).join();
        closeAll();
        for (Path file : StoreDirectory.walk(path("n1"))) {
            Files.copy(file, path("older").resolve(path("n1").relativize(file)));
        }
        RaftGroup<?> former = start.apply("shop");
        former.propose("salt".getBytes(UTF_8)).join();
        long lastIndex = former.status().lastIndex();
        closeAll();
        Files.move(path("n1"), path("former"));

        Cli.Result rejected = make("shop", "n1", "data restore --from", "older");

        assertThat(rejected.exitCode()).isEqualTo(ExitCode.USAGE.code());
        assertThat(rejected.err()).contains("fencing tokens", "balsa recover --from");
        assertThat(path("n1")).doesNotExist();
        make("shop-2", "n1", "recover --yes --from", "older").succeeded();
        assertThat(start.apply("shop-2").status().lastIndex()).isGreaterThan(lastIndex);
    }
}
