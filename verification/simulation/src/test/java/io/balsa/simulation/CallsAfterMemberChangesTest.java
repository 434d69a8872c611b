package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of hosts whose catalogs have not heard of the change of members that their group has just acknowledged. It begins on n1 to n3. */
@Tag("slow")
@Tag("background")
class CallsAfterMemberChangesTest {
    private static final long SECOND = 1_000_000_000;

    private World world;
    private HostNetwork network;

    @ParameterizedTest
    @CsvSource({
        "remove n3, join n3, n1 n2 n3",
        "remove n1, join n1, n1 n2 n3",
        "remove n3, move n2 n3, n1 n3",
        "remove n3, drain n3, n1 n2",
        "remove n3, replace n2 n3, n1 n3",
        "add n4, drain n4, n1 n2 n3",
        "add n4; remove n4, join n4, n1 n2 n3 n4",
        "add n4; promote n4, move n4 n5, n1 n2 n3 n5",
        "add n4; promote n4, replace n4 n5, n1 n2 n3 n5",
        "demote n3, join n3, n1 n2 n3",
        "demote n3, move n2 n3, n1 n3",
        "demote n3, drain n3, n1 n2",
        "demote n2; demote n3, join n4, n1 n4"
    })
    void aCallTakesEffectOnAnyHostAndCanBeRepeated(String changes, String call, String voters) {
        for (NodeId caller : HostNetwork.IDS.subList(0, 4)) {
            world = new World(1, new Trace(0, Optional.empty()));
            network = new HostNetwork(world, world.random("network"));
            network.heal();
            world.runUntil(3 * SECOND);
            SimulatedHost.Server server = network.hosts.get(caller).server().orElseThrow();
            complete(server.calls.create("a", Set.copyOf(HostNetwork.FIRST), Map.of()));
            for (String change : changes.split("; ", -1)) {
                world.runUntil(world.nowNanos() + 3 * SECOND);
                network.catalogsLagUntilNanos = world.nowNanos() + 3 * SECOND / 2;
                change(change.split(" ", -1));
            }

            for (int round = 0; round < 2; round++) {
                String[] words = call.split(" ", -1);
                complete(call(server, words));
                await(() -> leader().isPresent());
                assertThat(leader().orElseThrow().members().voters())
                        .map(NodeId::name)
                        .as("called on %s", caller)
                        .isEqualTo(List.of(voters.split(" ", -1)));
                assertThat(leader().orElseThrow().members().learners())
                        .map(NodeId::name)
                        .doesNotContain(words[1]);
            }
        }
    }

    private void change(String[] words) {
        NodeId id = NodeId.of(words[1]);
        MembershipChange change =
                switch (words[0]) {
                    case "add" -> new MembershipChange.AddLearner(id, id + ":7000");
                    case "promote" -> new MembershipChange.Promote(id);
                    case "demote" -> new MembershipChange.Demote(id);
                    default -> new MembershipChange.Remove(id);
                };
        assertThat(complete(leader().orElseThrow().submit(new ClientRequest.ChangeMembership(change))))
                .isInstanceOf(ClientResponse.Done.class);
    }

    private static CompletableFuture<Void> call(SimulatedHost.Server server, String[] words) {
        NodeId first = NodeId.of(words[1]);
        NodeId last = NodeId.of(words[words.length - 1]);
        return switch (words[0]) {
            case "join" -> server.calls.move("a", Optional.empty(), last, (index, end) -> {});
            case "move" -> server.calls.move("a", Optional.of(first), last, (index, end) -> {});
            case "drain" -> server.hostCalls.drain(first, (moved, total) -> {});
            default -> server.hostCalls.replace(first, last, (moved, total) -> {});
        };
    }

    private Optional<RaftNode> leader() {
        return network.replicasBefore("a", 1).stream()
                .filter(node -> node.status().role() == Role.LEADER)
                .findFirst();
    }

    private <T> T complete(CompletableFuture<T> call) {
        await(call::isDone);
        return call.join();
    }

    private void await(BooleanSupplier condition) {
        world.demand(Duration.ofMinutes(1), condition, "the hosts made no progress");
    }
}
