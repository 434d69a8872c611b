package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.hosts.HostSettings;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import io.balsa.testrules.TestTimeouts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Many groups in each of several processes. They share one port and one log. */
@Timeout(TestTimeouts.TEST_SECONDS)
class RaftGroupsTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final Members members = new Members(IDS.toArray(String[]::new));
    private final List<RaftGroups> open = new ArrayList<>();

    @TempDir
    Path data;

    @AfterEach
    void closeAll() {
        open.forEach(RaftGroups::close);
    }

    private RaftGroups open(String id) {
        RaftGroups groups = members.addTo(RaftGroups.builder(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(PATIENCE)
                .open();
        open.add(groups);
        return groups;
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static String tea(RaftGroup<Words> group) throws Exception {
        return get(group.read(state -> state.words.get("tea")));
    }

    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc")
    void moreGroupsNeedNoMoreOpenFilesAndEachCommandReachesItsOwnGroup() throws Exception {
        IDS.forEach(this::open);
        int count = 24;
        List<List<RaftGroup<Words>>> groups = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = "g" + i;
            groups.add(open.stream().map(host -> host.start(name, Words::new)).toList());
        }
        List<CompletableFuture<?>> commands = new ArrayList<>();
        for (int host = 0; host < IDS.size(); host++) {
            for (int i = 0; i < count; i++) {
                commands.add(propose(groups.get(i).get(host), IDS.get(host) + "=g" + i));
            }
        }
        get(CompletableFuture.allOf(commands.toArray(CompletableFuture[]::new)));

        for (int i = 0; i < count; i++) {
            Map<String, String> words = get(groups.get(i).get(0).read(state -> Map.copyOf(state.words)));
            assertThat(words).isEqualTo(Map.of("n1", "g" + i, "n2", "g" + i, "n3", "g" + i));
        }
        Awaitility.await().atMost(PATIENCE.dividedBy(2)).ignoreExceptions().untilAsserted(() -> {
            assertThat(openFiles()).noneMatch(file -> file.startsWith(data.toString()) && file.contains("/group-"));
            // From each of the others, one for Raft and one for commands.
            assertThat(connectionsTo(
                            HostAndPort.parse(members.addresses.get("n1")).port()))
                    .isBetween(2L, 4L);
        });
    }

    private static List<String> openFiles() throws IOException {
        List<String> files = new ArrayList<>();
        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            files.add(descriptor.getCanonicalPath());
        }
        return files;
    }

    static long connectionsTo(int port) throws IOException {
        String local = String.format(Locale.ROOT, ":%04X", port);
        long count = 0;
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] fields = line.strip().split("\\s+", -1);
                count += fields[1].endsWith(local) && fields[3].equals("01") ? 1 : 0;
            }
        }
        return count;
    }

    @Test
    void aRunningHostKeepsOthersOutOfTheDirectoriesOfItsGroups() {
        RaftGroups host = open("n1");
        host.start("teas", Words::new);
        Path teas = data.resolve("n1").resolve("group-teas");
        Supplier<DataDirectory> command = () -> DataDirectory.open(teas, HostSettings.CLUSTER_ID, host.id());

        assertThatThrownBy(command::get).hasMessageContaining("in use by the host of its group");

        host.close();
        try (DataDirectory used = command.get()) {
            assertThatThrownBy(() -> open("n1").start("teas", Words::new))
                    .hasMessageContaining(used.path() + " is in use");
        }
    }

    @Test
    void eachMemberOfEachGroupAcceptsCommandsWhichSurviveARestart() throws Exception {
        List<RaftGroup<Words>> orders = new ArrayList<>();
        List<RaftGroup<Words>> prices = new ArrayList<>();
        for (String id : IDS) {
            RaftGroups groups = open(id);
            orders.add(groups.start("orders", Words::new));
            prices.add(groups.start("prices", Words::new));
        }
        for (int i = 0; i < IDS.size(); i++) {
            get(propose(orders.get(i), "tea=order" + i));
            get(propose(prices.get(i), "tea=price" + i));
        }
        assertThat(tea(orders.get(0))).isEqualTo("order2");
        assertThat(tea(prices.get(1))).isEqualTo("price2");

        // One group is closed and started again. The others are not affected.
        orders.get(0).close();
        get(propose(prices.get(0), "tea=price3"));
        RaftGroup<Words> again = open.get(0).start("orders", Words::new);
        assertThat(tea(again)).isEqualTo("order2");

        open.forEach(RaftGroups::close);
        open.clear();
        List<RaftGroup<Words>> restarted = new ArrayList<>();
        for (String id : IDS) {
            RaftGroups groups = open(id);
            restarted.add(groups.start("prices", Words::new));
            groups.start("orders", Words::new);
        }
        assertThat(tea(restarted.get(2))).isEqualTo("price3");
    }

    /** Leaves n1 as if it had not yet heard of the members of any group. */
    private void closeAndForgetCatalog() throws IOException {
        open.forEach(RaftGroups::close);
        StoreDirectory.delete(data.resolve("n1/catalog"));
    }

    private RaftGroups open(String id, Map<String, String> list) {
        RaftGroups.Builder builder =
                RaftGroups.builder(id).dataDirectory(data.resolve(id)).requestTimeout(PATIENCE);
        list.forEach(builder::member);
        open.add(builder.open());
        return open.get(open.size() - 1);
    }

    /** The list of n1, n4 and n5. */
    private Map<String, String> otherList() {
        Map<String, String> list = new Members("n4", "n5").addresses;
        list.put("n1", members.addresses.get("n1"));
        return list;
    }

    private static void assertWaits(RaftGroup<?> group, String objection) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(
                        () -> group.awaitReady(Duration.ZERO))
                .hasMessageContaining(objection));
        assertThat(group.status().term()).isZero();
    }

    @Test
    @Tag("slow")
    void aHostThatHasAGroupDoesNotHelpToBootstrapAnother() throws Exception {
        List<RaftGroup<Words>> first =
                IDS.stream().map(id -> open(id).start("b", Words::new)).toList();
        get(propose(first.get(0), "tea=3"));
        get(first.get(0).read(state -> true));
        closeAndForgetCatalog();

        Map<String, String> list = otherList();
        RaftGroup<Words> second = open("n4", list).start("b", Words::new);
        open("n5", list).start("b", Words::new);
        RaftGroups n1 = open("n1", list);
        n1.start("a", Words::new);
        assertWaits(second, "it has data of group 'b', and has not started that group");
        n1.start("b", Words::new);
        assertWaits(second, "its group 'b' has the initial members [n1, n2, n3], not [n1, n4, n5]");
    }

    @Test
    void aHostConsentsToAGroupThatItHasNotStartedAndRemembersThat() throws Exception {
        open("n1").start("a", Words::new);
        open("n2").start("b", Words::new);
        get(propose(open("n3").start("b", Words::new), "tea=3"));

        closeAndForgetCatalog();
        Map<String, String> list = otherList();
        RaftGroups again = open("n1", list);
        again.start("c", Words::new);
        assertWaits(open("n4", list).start("b", Words::new), "it has consented to bootstrap group 'b' with [n2, n3]");
        assertThatThrownBy(() -> again.start("b", Words::new))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("List the former members, or join() the group");
    }

    @Test
    void aGroupCanBeStartedOnlyOnceAndOnlyWithAValidName() {
        RaftGroups groups = open("n1");
        groups.start("orders", Words::new);
        assertThatThrownBy(() -> groups.start("orders", Words::new))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("node n1 has already started group 'orders'");
        assertThatThrownBy(() -> groups.start("../orders", Words::new))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'../orders' can't be the name of a group");
    }

    @Test
    void aGroupCanBeStartedAgainAfterAFailedStart() throws Exception {
        RaftGroups groups = open("n1");
        groups.start("orders", Words::new).close();
        Path snapshots = data.resolve("n1/group-orders/snapshots");
        Files.delete(snapshots);
        Files.createFile(snapshots);
        assertThatThrownBy(() -> groups.start("orders", Words::new)).isInstanceOf(StorageException.class);
        Files.delete(snapshots);
        assertThat(groups.start("orders", Words::new).status().id()).isEqualTo(groups.id());
    }

    @Test
    void noGroupStartsAfterTheEnd() {
        RaftGroups groups = open("n1");
        groups.close();
        assertThatThrownBy(() -> groups.start("orders", Words::new))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("node n1 is closed");
    }
}
