package io.balsa.simulation.internal.scenarios;

import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.simulation.internal.cluster.Cluster;
import io.balsa.simulation.internal.cluster.SimulatedClient;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.transaction.groups.GroupTransaction;
import io.balsa.transaction.groups.GroupTransactionResult;
import io.balsa.transaction.groups.GroupTransactions;
import io.balsa.transaction.internal.groups.GroupTransactionsAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One client process of the {@link Bank} after the other, with a session at each cluster. It reads all accounts, moves money from one to another in one
 * transaction, and often dies in the middle of that.
 */
final class BankClient {
    private static final int ACCOUNTS_OF_A_GROUP = 2;
    private static final long FIRST_BALANCE = 100;
    private static final int LONGEST_PAUSE_MILLIS = 60;
    private static final int LATEST_FAULT_MILLIS = 200;
    private static final long LONGEST_PAUSE_NANOS = 10_000_000_000L;
    private static final long LONGEST_ABSENCE_NANOS = 500_000_000L;

    /** An account, whose key in its group is that of the history. */
    private record Account(String group, String key) {}

    private final Bank bank;
    private final int number;
    private final SplittableRandom random;
    private final List<Account> accounts = new ArrayList<>();
    private Map<String, SimulatedClient> processes = Map.of();
    private Map<String, Session> sessions = Map.of();
    private GroupTransactions transactions;
    private int incarnations;
    private int written;
    private boolean foundNothingLocked;

    BankClient(Bank bank, int number) {
        this.bank = bank;
        this.number = number;
        this.random = bank.world().random("bank client " + number);
        for (String group : bank.clusters().keySet()) {
            for (int i = 0; i < ACCOUNTS_OF_A_GROUP; i++) {
                accounts.add(new Account(group, group + i));
            }
        }
    }

    /** Whether no cluster has had anything of an unfinished transaction after the faults. */
    boolean foundNothingLocked() {
        return foundNothingLocked;
    }

    void begin() {
        String name = "bank" + number + "." + ++incarnations;
        processes = new TreeMap<>();
        bank.clusters()
                .forEach((group, cluster) ->
                        processes.put(group, new SimulatedClient(() -> cluster, number, name + group)));
        Map<String, Session> opened = new TreeMap<>();
        sessions = opened;
        processes.forEach((group, process) -> open(group, process, opened));
    }

    private void open(String group, SimulatedClient process, Map<String, Session> opened) {
        RaftClient client = process.connect();
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofMillis(random.nextLong(2_000, 20_000)))
                .requestTimeout(Duration.ofSeconds(2))
                .clientName(process.name())
                .build();
        CompletableFuture<?> unused = Session.overAsync(client, options, client::close, process.sessionRuntime())
                .whenComplete((session, failure) -> {
                    if (failure != null) {
                        process.after(Duration.ofMillis(100), () -> open(group, process, opened));
                        return;
                    }
                    opened.put(group, session);
                    if (opened.size() == processes.size()) {
                        transactions = GroupTransactionsAccess.over(opened, first().timer(), random.split());
                        next();
                    }
                });
    }

    private SimulatedClient first() {
        return processes.values().iterator().next();
    }

    private void later(Runnable task) {
        first().after(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)), task);
    }

    void end() {
        processes.values().forEach(SimulatedClient::end);
    }

    private void next() {
        if (bank.isCalm()) {
            lookForLocks();
            return;
        }
        // The first client often lives long enough to finish what the others leave behind.
        if (random.nextInt(number == 0 ? 60 : 4) == 0) {
            // At some step of what follows. After a long pause or delay, another client has undone the transaction.
            Runnable fault =
                    switch (random.nextInt(4)) {
                        case 0 -> this::pause;
                        case 1 -> this::holdRequestsBack;
                        default -> this::die;
                    };
            first().after(Duration.ofMillis(random.nextInt(LATEST_FAULT_MILLIS)), fault);
        }
        if (random.nextInt(4) == 0) {
            readOneByOne(accounts.size());
        } else {
            readAll();
        }
    }

    /** Reads single accounts. After one that was written by a transaction, no other shows an earlier state. */
    private void readOneByOne(int count) {
        if (count == 0) {
            later(this::next);
            return;
        }
        Account account = accounts.get(random.nextInt(accounts.size()));
        HistoryRecorder.Handle handle = bank.history().call(first().name(), "get", account.key());
        CompletableFuture<?> unused = sessions.get(account.group())
                .keyValues()
                .getAsync(account.key(), ReadConsistency.LINEARIZABLE)
                .whenComplete((found, failure) -> {
                    if (failure == null) {
                        handle.ok(found.map(KeyValue::text).orElse(null));
                        readOneByOne(count - 1);
                    } else {
                        handle.fail();
                        later(this::next);
                    }
                });
    }

    private void pause() {
        long nanos = random.nextLong(LONGEST_PAUSE_NANOS);
        processes.values().forEach(process -> process.pause(nanos));
    }

    /** All requests to one of the clusters arrive late. */
    private void holdRequestsBack() {
        List<String> groups = List.copyOf(processes.keySet());
        String group = groups.get(random.nextInt(groups.size()));
        Cluster cluster = bank.clusters().get(group);
        long untilNanos = bank.world().nowNanos() + random.nextLong(LONGEST_PAUSE_NANOS);
        cluster.nodes()
                .forEach(node -> cluster.network().clog(processes.get(group).endpoint(), node.index(), untilNanos));
    }

    private void die() {
        end();
        bank.world().after(random.nextLong(LONGEST_ABSENCE_NANOS), this::begin);
    }

    /** Reads all accounts in one transaction. Their sum must be right. */
    private void readAll() {
        GroupTransaction reading = transactions.transaction();
        accounts.forEach(account -> reading.then(account.group(), get(account.key())));
        HistoryRecorder.Handle handle = call(List.of(), all(account -> List.of("get", account.key())));
        commit(reading, handle, result -> {
            if (!result.results().keySet().equals(sessions.keySet())) {
                // The answer of a group was lost.
                handle.fail();
                later(this::next);
                return;
            }
            Map<Account, KeyValue> found = new LinkedHashMap<>();
            accounts.forEach(account ->
                    result.value(account.group(), account.key()).ifPresent(value -> found.put(account, value)));
            handle.ok(List.of(
                    true,
                    all(account ->
                            found.containsKey(account) ? found.get(account).text() : null)));
            long sum = found.values().stream().mapToLong(BankClient::balanceOf).sum();
            long right = found.isEmpty() ? 0 : FIRST_BALANCE * accounts.size();
            if (sum != right) {
                throw bank.world().fail("bank", first().name() + " reads " + found + ", whose sum is " + sum);
            }
            write(found);
        });
    }

    private void write(Map<Account, KeyValue> found) {
        if (found.isEmpty() || bank.isCalm()) {
            writeAll(found);
        } else if (random.nextInt(4) == 0) {
            later(this::next);
        } else {
            Account from = accounts.get(random.nextInt(accounts.size()));
            Account to = accounts.get(random.nextInt(accounts.size()));
            long amount = from.equals(to) ? 0 : 1 + random.nextLong(FIRST_BALANCE / 4);
            Map<Account, Long> balances = new LinkedHashMap<>();
            balances.put(from, balanceOf(found.get(from)) - amount);
            balances.put(to, balanceOf(found.get(to)) + amount);
            write(found, balances, isCommitted -> later(this::next));
        }
    }

    /** Opens the accounts. After the faults, it shows that each of them can be written. */
    private void writeAll(Map<Account, KeyValue> found) {
        Map<Account, Long> balances = new LinkedHashMap<>();
        accounts.forEach(account ->
                balances.put(account, found.containsKey(account) ? balanceOf(found.get(account)) : FIRST_BALANCE));
        write(found, balances, isCommitted -> {
            foundNothingLocked |= isCommitted && bank.isCalm();
            later(this::next);
        });
    }

    /** Writes new balances if the ones that were found are unchanged. */
    private void write(Map<Account, KeyValue> found, Map<Account, Long> balances, Consumer<Boolean> next) {
        GroupTransaction writing = transactions.transaction();
        List<Object> conditions = new ArrayList<>();
        List<Object> actions = new ArrayList<>();
        balances.forEach((account, balance) -> {
            KeyValue before = found.get(account);
            String value = balance + ":" + first().name() + "-" + ++written;
            writing.when(
                    account.group(),
                    before == null
                            ? key(account.key()).isAbsent()
                            : key(account.key()).hasRevision(before.revision()));
            writing.then(account.group(), put(account.key(), value));
            conditions.add(Arrays.asList("value", account.key(), before == null ? null : before.text()));
            actions.add(List.of("put", account.key(), value));
        });
        HistoryRecorder.Handle handle = call(conditions, actions);
        commit(writing, handle, result -> {
            handle.ok(List.of(
                    result.isCommitted(),
                    result.isCommitted() ? Arrays.asList(new Object[actions.size()]) : List.of()));
            next.accept(result.isCommitted());
        });
    }

    private static long balanceOf(KeyValue value) {
        return Long.parseLong(value.text().substring(0, value.text().indexOf(':')));
    }

    private List<Object> all(Function<Account, Object> part) {
        return accounts.stream().map(part).toList();
    }

    private HistoryRecorder.Handle call(List<Object> conditions, List<Object> actions) {
        return bank.history().call(first().name(), "txn", null, conditions, actions);
    }

    private void commit(
            GroupTransaction transaction, HistoryRecorder.Handle handle, Consumer<GroupTransactionResult> next) {
        SimulatedClient process = first();
        CompletableFuture<?> unused = transaction.commitAsync().whenComplete((result, failure) -> {
            process.witness(failure == null ? 1 : failure.getClass().getName().hashCode());
            process.note(() -> "transaction over groups: " + (failure == null ? result : failure.getMessage()));
            if (failure == null) {
                next.accept(result);
                return;
            }
            if (failure instanceof NotAppliedException) {
                handle.fail();
            } else {
                handle.info();
            }
            later(this::next);
        });
    }

    /** Called after the faults, until no cluster has anything of an unfinished transaction. */
    private void lookForLocks() {
        CompletableFuture<Boolean> none = CompletableFuture.completedFuture(true);
        for (Session session : sessions.values()) {
            none = none.thenCombine(
                    session.participant().unfinished(),
                    (before, left) -> before
                            && left.prepared().isEmpty()
                            && left.committed().isEmpty());
        }
        CompletableFuture<?> unused = none.whenComplete((isNothingLeft, failure) -> {
            if (failure == null && isNothingLeft) {
                readAll();
            } else {
                later(this::next);
            }
        });
    }
}
