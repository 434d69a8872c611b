package io.balsa.raft.internal.group.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.state.hosted.Divergence;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LedgerTest {
    private static final int VERSION = 2;

    private final AtomicInteger repairs = new AtomicInteger();
    private Ledger ledger = ledgerAccepting(0);

    private Ledger ledgerAccepting(long index) {
        Ledger created = new Ledger(new Agreement.Settings("node n1", VERSION, index, any -> "accept(" + any + ")"));
        created.listen(() -> {}, repairs::incrementAndGet);
        return created;
    }

    private void run(long index, String command, Execution.Outcome outcome, int result) {
        ledger.ran(index, new Execution(command, outcome, new byte[] {(byte) result}));
    }

    private void receive(long index, Execution.Outcome outcome, int result) {
        byte leaders = Marker.Receipt.outcomeOf(new Execution("any", outcome, new byte[] {(byte) result}));
        ledger.compare(new Marker.Receipt(index, new byte[] {leaders}), index + 1);
    }

    private void seal(long index, Map<String, Long> own, int leadersVersion, Map<String, Long> leaders) {
        ledger.sealed(index);
        ledger.noteChecksums(index, own);
        ledger.compare(new Marker.Checksums(index, leadersVersion, leaders), index + 1);
    }

    private String problem() {
        return ledger.divergence().map(Divergence::problem).orElse("");
    }

    private void repairFrom(long index) {
        ledger.restoring(index);
        ledger.restored(index, false);
        ledger.rebuilt();
    }

    @ParameterizedTest
    @CsvSource({
        "DONE, DONE, ''",
        "REFUSED, REFUSED, ''",
        "UNREADABLE, REFUSED, ''",
        "DONE, REFUSED, 'Add at index 5 failed for its caller, but succeeds here'",
        "REFUSED, DONE, 'Add at index 5 succeeded for its caller, but fails here'",
        "UNREADABLE, DONE, 'Add at index 5 has succeeded for its caller'"
    })
    void onlyWhetherACommandWasDoneMustMatch(Execution.Outcome own, Execution.Outcome leaders, String fact) {
        run(5, "Add", own, 1);

        receive(5, leaders, 2);

        assertThat(problem().replaceAll("\\. .*", "")).isEqualTo(fact);
        assertThat(ledger.hasUnconfirmed() || ledger.hasUnreadable()).isFalse();
    }

    @Test
    void anotherResultNamesTheCommandOnceASealDiffers() {
        run(5, "Add", Execution.Outcome.DONE, 1);
        receive(5, Execution.Outcome.DONE, 1);
        run(7, "Charge", Execution.Outcome.DONE, 1);
        receive(7, Execution.Outcome.DONE, 2);

        seal(9, Map.of("Bank.cents", 1L, "Bank.names", 4L), VERSION, Map.of("Bank.cents", 2L, "Bank.names", 4L));

        assertThat(problem())
                .startsWith("its state at index 9 has other content in Bank.cents, after Charge. ")
                .endsWith("accept(10)");
    }

    @Test
    void onlyPartsThatBothListInTheSameVersionAreCompared() {
        seal(3, Map.of("a", 1L), VERSION + 1, Map.of("a", 2L));
        seal(5, Map.of("a", 1L, "own", 7L), VERSION, Map.of("a", 1L, "leaders", 8L));

        assertThat(ledger.divergence()).isEmpty();
    }

    @Test
    void anUnreadableCommandThatGetsNoReceiptIsADifference() {
        run(5, "Add", Execution.Outcome.UNREADABLE, 0);

        ledger.leads(true);

        assertThat(problem()).startsWith("Add at index 5 may have succeeded for its caller");
    }

    @Test
    void aRepairedMemberIsTrustedOnlyWithTheLeadersStateOrAfterASeal() {
        run(5, "Add", Execution.Outcome.DONE, 1);
        receive(5, Execution.Outcome.REFUSED, 0);

        repairFrom(8);
        assertThat(ledger.divergence()).isEmpty();
        seal(9, Map.of("a", 1L), VERSION, Map.of("a", 1L));

        run(11, "Add", Execution.Outcome.DONE, 1);
        receive(11, Execution.Outcome.DONE, 1);
        assertThat(problem()).contains("waits for a seal");
        assertThat(ledger.contradictedIndex()).isZero();

        // The leader's snapshot has failed, so the receipts suffice.
        seal(13, Map.of("a", 2L), VERSION, Map.of());
        assertThat(ledger.divergence()).isEmpty();
        assertThat(repairs).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndoMustNotChangeTheOutcomeOfAnEarlierCommand(boolean hasReceipt) {
        run(5, "Claim", Execution.Outcome.DONE, 1);
        Marker.Receipt receipt = ledger.nextReceipt(100).orElseThrow();
        Ledger replay = ledger.forReplay();
        replay.ran(5, new Execution("Claim", Execution.Outcome.REFUSED, new byte[0]));

        if (hasReceipt) {
            ledger.compare(receipt, 6);
            replay.compare(receipt, 6);
        }
        replay.endReplay(7);

        assertThat(problem())
                .startsWith("Claim at index 5 succeeded for its caller, but fails here when an undo runs it again");
    }

    @Test
    void anAcceptedIndexCoversNoLaterEntry() {
        ledger = ledgerAccepting(6);
        run(5, "Add", Execution.Outcome.DONE, 1);
        receive(5, Execution.Outcome.REFUSED, 0);
        assertThat(ledger.divergence()).isEmpty();

        run(7, "Add", Execution.Outcome.DONE, 1);
        receive(7, Execution.Outcome.REFUSED, 0);
        assertThat(ledger.contradictedIndex()).isEqualTo(8);
    }

    @Test
    void aReceiptThatIsFullLeavesTheRestToTheNext() {
        run(5, "Add", Execution.Outcome.REFUSED, 0);
        run(7, "Add", Execution.Outcome.REFUSED, 0);
        run(8, "Add", Execution.Outcome.REFUSED, 0);

        Marker.Receipt first = ledger.nextReceipt(3).orElseThrow();
        ledger.compare(first, 9);

        assertThat(first.outcomes()).containsExactly(1, 0, 1);
        assertThat(ledger.nextReceipt(3).orElseThrow().firstIndex()).isEqualTo(8);
    }
}
