package io.balsa.server.transactions;

import static io.balsa.server.transactions.BankClient.ACCOUNT;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.RequestException;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.transaction.UnfinishedTransactions;
import io.balsa.testrules.TestTimeouts;
import io.balsa.transaction.groups.GroupTransaction;
import io.balsa.transaction.groups.GroupTransactionResult;
import io.balsa.transaction.groups.GroupTransactions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Money moves between accounts in three clusters, while clients and servers are killed with SIGKILL. The sum is right whenever anybody looks. */
@Tag("processes")
class GroupTransactionsIT {
    private static final int FIRST_BALANCE = 1000;
    private static final int CLIENTS = 2;
    private static final int TRANSFERS_BETWEEN_KILLS = 15;

    @TempDir
    private Path directory;

    private final Map<String, JarCluster> clusters = new LinkedHashMap<>();
    private final List<JarProcess> clients = new ArrayList<>();
    private int seeds;

    @BeforeEach
    void start() throws IOException {
        for (Map.Entry<String, Integer> size :
                Map.of("eu", 3, "us", 1, "asia", 1).entrySet()) {
            clusters.put(
                    size.getKey(),
                    JarCluster.of(Files.createDirectory(directory.resolve(size.getKey())), size.getValue()));
        }
        clusters.forEach((name, cluster) -> {
            Map<String, String> others = new HashMap<>();
            clusters.forEach((other, its) -> others.put(other, its.addresses()));
            others.remove(name);
            cluster.setOtherClusters(others);
            cluster.startAll();
        });
    }

    @AfterEach
    void stop() {
        clients.forEach(JarProcess::close);
        clusters.values().forEach(JarCluster::close);
    }

    private void startClient() {
        List<String> arguments = new ArrayList<>(List.of(String.valueOf(++seeds)));
        clusters.values().forEach(cluster -> arguments.add(cluster.addresses()));
        clients.add(JarProcess.startClass(directory, BankClient.class, arguments));
    }

    private void awaitTransfers() {
        for (JarProcess client : clients) {
            long before = client.out().lines().count();
            await("transfers of " + client)
                    .atMost(JarProcess.PATIENCE)
                    .failFast(
                            () -> assertThat(client.isAlive()).as(client.err()).isTrue())
                    .until(() -> client.out().lines().count() >= before + TRANSFERS_BETWEEN_KILLS);
        }
    }

    /** Waits only for an answer: the first one must be right. */
    private void checkSum(GroupTransactions transactions) {
        GroupTransaction reading = transactions.transaction();
        clusters.keySet().forEach(name -> reading.then(name, get(ACCOUNT)));
        GroupTransactionResult result = await("an answer of all clusters")
                .atMost(JarProcess.PATIENCE)
                .ignoreExceptionsMatching(RequestException.class::isInstance)
                .until(reading::commit, answered -> answered.results().size() == clusters.size());
        assertThat(clusters.keySet().stream()
                        .mapToInt(name -> Integer.parseInt(
                                result.value(name, ACCOUNT).orElseThrow().text()))
                        .sum())
                .isEqualTo(clusters.size() * FIRST_BALANCE);
    }

    @Test
    void theSumStaysRightWhenClientsAndServersAreKilled() {
        Map<String, Session> sessions = new LinkedHashMap<>();
        // The machine may be busy, and a killed server takes a while to come back.
        SessionOptions patient =
                SessionOptions.builder().requestTimeout(TestTimeouts.DEFAULT).build();
        clusters.forEach((name, cluster) -> sessions.put(name, Session.connect(cluster.addresses(), patient)));
        try (GroupTransactions transactions = GroupTransactions.over(sessions)) {
            GroupTransaction opening = transactions.transaction();
            clusters.keySet().forEach(name -> opening.then(name, put(ACCOUNT, String.valueOf(FIRST_BALANCE))));
            assertThat(opening.commit().isCommitted()).isTrue();
            for (int i = 0; i < CLIENTS; i++) {
                startClient();
            }
            for (int round = 0; round < 3; round++) {
                awaitTransfers();
                checkSum(transactions);
                clients.remove(0).kill();
                checkSum(transactions);
                startClient();
                JarCluster cluster = List.copyOf(clusters.values()).get(round);
                String leader = cluster.awaitLeader();
                cluster.kill(leader);
                cluster.start(leader);
                checkSum(transactions);
            }
            awaitTransfers();
        } finally {
            sessions.values().forEach(Session::close);
        }

        // Nobody is left but the servers.
        clients.forEach(JarProcess::kill);
        int sum = 0;
        for (JarCluster cluster : clusters.values()) {
            try (StateClient client = StateClient.connect(cluster.addresses(), patient)) {
                await("the servers finish what is left")
                        .atMost(JarProcess.PATIENCE)
                        .untilAsserted(() -> {
                            UnfinishedTransactions left =
                                    client.participant().unfinished().get();
                            assertThat(left.prepared()).isEmpty();
                            assertThat(left.committed()).isEmpty();
                        });
                sum += Integer.parseInt(
                        client.keyValues().get(ACCOUNT).orElseThrow().text());
            }
        }
        assertThat(sum).isEqualTo(clusters.size() * FIRST_BALANCE);
    }
}
