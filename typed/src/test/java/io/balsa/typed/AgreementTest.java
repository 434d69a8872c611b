package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.Seals;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.Health;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.AccountBuilds.Accounts;
import io.balsa.typed.AccountBuilds.Ballast;
import io.balsa.typed.AccountBuilds.Build;
import io.balsa.typed.AccountBuilds.Credit;
import io.balsa.typed.AccountBuilds.Deposit;
import io.balsa.typed.AccountBuilds.Odd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Members whose code differs keep the outcomes that the leader has told, and a harmless change goes unnoticed. */
@Tag("slow")
class AgreementTest {
    @TempDir
    Path directory;

    private TypedMembers members;

    @AfterEach
    void stop() {
        members.close();
    }

    /** Starts the voter n1, which so stays the leader, and the learner n2. */
    private <S> List<Replicated<S>> pair(Schema<S> leaders, Schema<S> other) {
        members = new TypedMembers(directory, 2);
        Replicated<S> leader = members.start(1, leaders, builderOfPair(1));
        Replicated<S> learner = members.start(2, leaders, builderOfPair(2));
        learner.group().awaitReady(TestTimeouts.DEFAULT);
        await().until(() -> learner.pendingChanges().isEmpty());
        return List.of(leader, restartLearner(other));
    }

    private <S> Replicated<S> restartLearner(Schema<S> schema) {
        Replicated<S> learner = members.start(2, schema, builderOfPair(2));
        learner.group().awaitReady(TestTimeouts.DEFAULT);
        return learner;
    }

    private RaftGroup.Builder<?> builderOfPair(int number) {
        return RaftGroup.builder("n" + number)
                .dataDirectory(directory.resolve("n" + number))
                .member("n1", members.address(1))
                .worker("n2", members.address(2));
    }

    private Path savedState(int number) {
        return directory.resolve("n" + number).resolve("snapshots").resolve("before-repair.snapshot-kept");
    }

    private static String findingsOf(Replicated<?> member) {
        return member.group().health().findingsOf(member.group().id()).stream()
                .map(Health.Finding::detail)
                .toList()
                .toString();
    }

    private void assertUnnoticed(Replicated<?> leader, Replicated<?> learner) {
        Seals.awaitSeal(leader.group(), learner.group());
        assertThat(findingsOf(learner)).doesNotContain("differs");
        assertThat(savedState(2)).doesNotExist();
    }

    private void assertRepaired(Replicated<Accounts> leader, Replicated<Accounts> learner) {
        await().until(() -> Files.exists(savedState(2)));
        learner.group().awaitReady(TestTimeouts.DEFAULT);
        assertThat(learner.read(Accounts::copy)).isEqualTo(leader.read(Accounts::copy));
    }

    private static void sendEachKind(Replicated<Accounts> leader) {
        leader.call(new Deposit("ann", 50));
        leader.call(new Deposit("ann", 50));
        leader.call(new Credit("bob", 50));
        leader.call(new Odd(Odd.Kind.CONSTANT));
        assertThatThrownBy(() -> leader.call(new Deposit("ann", -1))).isInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> leader.call(new Deposit(null, 1))).isInstanceOf(CommandUndoneException.class);
        leader.call(new Odd(Odd.Kind.CONSTANT));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIRST", "OTHER_TEXT", "OTHER_RESULT", "REJECTS", "VALIDATES"})
    void aChangeThatKeepsTheOutcomesGoesUnnoticed(Build build) {
        List<Replicated<Accounts>> both = pair(Build.FIRST.schema(), build.schema());

        sendEachKind(both.getFirst());

        assertUnnoticed(both.getFirst(), both.getLast());
    }

    @StoredAs("Bank")
    static final class WithUnwrittenField extends BankBuilds.WithoutTotal {
        @Retired
        long total;
    }

    static Stream<Named<Schema<BankBuilds.Book>>> changesOfTypes() {
        return Stream.concat(
                EvolutionTest.compatible().map(change -> Named.of(change.name(), change.schema())),
                Stream.of(
                        Named.of("retire a field", BankBuilds.withState(WithUnwrittenField::new)),
                        Named.of("retire a constant", BankBuilds.withState(BankBuilds.WithRetiredConstant::new))));
    }

    @ParameterizedTest
    @MethodSource("changesOfTypes")
    void aChangeOfTheTypesGoesUnnoticed(Schema<BankBuilds.Book> next) {
        List<Replicated<BankBuilds.Book>> both = pair(BankBuilds.first(), next);

        both.getFirst().call(new BankBuilds.Put("ann", true, 500));
        both.getFirst().call(new BankBuilds.Put("bob", false, 20));

        assertUnnoticed(both.getFirst(), both.getLast());
    }

    @Test
    void whereSnapshotsFailTheReceiptsSuffice() {
        List<Replicated<Accounts>> both = pair(Build.FIRST.schema(), Build.FIRST.schema());

        both.getFirst().call(new Odd(Odd.Kind.VIEW));
        assertUnnoticed(both.getFirst(), both.getLast());
        both.getFirst().call(new Deposit("ann", 50));

        assertThat(restartLearner(Build.FIRST.schema()).read(Accounts::copy)).containsEntry("ann", 50L);
        Replicated<Accounts> stricter = restartLearner(Build.STRICTER.schema());
        both.getFirst().call(new Deposit("ann", 500));
        await().until(() -> findingsOf(stricter).contains("succeeded for its caller"));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIXED", "STRICTER", "FEE", "VALIDATES"})
    void aMemberWithOtherOutcomesTakesTheLeadersState(Build build) {
        List<Replicated<Accounts>> both = pair(Build.FIRST.schema(), build.schema());

        sendEachKind(both.getFirst());
        both.getFirst().call(new Deposit("ann", 500));
        Seals.awaitSeal(both.getFirst().group(), both.getLast().group());

        assertRepaired(both.getFirst(), both.getLast());
    }

    @ParameterizedTest
    @EnumSource(names = {"CLOCK", "TRANSIENT"})
    void soDoesOneWhoseCommandIsNotDeterministic(Odd.Kind kind) {
        Replicated<Accounts> leader =
                pair(Build.FIRST.schema(), Build.FIRST.schema()).getFirst();
        leader.call(new Odd(Odd.Kind.TRANSIENT));
        Seals.awaitSeal(leader.group(), members.running().getLast().group());
        Replicated<Accounts> learner = restartLearner(Build.FIRST.schema());

        leader.call(new Odd(kind));

        assertRepaired(leader, learner);
    }

    @Test
    void aRepairedMemberServesAgainOnceASealHasConfirmedItsOwnCommands() {
        List<Replicated<Accounts>> both = pair(Build.FIRST.schema(), Build.STRICTER.schema());
        both.getFirst().call(new Ballast());
        both.getFirst().call(new Deposit("ann", 500));
        assertRepaired(both.getFirst(), both.getLast());

        both.getFirst().call(new Deposit("ann", 1));

        assertRepaired(both.getFirst(), both.getLast());
        assertThat(both.getLast().read(Accounts::copy)).containsEntry("ann", 501L);
    }

    /** Leaves the logs with a large deposit and its receipt, and the snapshots without it. */
    private void crashAfterALargeDeposit(int size) {
        members = new TypedMembers(directory, size);
        members.startAll(Build.FIRST.schema()).getFirst().call(new Ballast(), TestTimeouts.DEFAULT);
        members.running().forEach(member -> {
            member.read(_ -> 0);
            member.group().snapshotNow().join();
        });
        members.close();
        List<Replicated<Accounts>> all = IntStream.rangeClosed(1, size)
                .mapToObj(i -> members.start(
                        i, Build.FIRST.schema(), members.builder(i).withoutSnapshotOnClose()))
                .toList();
        all.getFirst().call(new Deposit("ann", 500), TestTimeouts.DEFAULT);
        // A leader that closes logs its last receipts.
        await().until(() -> all.stream().anyMatch(member -> member.group().isLeader()));
        all.stream().filter(member -> member.group().isLeader()).forEach(Replicated::close);
        members.close();
    }

    private List<Replicated<Accounts>> startAllStricter() {
        List<Replicated<Accounts>> all = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> members.start(i, Build.STRICTER.schema()))
                .toList();
        all.forEach(member -> await().until(() -> findingsOf(member).contains("differs")));
        return all;
    }

    private static long indexToAccept(String message) {
        return Long.parseLong(message.replaceAll("(?s).*acceptChangedOutcomes\\((\\d+)\\).*", "$1"));
    }

    @Test
    void ifAllContradictTheLogTheyRefuseCallsUntilOneHasTheFormerBuild() {
        crashAfterALargeDeposit(3);
        List<Replicated<Accounts>> all = startAllStricter();
        AtomicInteger leaderships = new AtomicInteger();
        all.forEach(member -> member.group().onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                leaderships.incrementAndGet();
            }

            @Override
            public void stopped() {}
        }));

        for (Replicated<Accounts> member : all) {
            assertThatThrownBy(() -> member.read(Accounts::copy))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll(
                            "Deposit at index",
                            "succeeded for its caller",
                            "the former build",
                            "acceptChangedOutcomes(");
            assertThatThrownBy(() -> member.group().awaitReady(Duration.ZERO)).hasMessageContaining("Deposit at index");
        }
        assertThatThrownBy(() -> all.getFirst().call(new Deposit("bob", 1), Duration.ofSeconds(1)))
                .isInstanceOf(NotAppliedException.class);
        assertThat(leaderships).hasValue(0);

        members.start(1, Build.FIRST.schema());

        for (Replicated<Accounts> member : all.subList(1, 3)) {
            member.group().awaitReady(TestTimeouts.DEFAULT);
            assertThat(member.read(Accounts::copy)).containsEntry("ann", 500L);
        }
    }

    @Test
    void orUntilOneAcceptsTheChange() {
        crashAfterALargeDeposit(3);
        List<Replicated<Accounts>> all = startAllStricter();

        long index = indexToAccept(findingsOf(all.getFirst()));
        members.start(1, Build.STRICTER.schema(), members.builder(1).acceptChangedOutcomes(index));

        for (Replicated<Accounts> member : all.subList(1, 3)) {
            member.group().awaitReady(TestTimeouts.DEFAULT);
            assertThat(member.read(Accounts::copy)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STRICTER", "VALIDATES"})
    void aSoleMemberHaltsAndKeepsBothWaysOut(Build build) {
        crashAfterALargeDeposit(1);

        Throwable cause = members.start(1, build.schema())
                .group()
                .halted()
                .handle((_, failure) -> failure)
                .join();

        assertThat(cause).hasMessageContainingAll("it contradicts its log", "the former build");
        assertThat(members.start(1, Build.FIRST.schema(), members.builder(1).withoutSnapshotOnClose())
                        .read(Accounts::copy))
                .containsEntry("ann", 500L);
        RaftGroup.Builder<?> accepting = members.builder(1).acceptChangedOutcomes(indexToAccept(cause.getMessage()));
        assertThat(members.start(1, build.schema(), accepting).read(Accounts::copy))
                .isEmpty();
    }

    @Test
    void aLeaderThatClosesSealsTheCommandsOfItsListener() {
        List<Replicated<Accounts>> both = pair(Build.FIRST.schema(), Build.FEE.schema());
        CompletableFuture<Long> token = new CompletableFuture<>();
        both.getFirst().group().onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                token.complete(fencingToken);
            }

            @Override
            public void stopped() {
                both.getFirst()
                        .proposeAsLeader(token.join(), new Credit("ann", 50))
                        .join();
            }
        });
        token.join();

        members.stop(1);

        Replicated<Accounts> leader = members.start(1, Build.FEE.schema(), builderOfPair(1));
        assertRepaired(leader, both.getLast());
        assertThat(both.getLast().read(Accounts::copy)).containsEntry("ann", 50L);
    }
}
