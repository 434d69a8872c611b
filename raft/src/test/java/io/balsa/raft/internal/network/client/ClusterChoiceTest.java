package io.balsa.raft.internal.network.client;

import static io.balsa.raft.internal.network.client.ClusterChoice.ROUNDS_BEFORE_LEAVING;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.ClusterChoice.Contact;
import io.balsa.raft.internal.network.client.ClusterChoice.Server;
import io.balsa.raft.internal.peers.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A word stands for a server of that cluster, which knows a leader if the word ends with a star. */
@Tag("case-98")
class ClusterChoiceTest {
    private static final Map<String, Long> LAST_INDEXES =
            Map.of("shop", 70L, "stock", 90_000L, "copy", 1_766_000_000_000_000L, "copy2", 1_767_000_000_000_000L);

    private final ClusterChoice choice = new ClusterChoice();

    private static List<Server> servers(String words) {
        List<Server> servers = new ArrayList<>();
        for (String word : words.split(" ", -1)) {
            String cluster = word.replace("*", "");
            int number = servers.size() + 1;
            servers.add(new Server(
                    new HostAndPort("host", number),
                    NodeId.of("n" + number),
                    cluster,
                    LAST_INDEXES.get(cluster),
                    false,
                    word.endsWith("*")));
        }
        return servers;
    }

    private void runOn(String cluster) {
        choice.noteRound(servers(cluster + "*"), Contact.NONE);
        choice.use();
    }

    /** The number of such rounds after which the client has left its cluster; 0 if it stays. */
    private int roundsUntilItLeaves(String responses, Contact contact) {
        String own = choice.clusterId().orElseThrow();
        for (int round = 1; round <= 3 * ROUNDS_BEFORE_LEAVING; round++) {
            choice.noteRound(servers(responses), contact);
            if (!choice.clusterId().orElseThrow().equals(own)) {
                return round;
            }
        }
        return 0;
    }

    @ParameterizedTest
    @CsvSource({
        "shop* copy*,",
        "copy* shop shop*,",
        "shop* stock*,",
        "shop* copy, shop",
        "shop copy*, copy",
        "shop stock*, stock",
        "copy* copy2, copy",
        "shop copy2 copy, copy2",
        "shop stock, shop"
    })
    void aNewClientTakesTheOnlyClusterWithALeader(String responses, String chosen) {
        choice.noteRound(servers(responses), Contact.NONE);
        assertThat(choice.clusterId().orElse(null)).isEqualTo(chosen);
        assertThat(choice.conflict().isPresent()).isEqualTo(chosen == null);
    }

    @Test
    void aLateResponseCountsUntilTheClientHasConnected() {
        List<Server> both = servers("copy* shop*");
        choice.noteRound(both.subList(0, 1), Contact.POSSIBLE);
        choice.note(both.get(1));
        assertThat(choice.conflict().orElseThrow())
                .startsWith("several clusters have a leader: 'copy' at host:1 (n1), and 'shop' at host:2 (n2); ")
                .contains("--cluster-id");
        choice.noteRound(servers("copy shop*"), Contact.NONE);
        assertThat(choice.clusterId()).contains("shop");
    }

    @ParameterizedTest
    @CsvSource({
        "shop, shop* copy*, NONE, 0",
        "shop, shop shop* copy*, POSSIBLE, 0",
        "shop, shop copy*, APPLIED, 0",
        "shop, shop copy*, NONE, 10",
        "shop, copy*, POSSIBLE, 10",
        "shop, copy*, NONE, 1",
        "shop, shop stock*, NONE, 0",
        "shop, stock*, NONE, 1",
        "copy, shop*, NONE, 0",
        "copy, copy copy2*, POSSIBLE, 10"
    })
    void aRunningClientLeavesOnlyAClusterWithoutALeader(String own, String responses, Contact contact, int rounds) {
        runOn(own);
        assertThat(roundsUntilItLeaves(responses, contact)).isEqualTo(rounds);
    }

    @Test
    void electionsDoNotAddUp() {
        runOn("shop");
        for (int round = 1; round <= 5 * ROUNDS_BEFORE_LEAVING; round++) {
            choice.noteRound(servers(round % ROUNDS_BEFORE_LEAVING == 0 ? "shop* copy*" : "shop copy*"), Contact.NONE);
            assertThat(choice.clusterId()).contains("shop");
        }
        assertThat(choice.isUndecided()).isFalse();
    }

    @Test
    void aRestartIsNoReasonToChangeToAClusterThatHasRunBesideItsOwn() {
        runOn("shop");
        assertThat(choice.noteRound(servers("shop* copy*"), Contact.POSSIBLE))
                .singleElement()
                .asString()
                .startsWith("two clusters respond: 'shop' at host:1 (n1), and 'copy' at host:2 (n2); ");
        assertThat(choice.noteRound(servers("shop* copy*"), Contact.POSSIBLE)).isEmpty();
        assertThat(roundsUntilItLeaves("copy*", Contact.NONE)).isEqualTo(ROUNDS_BEFORE_LEAVING);
    }
}
