package io.balsa.typed;

import static io.balsa.typed.TillBuilds.LIMIT;
import static io.balsa.typed.TillBuilds.listing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroups;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Verification;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.TillBuilds.A;
import io.balsa.typed.TillBuilds.Base;
import io.balsa.typed.TillBuilds.MakeStrict;
import io.balsa.typed.TillBuilds.Pay;
import io.balsa.typed.TillBuilds.RetiredWiden;
import io.balsa.typed.TillBuilds.RetypedTill;
import io.balsa.typed.TillBuilds.RetypingTill;
import io.balsa.typed.TillBuilds.StrictTill;
import io.balsa.typed.TillBuilds.Throwing;
import io.balsa.typed.TillBuilds.Widen;
import io.balsa.typed.internal.state.SchemaAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes migrations through restarts, rollouts, joins and restores of real members. */
class MigratingGroupsTest {
    private static final Schema<Base> FIRST = listing();
    private static final Schema<Base> STRICT = TillBuilds.of(StrictTill::new, A.class, MakeStrict.class);
    private static final Schema<Base> FAULTY = TillBuilds.of(StrictTill::new, A.class, Throwing.class);
    private static final Pay LARGE = new Pay(LIMIT + 1);

    @TempDir
    Path directory;

    private TypedMembers members;

    @AfterEach
    void stop() {
        members.close();
    }

    /** A member that takes no snapshot on close leaves what a crash does. */
    private Replicated<Base> startAlone(Schema<Base> build) {
        members = members == null ? new TypedMembers(directory, 1) : members;
        return members.start(1, build, members.builder(1).withoutSnapshotOnClose());
    }

    private Replicated<Base> restart(int number, Schema<Base> build) {
        Replicated<Base> member = members.start(number, build);
        member.group().awaitReady(TestTimeouts.DEFAULT);
        return member;
    }

    private static List<String> trailOf(Replicated<Base> member) {
        return member.read(till -> List.copyOf(till.trail));
    }

    private void awaitAdoption() {
        await().until(() -> members.running().stream()
                .allMatch(member -> member.pendingChanges().isEmpty()));
    }

    private void awaitHealth(String text) {
        await().untilAsserted(() -> assertThat(
                        members.running().stream().map(it -> it.group().health().toString()))
                .anyMatch(health -> health.contains(text)));
    }

    /** Only from then on may a build change or retire a migration that the log has had. */
    private static void awaitDeletionOfTheLog(Replicated<Base> member, long formerIndex) {
        await().until(() -> member.group().status().firstIndex() > formerIndex + 1);
    }

    private static void assertAllAgree(Replicated<Base> member, int count) {
        assertThat(member.group().verify(TestTimeouts.DEFAULT).join().members())
                .hasSize(count)
                .allMatch(it -> it.status() == Verification.Status.AGREES);
    }

    @Test
    void aReplayKeepsTheFormerRuleForFormerCommands() {
        startAlone(FIRST).call(LARGE);

        for (int start = 0; start < 2; start++) {
            Replicated<Base> till = startAlone(STRICT);

            assertThatThrownBy(() -> till.call(LARGE)).isInstanceOf(RejectedException.class);
            assertThat(till.call(new Pay(0))).isEqualTo(LARGE.cents());
            assertThat(trailOf(till)).containsExactly("A", "MakeStrict");
        }
    }

    @Test
    void aNewGroupMigratesBeforeItsFirstCommand() {
        Replicated<Base> till = startAlone(STRICT);

        assertThatThrownBy(() -> till.call(LARGE)).isInstanceOf(RejectedException.class);
    }

    @Test
    void anImportRunsNone() {
        members = new TypedMembers(directory, 1);
        STRICT.importState(members.builder(1), new StrictTill());

        Replicated<Base> till = startAlone(STRICT);

        assertThat(till.call(LARGE)).isEqualTo(LARGE.cents());
        assertThat(till.pendingChanges()).isEmpty();
    }

    @Test
    void aMemberJoinsWithTheBuildThatHasEmptiedAMigration() {
        Replicated<Base> first = startAlone(FIRST);
        first.call(new Pay(5));
        long formerIndex = first.group().status().commitIndex();
        first = startAlone(TillBuilds.of(RetypingTill::new, Widen.class));
        first.call(new Pay(2));
        awaitDeletionOfTheLog(first, formerIndex);
        Schema<Base> last = TillBuilds.of(RetypedTill::new, RetiredWiden.class);
        first = restart(1, last);

        Replicated<Base> second = members.start(2, last);
        first.group()
                .changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), members.address(2)))
                .join();

        second.group().awaitReady(TestTimeouts.DEFAULT);
        assertThat(second.call(new Pay(1))).isEqualTo(8);
        assertThat(trailOf(second)).containsExactly("Widen");
    }

    @Tag("slow")
    @Test
    void aRuleChangesWhenTheLastMemberIsUpgraded() {
        members = new TypedMembers(directory, 3);
        members.startAll(FIRST).getFirst().call(LARGE);
        Replicated<Base> till = restart(1, STRICT);
        till.call(LARGE);
        restart(2, STRICT).call(LARGE);
        assertThat(till.pendingChanges()).contains("+ migration MakeStrict");
        assertThat(trailOf(till)).isEmpty();

        restart(3, STRICT);
        awaitAdoption();

        assertThatThrownBy(() -> till.call(LARGE)).isInstanceOf(RejectedException.class);
        assertThat(till.call(new Pay(0))).isEqualTo(3L * LARGE.cents());
        assertThat(trailOf(till)).containsExactly("A", "MakeStrict");
        assertAllAgree(till, 3);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void oneThatThrowsIsUndoneAndWaitsForACorrectedBuild(int count) {
        members = new TypedMembers(directory, count);
        members.startAll(FIRST).getFirst().call(LARGE);
        Replicated<Base> till = rollOut(FAULTY, count);

        awaitHealth("the migration MakeStrict was undone, since it threw java.lang.ArithmeticException: a bug");
        assertThat(till.call(LARGE)).isEqualTo(2L * LARGE.cents());
        assertThat(trailOf(till)).isEmpty();
        assertThat(till.pendingChanges()).contains("+ migration A", "+ Till.isStrict: boolean");

        Replicated<Base> corrected = rollOut(STRICT, count);
        awaitAdoption();
        assertThat(trailOf(corrected)).containsExactly("A", "MakeStrict");
        assertThat(corrected.call(new Pay(0))).isEqualTo(2L * LARGE.cents());
        assertAllAgree(corrected, count);
    }

    /** Returns the last member. */
    private Replicated<Base> rollOut(Schema<Base> build, int count) {
        for (int number = 1; number < count; number++) {
            restart(number, build);
        }
        return restart(count, build);
    }

    @Test
    void aNewGroupTellsItsCallersWhichOneHasThrown() {
        members = new TypedMembers(directory, 1);
        Replicated<Base> till = members.start(1, FAULTY);

        assertThatThrownBy(() -> till.call(new Pay(1)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("no group can begin with this build", "the migration MakeStrict", "a bug");

        Replicated<Base> corrected = restart(1, STRICT);
        assertThat(corrected.call(new Pay(1))).isEqualTo(1);
        assertThat(trailOf(corrected)).containsExactly("A", "MakeStrict");
    }

    @Test
    void aHostMigratesARestoredBackupOnlyIfThatIsOlder() throws IOException {
        members = new TypedMembers(directory, 1);
        Path before = Files.createDirectory(directory.resolve("before"));
        Path after = Files.createDirectory(directory.resolve("after"));
        try (RaftGroups host = openHost(FIRST)) {
            host.create("eu", List.of("n1")).join();
            tillOn(host, FIRST).call(LARGE);
            host.backup(before).join();
        }
        try (RaftGroups host = openHost(STRICT)) {
            tillOn(host, STRICT).call(new Pay(1));
            host.backup(after).join();

            for (Path backups : List.of(before, after)) {
                host.restore("eu", backups.resolve("eu.backup")).join();

                assertThat(tillOn(host, STRICT).call(new Pay(0)))
                        .isEqualTo(LARGE.cents() + (backups.equals(after) ? 1 : 0));
                assertThat(trailOf(tillOn(host, STRICT))).containsExactly("A", "MakeStrict");
            }
        }
    }

    private RaftGroups openHost(Schema<Base> build) {
        return RaftGroups.builder("n1")
                .dataDirectory(directory.resolve("host"))
                .member("n1", members.address(1))
                .eachGroup(build::setUp)
                .open();
    }

    private static Replicated<Base> tillOn(RaftGroups host, Schema<Base> build) {
        Class<?> type = SchemaAccess.buildOf(build).stateType();
        return host.group("eu", type).map(build::attach).orElseThrow();
    }
}
