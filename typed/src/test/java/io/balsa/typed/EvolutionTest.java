package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.port.Verification;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.BankBuilds.Bank;
import io.balsa.typed.BankBuilds.Book;
import io.balsa.typed.BankBuilds.Close;
import io.balsa.typed.BankBuilds.CloseNeedingReason;
import io.balsa.typed.BankBuilds.CloseWithReason;
import io.balsa.typed.BankBuilds.Count;
import io.balsa.typed.BankBuilds.MoreTiers;
import io.balsa.typed.BankBuilds.Promote;
import io.balsa.typed.BankBuilds.Put;
import io.balsa.typed.BankBuilds.RenamedBank;
import io.balsa.typed.BankBuilds.RetiredClose;
import io.balsa.typed.BankBuilds.RetypedClose;
import io.balsa.typed.BankBuilds.Tier;
import io.balsa.typed.BankBuilds.UserWithNote;
import io.balsa.typed.BankBuilds.WithComponent;
import io.balsa.typed.BankBuilds.WithConstant;
import io.balsa.typed.BankBuilds.WithField;
import io.balsa.typed.BankBuilds.WithRenamedField;
import io.balsa.typed.BankBuilds.WithRequiredComponent;
import io.balsa.typed.BankBuilds.WithRetiredConstant;
import io.balsa.typed.BankBuilds.WithRetiredField;
import io.balsa.typed.BankBuilds.WithRetypedField;
import io.balsa.typed.BankBuilds.WithStoredAs;
import io.balsa.typed.BankBuilds.WithoutTotal;
import io.balsa.typed.internal.state.TypedState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes each change of the types through a restart, a crash, a rolling upgrade and a rollback. */
class EvolutionTest {
    private static final Schema<Book> FIRST = BankBuilds.first();

    /**
     * A build that starts on the data of the first.
     *
     * @param novelty a command that works only after the adoption; null if there is none
     * @param added what the first build lacks afterwards; null if a rollback stays possible
     */
    record Compatible(String name, Schema<Book> schema, Command<Book, ?> novelty, String added) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** A build whose start fails, and what it names. */
    record Incompatible(Schema<Book> schema, String cause) {
        @Override
        public String toString() {
            return cause;
        }
    }

    @TempDir
    Path directory;

    private TypedMembers members;

    @AfterEach
    void stop() {
        members.close();
    }

    @SuppressWarnings("unchecked") // Promote is a command for that build's own class.
    static Stream<Compatible> compatible() {
        var promote = (Command<Book, ?>) (Command<?, ?>) new Promote("ann", MoreTiers.SILVER);
        return Stream.of(
                new Compatible("add a field", BankBuilds.withState(WithField::new), null, "Bank.fees: long"),
                new Compatible("add components", BankBuilds.withState(WithComponent::new), null, "User.note: String"),
                new Compatible(
                        "add a constant",
                        Schema.of(WithConstant::new, Put.class, Close.class, Promote.class),
                        promote,
                        "Tier.SILVER"),
                new Compatible(
                        "add a command",
                        Schema.of(Bank::new, Put.class, Close.class, Count.class),
                        new Count(),
                        "Count returns Integer"),
                new Compatible(
                        "add an argument",
                        Schema.of(Bank::new, Put.class, CloseWithReason.class),
                        new CloseWithReason("nobody", "fraud"),
                        "Close.reason: String"),
                new Compatible("rename with @StoredAs", BankBuilds.withState(WithStoredAs::new), null, null),
                new Compatible("retire a command", Schema.of(Bank::new, Put.class, RetiredClose.class), null, null));
    }

    static Stream<Incompatible> incompatible() {
        return Stream.of(
                new Incompatible(BankBuilds.withState(WithoutTotal::new), "lacks 'Bank.total: long'"),
                new Incompatible(BankBuilds.withState(WithRenamedField::new), "lacks 'Bank.total: long'"),
                new Incompatible(BankBuilds.withState(WithRetypedField::new), "lacks 'Bank.total: long'"),
                new Incompatible(BankBuilds.withState(RenamedBank::new), "'class Bank'"),
                new Incompatible(Schema.of(Bank::new, Put.class), "'Close returns Void'"),
                new Incompatible(Schema.of(Bank::new, Put.class, RetypedClose.class), "lacks 'Close.id: String'"),
                new Incompatible(
                        BankBuilds.withState(WithRequiredComponent::new),
                        "User.note: the records that the group has stored lack it"),
                new Incompatible(
                        Schema.of(Bank::new, Put.class, CloseNeedingReason.class),
                        "Close.reason: the records that the group has stored lack it"));
    }

    static Stream<Arguments> compatibleAndStop() {
        return compatible().flatMap(change -> Stream.of(Arguments.of(change, false), Arguments.of(change, true)));
    }

    static Stream<Arguments> incompatibleAndStop() {
        return incompatible().flatMap(change -> Stream.of(Arguments.of(change, false), Arguments.of(change, true)));
    }

    /** A member that takes no snapshot on close leaves what a crash does. */
    private Replicated<Book> startAlone(Schema<Book> schema, boolean crashes) {
        RaftGroup.Builder<?> builder = members.builder(1);
        return members.start(1, schema, crashes ? builder.withoutSnapshotOnClose() : builder);
    }

    private void fillAlone(boolean crashes) {
        members = new TypedMembers(directory, 1);
        Replicated<Book> bank = startAlone(FIRST, crashes);
        bank.call(new Put("zoe", true, 0));
        await().until(() -> bank.group().status().snapshotIndex() > 0);
        bank.call(new Close("zoe"));
        bank.call(new Put("ann", true, 500));
        bank.call(new Put("bob", false, 20));
    }

    private List<Replicated<Book>> fillThree() {
        members = new TypedMembers(directory, 3);
        List<Replicated<Book>> all = members.startAll(FIRST);
        all.get(0).call(new Put("ann", true, 500));
        all.get(1).call(new Put("bob", false, 20));
        all.get(2).call(new Close("nobody"));
        return all;
    }

    private Replicated<Book> restart(int number, Schema<Book> schema) {
        Replicated<Book> member = members.start(number, schema);
        member.group().awaitReady(TestTimeouts.DEFAULT);
        return member;
    }

    private static long totalOf(Replicated<Book> bank) {
        return bank.read(Book::total);
    }

    private void awaitAdoption() {
        await().until(() -> members.running().stream()
                .allMatch(member -> member.pendingChanges().isEmpty()));
    }

    private void assertAllAgree() {
        Verification result = members.running()
                .getFirst()
                .group()
                .verify(TestTimeouts.DEFAULT)
                .join();
        assertThat(result.members())
                .hasSameSizeAs(members.running())
                .allMatch(member -> member.status() == Verification.Status.AGREES);
    }

    @ParameterizedTest
    @MethodSource("compatibleAndStop")
    void aCompatibleBuildKeepsAllData(Compatible change, boolean crashes) {
        fillAlone(crashes);

        Replicated<Book> bank = startAlone(change.schema(), crashes);
        bank.call(new Put("eve", true, 3));
        if (change.novelty() != null) {
            bank.call(change.novelty());
        }

        assertThat(bank.pendingChanges()).isEmpty();
        assertThat(bank.read(Book::ids)).containsExactlyInAnyOrder("ann", "bob", "eve");
        assertThat(totalOf(startAlone(change.schema(), crashes))).isEqualTo(523);
    }

    @ParameterizedTest
    @MethodSource("incompatibleAndStop")
    void anIncompatibleBuildFailsAtItsStartAndChangesNothing(Incompatible change, boolean crashes) {
        fillAlone(crashes);

        assertThatThrownBy(() -> startAlone(change.schema(), false))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(change.cause())
                .hasMessageNotContainingAny("readState", "withoutSnapshotOnClose", "TypedState");
        assertThat(totalOf(startAlone(FIRST, false))).isEqualTo(520);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("compatible")
    void aRollingUpgradeCanBeUndoneUntilTheAdoption(Compatible change) {
        Replicated<Book> old = fillThree().get(2);
        restart(1, change.schema());
        Replicated<Book> upgraded = restart(2, change.schema());
        upgraded.group().transferLeadership(NodeId.of("n2")).join();

        upgraded.call(new Put("eve", true, 3));
        old.call(new Close("nobody"));
        if (change.novelty() != null) {
            assertThatThrownBy(() -> upgraded.call(change.novelty()))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("until all members run the same build");
        }
        assertAllAgree();
        assertThat(totalOf(restart(1, FIRST))).isEqualTo(523);

        restart(1, change.schema());
        Replicated<Book> last = restart(3, change.schema());
        last.call(new Put("joe", true, 1));
        if (change.novelty() != null) {
            await().ignoreException(NotAppliedException.class).untilAsserted(() -> last.call(change.novelty()));
        }
        awaitAdoption();
        assertAllAgree();
        assertThat(totalOf(last)).isEqualTo(524);

        if (change.added() == null) {
            assertThat(totalOf(restart(3, FIRST))).isEqualTo(524);
        } else {
            assertThatThrownBy(() -> members.start(3, FIRST)).hasMessageContaining(change.added());
        }
    }

    @Tag("slow")
    @Test
    void anIncompatibleMemberFailsAloneAndReturnsWithItsFormerBuild() {
        Replicated<Book> other = fillThree().getFirst();

        incompatible().forEach(change -> assertThatThrownBy(() -> members.start(3, change.schema()))
                .hasMessageContaining(change.cause()));
        other.call(new Put("eve", true, 3));

        assertThat(totalOf(restart(3, FIRST))).isEqualTo(523);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewFieldBeginsAtItsInitialValueAndKeepsWhatTheFirstCommandWrites(boolean crashes) {
        fillAlone(crashes);
        Schema<Book> schema = BankBuilds.withState(WithField::new);

        startAlone(schema, crashes).call(new Put("eve", true, 3));

        assertThat((long) startAlone(schema, crashes).read(book -> ((WithField) book).fees))
                .isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storedRecordsGetEmptyValuesForNewComponents(boolean crashes) {
        fillAlone(crashes);

        Replicated<Book> bank = startAlone(BankBuilds.withState(WithComponent::new), crashes);
        bank.call(new Put("eve", true, 3));

        Map<String, UserWithNote> users = bank.read(book -> Map.copyOf(((WithComponent) book).users));
        assertThat(users.get("ann")).isEqualTo(new UserWithNote("ann", Tier.GOLD, null, List.of()));
        assertThat(users.get("eve")).isEqualTo(new UserWithNote("eve", Tier.GOLD, "new", List.of("a")));
    }

    @Test
    void aNewCommandAllowsARollbackUntilItsFirstUse() {
        fillAlone(false);
        Replicated<Book> bank = startAlone(Schema.of(Bank::new, Put.class, CloseWithReason.class, Count.class), false);

        bank.call(new CloseWithReason("bob", null));

        assertThat(bank.pendingChanges()).contains("+ Count returns Integer", "+ Close.reason: String");
        assertThat(startAlone(FIRST, false).read(Book::ids)).containsExactly("ann");
    }

    @Test
    void aRemoteClientIsNotRefusedAtTheFirstUseOfACommand() {
        fillAlone(false);
        Schema<Book> schema = Schema.of(Bank::new, Put.class, Close.class, Count.class);
        startAlone(schema, false);

        try (var client =
                schema.connect(RaftGroupClient.builder(members.address(1)).open())) {
            assertThat(client.call(new Count())).isEqualTo(2);
        }
    }

    @Tag("slow")
    @Test
    void whatIsRetiredKeepsWorkingWhileBuildsAreMixed() {
        fillThree();
        Replicated<Book> retiring = restart(1, BankBuilds.withState(WithRetiredField::new));
        Replicated<Book> other = restart(2, BankBuilds.withState(WithRetiredConstant::new));
        Replicated<Book> third = restart(3, Schema.of(Bank::new, Put.class, RetiredClose.class));

        retiring.call(new Put("eve", false, 3));
        other.call(new Put("joe", false, 1));
        third.call(new RetiredClose("ann"));

        assertAllAgree();
        for (int number = 1; number <= 3; number++) {
            Replicated<Book> rolledBack = restart(number, FIRST);
            assertThat(totalOf(rolledBack)).isEqualTo(524);
            assertThat(rolledBack.read(Book::ids)).containsExactlyInAnyOrder("bob", "eve", "joe");
        }
    }

    @Tag("slow")
    @Test
    void aFieldIsRemovedByTwoRollingUpgrades() {
        fillThree();
        for (Supplier<Book> build : List.<Supplier<Book>>of(WithRetiredField::new, WithoutTotal::new)) {
            for (int number = 1; number <= 3; number++) {
                restart(number, BankBuilds.withState(build)).call(new Put("user" + number, true, 1));
            }
            awaitAdoption();
            assertAllAgree();
        }

        assertThat(restart(1, BankBuilds.withState(WithoutTotal::new)).read(Book::ids))
                .hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetiredConstantThatIsStillStoredAllowsARollback(boolean crashes) {
        fillAlone(crashes);

        startAlone(BankBuilds.withState(WithRetiredConstant::new), crashes).call(new Put("eve", true, 3));

        Tier tier = startAlone(FIRST, crashes)
                .read(book -> ((Bank) book).users.get("bob").tier());
        assertThat(tier).isEqualTo(Tier.IRON);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetiredFieldMayBeDeletedInTheNextBuildAndReturnsEmptyInARollback(boolean crashes) {
        fillAlone(crashes);
        startAlone(BankBuilds.withState(WithRetiredField::new), crashes);
        await().until(() -> members.running().getFirst().group().status().firstIndex() > 1);

        assertThat(startAlone(BankBuilds.withState(WithoutTotal::new), false).read(Book::ids))
                .hasSize(2);

        Replicated<Book> rolledBack = startAlone(FIRST, false);
        rolledBack.call(new Put("eve", true, 3));
        assertThat(totalOf(rolledBack)).isEqualTo(3);
    }

    @Tag("slow")
    @Test
    void aMemberThatLacksARetiredCommandJoinsAfterRestarts() {
        fillAlone(true);
        Replicated<Book> retiring = startAlone(Schema.of(Bank::new, Put.class, RetiredClose.class), true);
        assertThatThrownBy(() -> retiring.call(new RetiredClose("ann")))
                .isExactlyInstanceOf(NotAppliedException.class)
                .hasMessageStartingWith("Close is not in the group's schema");
        await().until(() -> retiring.group().status().firstIndex() > 1);
        Schema<Book> without = Schema.of(Bank::new, Put.class);
        Replicated<Book> first = startAlone(without, true);
        first.call(new Put("eve", true, 3));

        Replicated<Book> second = members.start(2, without);
        first.group()
                .changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), members.address(2)))
                .join();

        second.group().awaitReady(TestTimeouts.DEFAULT);
        assertThat(totalOf(second)).isEqualTo(523);
    }

    @Tag("slow")
    @Test
    void aRetiredConstantStaysWhileItIsStoredAndDelaysNoAddition() {
        fillAlone(false);
        Schema<Book> schema = Schema.of(WithRetiredConstant::new, Put.class, Close.class, Count.class);
        Replicated<Book> bank = startAlone(schema, false);

        assertThat(bank.call(new Count())).isEqualTo(2);
        assertThat(bank.pendingChanges()).containsExactly("- Tier.IRON");
        await().untilAsserted(
                        () -> assertThat(bank.group().health().toString()).contains("the state still holds Tier.IRON"));

        bank.call(new Close("bob"));
        awaitAdoption();
        await().untilAsserted(() -> assertThat(bank.group().health().toString()).doesNotContain("Tier.IRON"));
    }

    @Tag("slow")
    @Test
    void anAdoptionWaitsForAMemberThatIsDownAndThenHoldsWithoutIt() {
        fillThree();
        Schema<Book> schema = Schema.of(WithField::new, Put.class, Close.class, Count.class);
        // It announces the new build, and may return with the old one.
        restart(3, schema);
        restart(2, schema);
        members.stop(3);
        Replicated<Book> first = restart(1, schema);
        first.call(new Put("eve", true, 3));
        assertThatThrownBy(() -> first.call(new Count())).isInstanceOf(NotAppliedException.class);
        await().untilAsserted(() -> assertThat(
                        members.running().stream().map(it -> it.group().health().toString()))
                .anyMatch(health -> health.contains("[n3] can't be reached")));

        try (CapturedLog log = new CapturedLog(TypedState.class)) {
            restart(3, schema);
            awaitAdoption();
            assertThat(log.lines()).anyMatch(line -> line.contains("[Bank.fees] begin with their initial values"));
        }
        assertThat((long) first.read(book -> ((WithField) book).fees)).isEqualTo(7);

        members.stop(3);
        assertThat(restart(2, schema).call(new Count())).isEqualTo(3);
    }
}
