package io.balsa.transaction.groups;

import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.transaction.UnfinishedTransactions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each of three processes has a member of three groups, and moves money between them. One after the other is closed in the middle of its transactions,
 * with the leaders that it has, and starts again.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class RaftGroupsBankTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final List<String> GROUPS = List.of("eu", "us", "asia");
    private static final int FIRST_BALANCE = 100;
    private static final int TRANSFERS_BEFORE_THE_NEXT_END = 20;

    @TempDir
    Path data;

    private final List<Integer> ports = LocalPorts.free(3);
    private final List<Server> open = new ArrayList<>();
    private final AtomicInteger transfers = new AtomicInteger();

    /** A member of each group, with a session there and a thread that moves money. */
    private final class Server {
        private final int number;
        private final RaftGroups groups;
        private final List<RaftGroup<?>> started = new ArrayList<>();
        private final Map<String, Session> sessions = new LinkedHashMap<>();
        private final Thread worker = new Thread(this::move);
        private GroupTransactions transactions;
        private volatile boolean isClosed;

        Server(int number) {
            this.number = number;
            RaftGroups.Builder builder = RaftGroups.builder("n" + number)
                    .dataDirectory(data.resolve("n" + number))
                    .requestTimeout(PATIENCE);
            for (int member = 0; member < ports.size(); member++) {
                builder.member("n" + member, "127.0.0.1:" + ports.get(member));
            }
            groups = builder.open();
            open.add(this);
        }

        Server start() {

            for (String group : GROUPS) {
                started.add(groups.startMachine(group, new CoordinationStateMachine()));
            }
            SessionOptions options = SessionOptions.builder()
                    .requestTimeout(Duration.ofSeconds(10))
                    .openInBackground(true)
                    .build();
            for (int i = 0; i < GROUPS.size(); i++) {
                sessions.put(GROUPS.get(i), Session.over(started.get(i).client(), options));
            }
            transactions = GroupTransactions.over(sessions);
            return this;
        }

        void move() {
            SplittableRandom random = new SplittableRandom(number);
            while (!isClosed) {
                String from = GROUPS.get(random.nextInt(GROUPS.size()));
                String to = GROUPS.get(random.nextInt(GROUPS.size()));
                try {
                    transactions.transact(accounts -> {
                        int source = amount(accounts, from);
                        accounts.put(from, "account", String.valueOf(source - 1));
                        accounts.put(to, "account", String.valueOf(amount(accounts, to) + 1));
                        return null;
                    });
                    transfers.incrementAndGet();
                } catch (RequestException | IllegalStateException notKnown) {
                    // It has happened in both groups or in none.
                }
            }
        }

        private static int amount(GroupView accounts, String group) {
            return Integer.parseInt(accounts.get(group, "account").orElseThrow().text());
        }

        /** Ends without finishing anything. */
        void die() {
            isClosed = true;
            sessions.values().forEach(Session::detach);
            groups.close();
            transactions.close();
            open.remove(this);
        }
    }

    @AfterEach
    void closeAll() {
        List.copyOf(open).forEach(Server::die);
    }

    /** Also logs the state of all replicas, which explains a timeout. */
    private boolean isTransient(Throwable failure) {
        Log.of(RaftGroupsBankTest.class)
                .warn(
                        "no sum yet: {}",
                        open.stream()
                                .flatMap(server -> server.started.stream())
                                .map(RaftGroup::status)
                                .toList(),
                        failure);
        return failure instanceof RequestException;
    }

    private int sum(Server process) {
        GroupTransaction reading = process.transactions.transaction();
        GROUPS.forEach(group -> reading.then(group, get("account")));
        GroupTransactionResult result = reading.commit();
        return GROUPS.stream()
                .mapToInt(group -> Integer.parseInt(
                        result.value(group, "account").orElseThrow().text()))
                .sum();
    }

    @Test
    void theSumStaysRightWhileProcessesEndInTheMiddleOfTheirTransactions() throws Exception {
        List<Server> processes = new ArrayList<>();
        for (int number = 0; number < ports.size(); number++) {
            processes.add(new Server(number));
        }
        processes.forEach(Server::start);
        GroupTransaction opening = processes.get(0).transactions.transaction();
        GROUPS.forEach(group -> opening.then(group, put("account", String.valueOf(FIRST_BALANCE))));
        Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> opening.commit()
                .isCommitted());
        processes.forEach(process -> process.worker.start());

        for (int number = 0; number < ports.size(); number++) {
            int before = transfers.get();
            Awaitility.await().atMost(PATIENCE).until(() -> transfers.get() > before + TRANSFERS_BEFORE_THE_NEXT_END);
            Server ending = processes.get(number);
            ending.die();
            ending.worker.join();
            processes.set(number, new Server(number).start());
            processes.get(number).worker.start();
            Server other = processes.get((number + 1) % ports.size());
            for (int look = 0; look < 5; look++) {
                // Waits only for an answer: the first one must be right.
                int sum = Awaitility.await()
                        .atMost(PATIENCE)
                        .ignoreExceptionsMatching(this::isTransient)
                        .until(() -> sum(other), found -> true);
                assertThat(sum).isEqualTo(GROUPS.size() * FIRST_BALANCE);
            }
        }
        for (Server process : processes) {
            process.isClosed = true;
            process.worker.join();
        }
        for (Session session : processes.get(0).sessions.values()) {
            Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
                UnfinishedTransactions left = session.participant().unfinished().get();
                assertThat(left.prepared()).isEmpty();
                assertThat(left.committed()).isEmpty();
            });
        }
        assertThat(sum(processes.get(0))).isEqualTo(GROUPS.size() * FIRST_BALANCE);
    }
}
