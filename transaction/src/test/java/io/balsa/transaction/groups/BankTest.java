package io.balsa.transaction.groups;

import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.VirtualGroups;
import io.balsa.testrules.TestSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Money moves between accounts in three groups, while clients die and groups can't be reached. The sum is right whenever anybody looks. */
// A failed transfer is counted as none.
@SuppressWarnings("FutureReturnValueIgnored")
@Tag("random")
class BankTest {
    private static final List<String> GROUPS = List.of("eu", "us", "asia");
    private static final int ACCOUNTS_PER_GROUP = 2;
    private static final int FIRST_BALANCE = 100;
    private static final int SUM = GROUPS.size() * ACCOUNTS_PER_GROUP * FIRST_BALANCE;
    private static final int CLIENTS = 5;
    private static final Duration TTL = Duration.ofSeconds(8);

    private VirtualGroups groups;
    private SplittableRandom random;
    private int transfers;
    private int deadClients;
    /** What the looks have found. */
    private final List<Integer> sums = new ArrayList<>();

    private record Account(String group, String key) {}

    /** The seeds are part of the test names. */
    static LongStream seeds() {
        return TestSeeds.upTo(3);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theSumIsRightWheneverAnybodyLooks(long seed) {
        random = new SplittableRandom(seed);
        groups = new VirtualGroups(GROUPS.toArray(String[]::new));
        VirtualGroups.ClientProcess auditor = groups.process(Duration.ofHours(1));
        GroupTransactions audit = over(auditor);
        audit.finisher().start();
        GroupTransaction opening = audit.transaction();
        accounts().forEach(account -> opening.then(account.group(), put(account.key(), String.valueOf(FIRST_BALANCE))));
        assertThat(groups.await(opening.commitAsync()).isCommitted()).isTrue();
        groups.delayRequests(random.split());

        look(audit);
        for (int client = 0; client < CLIENTS; client++) {
            live();
        }
        for (int second = 0; second < 30; second++) {
            if (random.nextInt(8) == 0) {
                String unreachable = GROUPS.get(random.nextInt(GROUPS.size()));
                groups.cutOff(unreachable, true);
                groups.advance(Duration.ofSeconds(random.nextInt(1, 5)));
                groups.cutOff(unreachable, false);
            }
            groups.advance(Duration.ofSeconds(1));
            for (; deadClients > 0; deadClients--) {
                live();
            }
        }
        // Without new clients, the looks find the accounts free in the end.
        for (int second = 0; second < 300 && (sums.size() <= 3 || transfers <= 10); second++) {
            groups.advance(Duration.ofSeconds(1));
        }
        assertThat(sums).containsOnly(SUM);
        assertThat(transfers).isGreaterThan(10);
        assertThat(sums).hasSizeGreaterThan(3);
    }

    private GroupTransactions over(VirtualGroups.ClientProcess process) {
        return new GroupTransactions(process.sessions(), groups.timer(), random.split());
    }

    private static List<Account> accounts() {
        List<Account> accounts = new ArrayList<>();
        for (String group : GROUPS) {
            for (int number = 0; number < ACCOUNTS_PER_GROUP; number++) {
                accounts.add(new Account(group, "account/" + number));
            }
        }
        return accounts;
    }

    /** Starts a client that makes transfers until it dies. */
    private void live() {
        VirtualGroups.ClientProcess process = groups.process(TTL);
        process.diesAfter(random.nextInt(10, 200), random.nextBoolean());
        transfer(process, over(process));
    }

    private void transfer(VirtualGroups.ClientProcess process, GroupTransactions transactions) {
        List<Account> accounts = accounts();
        Account from = accounts.remove(random.nextInt(accounts.size()));
        Account to = accounts.remove(random.nextInt(accounts.size()));
        int amount = random.nextInt(1, 10);
        balance(process, from)
                .thenCombine(balance(process, to), (source, target) -> transactions
                        .transaction()
                        .when(from.group(), key(from.key()).hasRevision(source.revision()))
                        .when(to.group(), key(to.key()).hasRevision(target.revision()))
                        .then(from.group(), put(from.key(), String.valueOf(amountOf(source) - amount)))
                        .then(to.group(), put(to.key(), String.valueOf(amountOf(target) + amount)))
                        .commitAsync())
                .thenCompose(committing -> committing)
                .whenComplete((result, failure) -> transfers += failure == null && result.isCommitted() ? 1 : 0);
        groups.timer().schedule(random.nextLong(200_000_000), () -> {
            if (process.isDead()) {
                deadClients++;
            } else {
                transfer(process, transactions);
            }
        });
    }

    private CompletableFuture<KeyValue> balance(VirtualGroups.ClientProcess process, Account account) {
        return process.sessions()
                .get(account.group())
                .keyValues()
                .getAsync(account.key(), ReadConsistency.LINEARIZABLE)
                .thenApply(Optional::orElseThrow);
    }

    private static int amountOf(KeyValue value) {
        return Integer.parseInt(value.text());
    }

    /** Reads all accounts in one transaction, again and again. */
    private void look(GroupTransactions audit) {
        GroupTransaction reading = audit.transaction();
        accounts().forEach(account -> reading.then(account.group(), get(account.key())));
        reading.commitAsync().whenComplete((result, failure) -> {
            if (failure == null) {
                int sum = 0;
                for (Account account : accounts()) {
                    sum += amountOf(result.value(account.group(), account.key()).orElseThrow());
                }
                sums.add(sum);
            }
            groups.timer().schedule(random.nextLong(300_000_000), () -> look(audit));
        });
    }
}
