package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.AccountBuilds.Accounts;
import io.balsa.typed.AccountBuilds.Build;
import io.balsa.typed.AccountBuilds.Deposit;
import io.balsa.typed.AccountBuilds.Fail;
import io.balsa.typed.AccountBuilds.Fault;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A command that throws fails one call, and leaves the state as it was. */
class UndoTest {
    private static final Map<String, Long> BEFORE = Map.of("ann", 500L, "total", 500L);

    @TempDir
    Path directory;

    private TypedMembers members;

    @AfterEach
    void stop() {
        members.close();
    }

    private Replicated<Accounts> alone(UnaryOperator<RaftGroup.Builder<?>> setting) {
        members = members == null ? new TypedMembers(directory, 1) : members;
        return members.start(1, Build.FIRST.schema(), setting.apply(members.builder(1)));
    }

    private Replicated<Accounts> withDeposit(UnaryOperator<RaftGroup.Builder<?>> setting) {
        Replicated<Accounts> bank = alone(setting);
        bank.call(new Deposit("ann", 500));
        return bank;
    }

    @ParameterizedTest
    @CsvSource({
        "UNCHECKED, java.lang.ArithmeticException: by zero",
        "CHECKED, java.io.IOException: as Kotlin does",
        "ASSERTION, java.lang.AssertionError: never",
        "OWN_ERROR, java.lang.Error: not implemented",
        "STACK_OVERFLOW, java.lang.StackOverflowError"
    })
    void theCallerLearnsTheCommandAndTheCause(Fault fault, String cause) {
        Replicated<Accounts> bank = withDeposit(UnaryOperator.identity());

        assertThatThrownBy(() -> bank.call(new Fail(fault)))
                .isInstanceOfSatisfying(CommandUndoneException.class, undone -> assertThat(undone.command())
                        .isEqualTo("Fail"))
                .hasMessage("Fail was undone, since it threw " + cause);

        assertThat(bank.read(Accounts::copy)).isEqualTo(BEFORE);
        assertThat(bank.call(new Deposit("ann", 1))).isEqualTo(501);
    }

    @ParameterizedTest
    @CsvSource({
        "NO_MEMORY, simulated",
        "NO_CLASS, Fail threw java.lang.NoClassDefFoundError: com/acme/Tax. Correct this member's class path",
        "IN_ADVANCE, 'in advance, with java.lang.IllegalStateException: a bug in advance'"
    })
    void whatIsNoOutcomeOfACommandHaltsTheMember(Fault fault, String cause) {
        Replicated<Accounts> bank = withDeposit(UnaryOperator.identity());

        var _ = bank.propose(new Fail(fault));

        assertThatThrownBy(() -> bank.group().halted().join()).hasStackTraceContaining(cause);
    }

    static Stream<Named<UnaryOperator<RaftGroup.Builder<?>>>> settings() {
        return Stream.of(
                Named.of("on disk", UnaryOperator.identity()),
                Named.of("in memory", RaftGroup.Builder::inMemory),
                Named.of("a quick state", RaftGroup.Builder::quickState));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void commandsBeforeAndAfterASnapshotSurviveAnUndo(UnaryOperator<RaftGroup.Builder<?>> setting) {
        Replicated<Accounts> bank = withDeposit(setting);
        assertThatThrownBy(() -> bank.call(new Deposit(null, 7))).isInstanceOf(CommandUndoneException.class);
        bank.group().snapshotNow().join();
        bank.call(new Deposit("bob", 20));

        assertThatThrownBy(() -> bank.call(new Deposit(null, 7))).isInstanceOf(CommandUndoneException.class);
        assertThatThrownBy(() -> bank.call(new Deposit(null, 7))).isInstanceOf(CommandUndoneException.class);

        assertThat(bank.read(Accounts::copy)).isEqualTo(Map.of("ann", 500L, "bob", 20L, "total", 520L));
    }

    @Test
    void aReplayUndoesItAgain() {
        Replicated<Accounts> bank = withDeposit(RaftGroup.Builder::withoutSnapshotOnClose);
        assertThatThrownBy(() -> bank.call(new Deposit(null, 7))).isInstanceOf(CommandUndoneException.class);

        assertThat(alone(UnaryOperator.identity()).read(Accounts::copy)).isEqualTo(BEFORE);
    }

    @Test
    void aRejectionRestoresNothing() {
        Replicated<Accounts> bank = withDeposit(UnaryOperator.identity());
        Accounts before = bank.read(all -> all);

        assertThatThrownBy(() -> bank.call(new Deposit("ann", -1))).isInstanceOf(RejectedException.class);

        assertThat(bank.<Accounts>read(all -> all)).isSameAs(before);
    }

    @Tag("slow")
    @Test
    void theCommandsOfAFollowerKeepTheirOrderThroughManyUndos() {
        members = new TypedMembers(directory, 3);
        List<Replicated<Accounts>> all = members.startAll(Build.FIRST.schema());
        Replicated<Accounts> follower = all.stream()
                .filter(member -> !member.group().isLeader())
                .findFirst()
                .orElseThrow();

        List<CompletableFuture<Long>> calls = IntStream.range(0, 500)
                .mapToObj(i -> follower.propose(new Deposit(i % 10 == 9 ? null : "ann", 1), TestTimeouts.DEFAULT))
                .toList();

        for (int i = 0; i < calls.size(); i++) {
            if (i % 10 == 9) {
                assertThatThrownBy(calls.get(i)::join).hasCauseInstanceOf(CommandUndoneException.class);
            } else {
                assertThat(calls.get(i).join()).isEqualTo(i + 1 - i / 10);
            }
        }
        assertThat(all).allSatisfy(member -> assertThat(member.read(Accounts::copy))
                .isEqualTo(Map.of("ann", 450L, "total", 450L)));
    }
}
