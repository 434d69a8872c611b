package io.balsa.transaction.groups;

import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.VirtualGroups;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionConflictException;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.UnfinishedTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client dies after each step of a transaction. Another one finishes or undoes it, and nothing stays locked. */
@Tag("case-118")
class DeadClientsTest {
    private static final List<String> GROUPS = List.of("eu", "us", "asia");
    private static final Duration SHORT = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    void aTransactionIsFinishedOrUndoneWhereverItsClientDies() {
        boolean finished = false;
        boolean everCommitted = false;
        boolean everUndone = false;
        for (int commands = 1; !finished; commands++) {
            for (boolean getsLastAnswer : new boolean[] {false, true}) {
                for (Duration ttl : List.of(SHORT, LONG)) {
                    VirtualGroups groups = new VirtualGroups(GROUPS.toArray(String[]::new));
                    VirtualGroups.ClientProcess dying = groups.process(ttl);
                    GroupTransactions transactions = over(groups, dying);
                    CompletableFuture<GroupTransactionResult> first = transfer(transactions, 1);
                    assertThat(groups.await(first).isCommitted()).isTrue();

                    dying.diesAfter(commands, getsLastAnswer);
                    CompletableFuture<GroupTransactionResult> second = transfer(transactions, 2);
                    groups.advance(Duration.ofSeconds(1));
                    finished = !dying.isDead();

                    VirtualGroups.ClientProcess other = groups.process(LONG);
                    GroupTransactions survivors = over(groups, other);
                    survivors.finisher().start();
                    groups.advance(Duration.ofSeconds(Finisher.OVERDUE_SECONDS + 5));

                    String when = "after " + commands + " commands, answer " + getsLastAnswer + ", ttl " + ttl;
                    List<String> values = values(groups, other);
                    assertThat(values).as(when).isIn(List.of("1", "1", "1"), List.of("2", "2", "2"));
                    boolean isCommitted = values.get(0).equals("2");
                    everCommitted |= isCommitted;
                    everUndone |= !isCommitted;
                    assertThat(second.isDone() && !second.isCompletedExceptionally() && !isCommitted)
                            .as(when)
                            .isFalse();
                    for (Session session : other.sessions().values()) {
                        UnfinishedTransactions left =
                                groups.await(session.participant().unfinished());
                        assertThat(left.prepared()).as(when).isEmpty();
                        assertThat(left.committed()).as(when).isEmpty();
                    }
                    assertThat(groups.await(transfer(survivors, 3)).isCommitted())
                            .as(when)
                            .isTrue();
                }
            }
        }
        assertThat(everCommitted).isTrue();
        assertThat(everUndone).isTrue();
    }

    private static Participant leavePartIn(VirtualGroups groups, VirtualGroups.ClientProcess process) {
        Participant primary = process.sessions().get("eu").participant();
        Participant other = process.sessions().get("us").participant();
        TransactionId id = primary.begin(groups.await(primary.identify())).orElseThrow();
        groups.await(other.prepare(groups.await(other.identify()), id, List.of(), List.of(put("account", "1"))));
        return other;
    }

    @Test
    void aNewClientFinishesAnOldPartAtItsFirstLookAlthoughAThirdGroupIsDown() {
        VirtualGroups groups = new VirtualGroups(GROUPS.toArray(String[]::new));
        VirtualGroups.ClientProcess process = groups.process(LONG);
        Participant other = leavePartIn(groups, process);
        groups.advance(Duration.ofMinutes(1));
        groups.await(process.sessions().get("us").keyValues().putAsync("moves the clock", new byte[0]));
        groups.cutOff("asia", true);

        over(groups, process).finisher().start();
        groups.advance(Duration.ofMillis(2_500));

        assertThat(groups.await(other.unfinished()).prepared()).isEmpty();
    }

    @Test
    void aTransactionThatALockOutlastsNamesTheKey() {
        VirtualGroups groups = new VirtualGroups(GROUPS.toArray(String[]::new));
        VirtualGroups.ClientProcess process = groups.process(LONG);
        leavePartIn(groups, process);

        assertThatThrownBy(() -> groups.await(transfer(over(groups, process), 1)))
                .hasCauseInstanceOf(TransactionConflictException.class)
                .hasMessageContaining("within 2s")
                .hasMessageContaining("'account'");
    }

    private static GroupTransactions over(VirtualGroups groups, VirtualGroups.ClientProcess process) {
        return new GroupTransactions(process.sessions(), groups.timer(), new SplittableRandom(1));
    }

    private static CompletableFuture<GroupTransactionResult> transfer(GroupTransactions transactions, int number) {
        GroupTransaction transaction = transactions.transaction();
        for (String group : GROUPS) {
            transaction.then(group, put("account", String.valueOf(number)));
            if (number > 1) {
                transaction.when(group, key("account").exists());
            }
        }
        return transaction.commitAsync();
    }

    private static List<String> values(VirtualGroups groups, VirtualGroups.ClientProcess process) {
        List<String> values = new ArrayList<>();
        process.sessions()
                .forEach((name, session) ->
                        values.add(groups.await(session.keyValues().getAsync("account", ReadConsistency.LINEARIZABLE))
                                .map(KeyValue::text)
                                .orElse("")));
        return values;
    }
}
