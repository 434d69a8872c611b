package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.http.Monitoring;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JSON pages about the whole cluster, on the leader, on a follower and without a leader. */
class ClusterPagesTest {
    /** Its election timeout is longer than the delays of a busy machine, so the leader stays. */
    @AutoClose
    private final LocalCluster cluster = LocalCluster.start(3, node -> node.electionTimeout(Duration.ofSeconds(3)));

    @Test
    @Tag("slow")
    void eachNodeShowsThePlacesOfAllMembersAndAFollowerOnItsOwnOnlyItsOwn() {
        String leader = cluster.awaitLeader(JarProcess.PATIENCE);
        List<String> others = List.of("n1", "n2", "n3").stream()
                .filter(id -> !id.equals(leader))
                .toList();
        CoordinationNode follower = cluster.node(others.get(0));
        try (StateClient client = clientOf(follower);
                StateClient ofLeader = clientOf(cluster.node(leader))) {
            ofLeader.keyValues().put("k", "v");
            await().atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(
                            List.of(members(follower, client), members(cluster.node(leader), ofLeader)))
                    .allSatisfy(members -> assertThat(members).hasSize(3).allSatisfy(member -> assertThat(member)
                            .containsEntry("entriesBehind", 0)
                            .containsEntry("matchIndex", (int) follower.status().lastIndex()))));

            // In this order, no other leader follows.
            cluster.stop(others.get(1));
            cluster.stop(leader);
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> follower.status().leader().isEmpty());
            assertThat(members(follower, client)).hasSize(3).allSatisfy(member -> assertThat(member)
                    .containsEntry("leader", false)
                    .doesNotContainKey("entriesBehind"));
            assertThat(members(follower, client))
                    .filteredOn(member -> member.containsKey("matchIndex"))
                    .extracting(member -> member.get("id"))
                    .containsExactly(others.get(0));
            Map<String, Object> leaders = json(LeadersPage.of(follower));
            assertThat((Integer) leaders.get("leaderlessMillis")).isNotNegative();
            assertThat(list(leaders, "leaders").get(0))
                    .containsEntry("leader", leader)
                    .containsKeys("began", "ledMillis");
        }
    }

    @Test
    @Tag("slow")
    void aNewLeaderShowsNoLogPositionForAMemberThatItHasNotHeardFrom() {
        String former = cluster.awaitLeader(JarProcess.PATIENCE);
        cluster.stop(former);
        CoordinationNode leader = cluster.node(cluster.awaitLeader(JarProcess.PATIENCE));
        try (StateClient client = clientOf(leader)) {
            client.keyValues().put("k", "v");
            await().atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(members(leader, client))
                    .filteredOn(member -> member.get("id").equals(former))
                    .singleElement()
                    .satisfies(member -> assertThat(member)
                            .containsKey("silentMillis")
                            .doesNotContainKeys("matchIndex", "entriesBehind")));
        }
    }

    @Test
    void keysArePagedAndHaveTheBeginningsOfTheirValues(@TempDir Path directory) {
        CoordinationNode leader = cluster.node(cluster.awaitLeader(JarProcess.PATIENCE));
        try (StateClient client = clientOf(leader);
                Monitoring port = HttpPorts.open(leader, directory)) {
            HttpApiClient http = HttpApiClient.of(port.addresses().get(0));
            // The last character that fits would be cut in the middle.
            client.keyValues().put("a/text", "x".repeat(HttpKeys.VALUE_BYTES - 1) + "äöü");
            client.keyValues().put("a/bytes", new byte[] {(byte) 0xff});
            for (int i = 0; i < HttpApi.MOST; i++) {
                client.keyValues().put("b/%03d".formatted(i), "v");
            }
            List<Map<String, Object>> keys = list(http.get("/v1/keys?prefix=a/").json(), "keys");
            assertThat(keys.get(0))
                    .containsEntry("key", "a/bytes")
                    .containsEntry("valueBase64", "/w==")
                    .containsEntry("truncated", false);
            assertThat(keys.get(1))
                    .containsEntry("value", "x".repeat(HttpKeys.VALUE_BYTES - 1))
                    .containsEntry("valueBytes", HttpKeys.VALUE_BYTES + 5)
                    .containsEntry("truncated", true);
            assertThat(http.get("/v1/keys").json()).containsEntry("more", true);
            Map<String, Object> rest = http.get("/v1/keys?after=b/097").json();
            assertThat(rest).containsEntry("more", false);
            assertThat(list(rest, "keys")).extracting(key -> key.get("key")).containsExactly("b/098", "b/099");
        }
    }

    private static StateClient clientOf(CoordinationNode node) {
        return node.withoutSession(
                SessionOptions.builder().requestTimeout(Duration.ofSeconds(10)).build());
    }

    private static List<Map<String, Object>> members(CoordinationNode node, StateClient client) {
        return list(json(MembersPage.of(node, client, false).join()), "members");
    }

    /** As a client reads it. */
    private static Map<String, Object> json(Map<String, Object> page) {
        return Cli.parseJson(JsonWriter.write(page));
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> list(Map<String, Object> page, String field) {
        return Optional.ofNullable((List<Map<String, Object>>) page.get(field)).orElseThrow();
    }
}
