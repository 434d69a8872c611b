package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a node without a leader says about a connected member. The third member never starts, so none is elected. */
class MembersPageTest {
    private static final CompletableFuture<NodeStatus> NO_RESPONSE =
            CompletableFuture.failedFuture(new NotAppliedException("timeout"));

    @AutoClose
    private static CoordinationNode first;

    @AutoClose
    private static CoordinationNode second;

    @BeforeAll
    static void startTwoOfThreeNodes() {
        List<CoordinationNode.Builder> builders =
                List.of(CoordinationNode.builder("n1"), CoordinationNode.builder("n2"));
        for (String id : List.of("n1", "n2", "n3")) {
            String address = "127.0.0.1:" + LocalPorts.free();
            builders.forEach(builder -> builder.member(id, address));
        }
        first = builders.get(0).inMemory().start();
        second = builders.get(1).inMemory().start();
        await().until(() -> first.status().clientAddresses().containsKey(second.id())
                && first.reachableMembers().equals(Set.of(first.id(), second.id())));
    }

    /** The members that were probed, if each of them gives this response. */
    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> probed(boolean probes, CompletableFuture<NodeStatus> response) {
        StateClient client = (StateClient) Proxy.newProxyInstance(
                StateClient.class.getClassLoader(), new Class<?>[] {StateClient.class}, (_, _, _) -> response);
        return ((List<Map<String, Object>>)
                        MembersPage.of(first, client, probes).join().get("members"))
                .stream().filter(member -> member.containsKey("responds")).toList();
    }

    @Test
    void aMemberThatDoesNotRespondIsNamedOnlyOnRequest() {
        assertThat(probed(true, NO_RESPONSE)).singleElement().satisfies(member -> assertThat(member)
                .containsEntry("id", second.id())
                .containsEntry("reachable", true)
                .containsEntry("responds", false));
        assertThat(probed(false, NO_RESPONSE)).isEmpty();
    }

    @Test
    void aMemberThatRespondsHasItsLeaderIfItKnowsOne() {
        assertThat(probed(true, CompletableFuture.completedFuture(second.status())))
                .singleElement()
                .satisfies(member ->
                        assertThat(member).containsEntry("responds", true).doesNotContainKey("knownLeader"));
        try (CoordinationNode leader = OneNode.builder().start()) {
            leader.awaitReady(JarProcess.PATIENCE);
            assertThat(probed(true, CompletableFuture.completedFuture(leader.status())))
                    .singleElement()
                    .satisfies(member -> assertThat(member).containsEntry("knownLeader", leader.id()));
        }
    }
}
