package io.balsa.raft.internal.network.peer;

import static io.balsa.raft.internal.network.Patience.PATIENCE;
import static io.balsa.raft.internal.network.Patience.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.proto.HelloReply.Verdict;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.node.RaftHost;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three hosts and some groups over TCP, with one connection each way between any two hosts. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class NettyHostsTest {
    private static final String CLUSTER = "many";
    private static final List<NodeId> IDS = List.of(NodeId.of("h1"), NodeId.of("h2"), NodeId.of("h3"));
    private static final List<String> GROUPS = List.of("orders", "stock", "mail", "users", "audit");
    private static final TransportLimits LIMITS =
            new TransportLimits(4 << 20, 4096, 16L << 20, 100, 2_000, 2_000, 1_000, 1, 50);

    /** A host, and its data that survive a restart. */
    private static final class Machine {
        private final NodeId id;
        private final byte[] storeId = NodeIdentity.randomId();
        private final Map<String, MemoryLogStorage> logs = new HashMap<>();
        private final Map<String, MemoryHardStateStorage> hardStates = new HashMap<>();
        private byte[] bootId;
        private NettyGroupTransports transports;
        private RaftHost host;

        Machine(NodeId id) {
            this.id = id;
        }
    }

    private final Map<NodeId, HostAndPort> addresses = new TreeMap<>();
    private final Map<NodeId, Machine> machines = new TreeMap<>();
    private final CapturedWarnings warnings = new CapturedWarnings();
    private Configuration members = Configuration.of(IDS);

    @BeforeEach
    void makeHosts() {
        for (NodeId id : IDS) {
            addresses.put(id, new HostAndPort("127.0.0.1", LocalPorts.free()));
        }
        for (NodeId id : IDS) {
            Machine machine = new Machine(id);
            machines.put(id, machine);
            begin(machine, CLUSTER);
        }
    }

    @AfterEach
    void closeHosts() {
        machines.values().forEach(machine -> machine.host.close());
        warnings.close();
    }

    private void begin(Machine machine, String cluster) {
        machine.bootId = NodeIdentity.randomId();
        machine.transports = new NettyGroupTransports(
                new NodeIdentity(cluster, machine.id, machine.storeId, machine.bootId, machine.id + ".example:1"),
                addresses.get(machine.id),
                addresses,
                LIMITS,
                KnownPeers.inMemory());
        machine.host = new RaftHost(machine.id, machine.transports, SystemClock.INSTANCE);
    }

    private void start(String group) {
        machines.values().forEach(machine -> start(machine, group));
    }

    private void start(Machine machine, String group) {
        RaftNode started = machine.host.start(group, node -> node.initialConfiguration(members)
                .log(machine.logs.computeIfAbsent(group, unused -> new MemoryLogStorage()))
                .hardState(machine.hardStates.computeIfAbsent(group, unused -> new MemoryHardStateStorage()))
                .stateMachine(new Words())
                .peerDirectory(machine.transports)
                .options(RaftOptions.builder()
                        .heartbeatInterval(Duration.ofMillis(50))
                        .electionTimeout(Duration.ofMillis(500))
                        .build()));
        assertThat(started.id()).isEqualTo(machine.id);
    }

    private RaftNode leaderOf(String group) {
        return await().alias("a leader of " + group)
                .until(
                        () -> machines.values().stream()
                                .flatMap(machine -> machine.host.node(group).stream())
                                .filter(node -> node.status().role() == Role.LEADER)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static ClientResponse submit(RaftNode node, ClientRequest request) {
        return node.submit(request)
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Commits a word in a group, and waits until all running members have it. Tries again after a change of leader. */
    private void commit(String group, String word) {
        await().alias("a commit in " + group).until(() -> {
            ClientResponse response = submit(leaderOf(group), new ClientRequest.Propose(word.getBytes(UTF_8)));
            return response instanceof ClientResponse.Applied;
        });
        await().alias(word + " everywhere in " + group).until(() -> machines.values().stream()
                .flatMap(machine -> machine.host.node(group).stream())
                .allMatch(node -> words(node).contains(word)));
    }

    private static List<String> words(RaftNode node) {
        ClientResponse response = node.read(ReadConsistency.LOCAL, 0, new byte[0], Duration.ofSeconds(10))
                .join();
        return response instanceof ClientResponse.Answer answer
                ? List.of(new String(answer.answer(), UTF_8).split(",", -1))
                : List.of();
    }

    @Test
    void everyGroupElectsAndCommitsOverTheSameConnections() {
        GROUPS.forEach(this::start);
        GROUPS.forEach(group -> commit(group, "in-" + group));
        for (String group : GROUPS) {
            assertThat(words(leaderOf(group))).as("only its own commands").containsOnly("", "in-" + group);
            LeaderHint known = leaderOf(group).status().leader().orElseThrow();
            assertThat(known.clientAddress()).isIn("", known.id() + ".example:1");
        }
        NodeId leader = leaderOf("orders").id();
        machines.values().stream().filter(machine -> !machine.id.equals(leader)).forEach(machine -> assertThat(
                        machine.transports.clientAddressOf(leader))
                .isEqualTo(leader + ".example:1"));
    }

    /** Otherwise a follower that lacks the entry could never get it, as long as this server leads. */
    @Test
    void aLeaderWhoseMemoryChangesAnEntryHaltsAndTheOthersContinue() {
        start("orders");
        commit("orders", "one");
        RaftNode leader = leaderOf("orders");
        Machine late = machines.values().stream()
                .filter(machine -> !machine.id.equals(leader.id()))
                .findFirst()
                .orElseThrow();
        // The whole host stops, or an intact copy of the entry might still be on its way when the group restarts.
        late.host.close();
        byte[] command = "two".getBytes(UTF_8);
        assertThat(submit(leader, new ClientRequest.Propose(command))).isInstanceOf(ClientResponse.Applied.class);
        command[0] ^= 4;
        begin(late, CLUSTER);
        start(late, "orders");
        assertThat(leader.halted())
                .failsWithin(PATIENCE)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("has changed in memory");
        machines.get(leader.id()).host.stop("orders");
        commit("orders", "three");
        assertThat(words(late.host.node("orders").orElseThrow())).contains("one", "two", "three");
    }

    @Test
    void aHostIsRestartedAndCatchesUpInEveryGroup() {
        GROUPS.forEach(this::start);
        GROUPS.forEach(group -> commit(group, "one"));
        Machine restarted = machines.get(leaderOf("orders").id());
        restarted.host.close();
        GROUPS.forEach(group -> commit(group, "two"));
        begin(restarted, CLUSTER);
        GROUPS.forEach(group -> start(restarted, group));
        GROUPS.forEach(group -> commit(group, "three"));
        for (String group : GROUPS) {
            assertThat(words(restarted.host.node(group).orElseThrow())).contains("one", "two", "three");
        }
    }

    @Test
    void allGroupsContinueAfterTheirConnectionsBreak() throws IOException {
        GROUPS.forEach(this::start);
        GROUPS.forEach(group -> commit(group, "one"));
        for (Machine from : machines.values()) {
            for (Machine to : machines.values()) {
                if (from != to) {
                    cut(from, to);
                }
            }
        }
        GROUPS.forEach(group -> commit(group, "two"));
    }

    /** A new connection of a process replaces its previous one. */
    private void cut(Machine from, Machine to) throws IOException {
        try (RawConnection other = new RawConnection(addresses.get(to.id).port())) {
            assertThat(other.greet(RawConnection.peerHello(CLUSTER, from.id.value(), from.storeId, from.bootId))
                            .getVerdict())
                    .isEqualTo(Verdict.WELCOME);
            other.awaitClosed();
        }
    }

    @Test
    void messagesOfUnknownGroupsAreDroppedAndCounted() throws IOException {
        start("orders");
        commit("orders", "one");
        Machine target = machines.get(IDS.get(0));
        byte[] stranger = NodeIdentity.randomId();
        try (RawConnection connection =
                new RawConnection(addresses.get(target.id).port())) {
            assertThat(connection
                            .greet(RawConnection.peerHello(CLUSTER, "h9", stranger, stranger))
                            .getVerdict())
                    .isEqualTo(Verdict.WELCOME);
            Message vote = new Message.RequestVoteResponse(NodeId.of("h9"), target.id, 77, true);
            for (String unknown : new String[] {"", "unknown", "x".repeat(64)}) {
                connection.writeMessage(unknown, vote);
            }
            connection.writeFrame(PeerFrame.newBuilder()
                    .setKeepAlive(PeerFrame.KeepAlive.getDefaultInstance())
                    .build());
            assertThat(connection.readFrame(PeerFrame.parser()).hasKeepAlive()).isTrue();
            // The answer came after the messages before it.
            assertThat(target.transports.droppedOfUnknownGroups()).isGreaterThanOrEqualTo(3);
            connection.writeMessage("x".repeat(65), vote);
            connection.awaitClosed();
        }
        assertThat(warnings.messages()).anyMatch(line -> line.contains("a group name that is too long"));
        commit("orders", "two");
        assertThat(target.host.node("orders").orElseThrow().status().term()).isLessThan(77);
    }

    @Test
    void aHostOfAnotherClusterIsRefusedWithAReason() {
        GROUPS.forEach(this::start);
        GROUPS.forEach(group -> commit(group, "one"));
        Machine stray = machines.get(IDS.get(2));
        stray.host.close();
        begin(stray, "elsewhere");
        GROUPS.forEach(group -> start(stray, group));
        await().until(() -> warnings.messages().stream()
                .anyMatch(line -> line.contains("WRONG_CLUSTER: this is cluster '" + CLUSTER + "', not 'elsewhere'")));
        stray.host.close();
        GROUPS.forEach(group -> commit(group, "two"));
    }

    @Test
    void aServerRemovedFromOneGroupStaysConnectedForTheOthers() {
        start("orders");
        start("stock");
        commit("orders", "one");
        commit("stock", "one");
        RaftNode leader = leaderOf("orders");
        NodeId leaver =
                IDS.stream().filter(id -> !id.equals(leader.id())).findFirst().orElseThrow();
        await().until(() -> leaderOf("orders")
                        .changeMembership(new MembershipChange.Remove(leaver))
                        .join()
                instanceof ClientResponse.Done);
        machines.get(leaver).host.stop("orders");
        assertThat(leaderOf("orders").members()).matches(members -> !members.isMember(leaver));
        commit("orders", "two");
        // It connects again after this. By then the other group ignores it.
        Machine gone = machines.get(leaver);
        gone.host.close();
        begin(gone, CLUSTER);
        start(gone, "stock");
        commit("stock", "two");
        assertThat(words(gone.host.node("stock").orElseThrow())).contains("one", "two");
        Configuration members = gone.host.node("stock").orElseThrow().members();
        assertThat(members.isMember(leaver)).isTrue();
    }

    @Test
    void allGroupsContinueAfterTheirHostsHaveMoved() {
        List<String> groups = GROUPS.subList(0, 2);
        members = Configuration.of(addresses.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, at -> at.getValue().toString())));
        groups.forEach(this::start);
        groups.forEach(group -> commit(group, "one"));
        machines.values().forEach(machine -> machine.host.close());
        for (NodeId id : IDS) {
            addresses.put(id, new HostAndPort("127.0.0.1", LocalPorts.free()));
        }
        for (Machine machine : machines.values()) {
            begin(machine, CLUSTER);
        }
        // Their configurations still have the addresses from before.
        groups.forEach(this::start);
        groups.forEach(group -> commit(group, "two"));

        // Once more for one host, without telling the others.
        Machine moved = machines.get(leaderOf("orders").id());
        moved.host.close();
        addresses.put(moved.id, new HostAndPort("127.0.0.1", LocalPorts.free()));
        begin(moved, CLUSTER);
        groups.forEach(group -> start(moved, group));
        groups.forEach(group -> commit(group, "three"));
        String present = addresses.get(moved.id).toString();
        for (String group : groups) {
            await().alias("the present address in " + group)
                    .until(() -> leaderOf(group).id().equals(moved.id)
                            || present.equals(
                                    leaderOf(group).members().addresses().get(moved.id)));
        }
    }

    /** Remembers the commands. */
    private static final class Words implements StateMachine {
        private final List<String> words = new ArrayList<>();

        @Override
        public byte[] apply(LogEntry entry) {
            words.add(new String(entry.payload(), UTF_8));
            return new byte[0];
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(String.join(",", words).getBytes(UTF_8));
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            throw new UnsupportedOperationException("no snapshots are kept here");
        }

        @Override
        public void restore(InputStream input) {
            throw new UnsupportedOperationException("no snapshots are kept here");
        }
    }
}
