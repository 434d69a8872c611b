package io.balsa.typed;

import static io.balsa.typed.TillBuilds.listing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.typed.TillBuilds.A;
import io.balsa.typed.TillBuilds.B;
import io.balsa.typed.TillBuilds.Base;
import io.balsa.typed.TillBuilds.CoinTill;
import io.balsa.typed.TillBuilds.FewerCoins;
import io.balsa.typed.TillBuilds.Gild;
import io.balsa.typed.TillBuilds.GoldTill;
import io.balsa.typed.TillBuilds.MakeStrict;
import io.balsa.typed.TillBuilds.Pay;
import io.balsa.typed.TillBuilds.Rejecting;
import io.balsa.typed.TillBuilds.RenamedA;
import io.balsa.typed.TillBuilds.RetiredA;
import io.balsa.typed.TillBuilds.RetiredWiden;
import io.balsa.typed.TillBuilds.RetypedTill;
import io.balsa.typed.TillBuilds.RetypingTill;
import io.balsa.typed.TillBuilds.Step;
import io.balsa.typed.TillBuilds.StrictTill;
import io.balsa.typed.TillBuilds.Throwing;
import io.balsa.typed.TillBuilds.WideDrawer;
import io.balsa.typed.TillBuilds.Widen;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.SchemaProgress;
import io.balsa.typed.internal.state.TypedState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When migrations run and what they see, on states without a group. */
class MigrationTest {
    private static final Schema<Base> FIRST = listing();

    private static TypedState<Base> empty(Schema<Base> build) {
        return new TypedState<>(SchemaAccess.buildOf(build), _ -> {});
    }

    private static TypedState<Base> adopting(TypedState<Base> state) {
        state.plan().command().ifPresent(state::apply);
        return state;
    }

    private static TypedState<Base> restarted(TypedState<Base> state, Schema<Base> build) {
        return Snapshots.restored(build, Snapshots.write(state));
    }

    private static TypedState<Base> upgraded(TypedState<Base> state, Schema<Base> build) {
        return adopting(restarted(state, build));
    }

    private static Arguments deploys(String name, List<String> trail, Schema<?>... builds) {
        return argumentSet(name, List.of(builds), trail);
    }

    static Stream<Arguments> histories() {
        Schema<Base> a = listing(A.class);
        Schema<Base> retired = listing(RetiredA.class);
        return Stream.of(
                deploys("in the listed order", List.of("A", "B"), FIRST, listing(A.class, B.class)),
                deploys("not in that of the names", List.of("B", "A"), FIRST, listing(B.class, A.class)),
                deploys("in a new group", List.of("B", "A"), listing(B.class, A.class)),
                deploys("only the added one", List.of("A", "B"), a, listing(B.class, A.class)),
                deploys("not after a restart", List.of("A"), FIRST, a, a),
                deploys("not after a rename", List.of("A"), a, listing(RenamedA.class, RetiredWiden.class)),
                deploys("not after a retirement and a rollback", List.of("A"), FIRST, a, retired, a),
                deploys("not after a deletion and a rollback", List.of("A"), a, retired, FIRST, a),
                deploys("not if retired", List.of(), FIRST, retired),
                deploys("late, if it was retired too early", List.of("A"), FIRST, retired, a),
                deploys("never in a group that began after its retirement", List.of(), retired, a));
    }

    @ParameterizedTest
    @MethodSource("histories")
    void migrationsRun(List<Schema<Base>> builds, List<String> trail) {
        TypedState<Base> state = adopting(empty(builds.getFirst()));
        for (Schema<Base> build : builds.subList(1, builds.size())) {
            state = upgraded(state, build);
        }

        assertThat(state.value().trail).isEqualTo(trail);
        assertThat(state.plan().command()).isEmpty();
        assertThat(state.plan().obstacle()).isEmpty();
    }

    @Test
    void aMemberFollowsTheOrderOfItsLeaderAndIgnoresARepeatedAdoption() {
        TypedState<Base> before = adopting(empty(FIRST));
        TypedState<Base> leader = restarted(before, listing(B.class, A.class));
        TypedState<Base> follower = restarted(before, listing(A.class, B.class));
        byte[] adoption = leader.plan().command().orElseThrow();

        leader.apply(adoption);
        follower.apply(adoption);
        follower.apply(adoption);

        assertThat(follower.value().trail).containsExactly("B", "A");
        assertThat(follower.checksums()).isEqualTo(leader.checksums());
    }

    @Test
    void anImportCountsAsMigrated() {
        TypedState<Base> imported = Snapshots.adopted(listing(A.class, RetiredWiden.class), new TillBuilds.Till());

        TypedState<Base> state = upgraded(imported, listing(RetiredA.class, B.class));

        assertThat(upgraded(state, listing(A.class, B.class)).value().trail).containsExactly("B");
    }

    @Test
    void aFieldIsRetypedInTwoDeploys() {
        TypedState<Base> state = adopting(empty(FIRST));
        Calls.call(FIRST, state, new Pay(5));
        state = restarted(state, TillBuilds.of(RetypingTill::new, Widen.class));
        Calls.call(FIRST, state, new Pay(2));

        state = upgraded(adopting(state), TillBuilds.of(RetypedTill::new, RetiredWiden.class));

        assertThat(Calls.call(FIRST, state, new Pay(Integer.MAX_VALUE))).isEqualTo(7L + Integer.MAX_VALUE);
    }

    @Test
    void oneAdoptionMovesDataAndDropsWhatHeldIt() {
        TypedState<Base> state =
                upgraded(adopting(empty(TillBuilds.of(CoinTill::new))), TillBuilds.of(GoldTill::new, Gild.class));

        GoldTill till = (GoldTill) state.value();
        assertThat(till.drawers.values()).containsExactly(new WideDrawer(0, 3, FewerCoins.GOLD));
        assertThat(till.tasks).containsExactly("oil it");
        assertThat(till.notes).isEmpty();
        assertThat(state.plan().command()).isEmpty();
        assertThat(state.plan().obstacle()).isEmpty();
    }

    @Test
    void aDropThatIsStillBlockedWaitsForALaterMigration() {
        TypedState<Base> state =
                upgraded(adopting(empty(TillBuilds.of(CoinTill::new))), TillBuilds.of(GoldTill::new, A.class));
        assertThat(state.value().trail).containsExactly("A");
        assertThat(state.plan().command()).isEmpty();
        assertThat(state.plan().obstacle().orElseThrow()).contains("still holds Coin.IRON");

        state = upgraded(state, TillBuilds.of(GoldTill::new, A.class, Gild.class));

        assertThat(state.value().trail).containsExactly("A");
        assertThat(((GoldTill) state.value()).drawers.get("top").pieces()).isEqualTo(3);
        assertThat(state.plan().obstacle()).isEmpty();
    }

    @Test
    void aMigrationSeesTheInitialValueOfANewFieldAndNotWhatTheRolloutWroteThere() {
        TypedState<Base> state = restarted(adopting(empty(FIRST)), TillBuilds.of(StrictTill::new, Toggle.class));
        ((StrictTill) state.value()).isStrict = true;

        assertThat(((StrictTill) adopting(state).value()).isStrict).isTrue();
    }

    record Toggle() implements Migration<StrictTill> {
        @Override
        public void apply(StrictTill till) {
            till.isStrict = !till.isStrict;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Throwing.class, Rejecting.class})
    void oneThatThrowsDemandsAnUndoOfTheWholeAdoption(Class<?> faulty) {
        TypedState<Base> before = adopting(empty(FIRST));
        Schema<Base> build = TillBuilds.of(StrictTill::new, A.class, faulty);
        byte[] adoption = restarted(before, build).plan().command().orElseThrow();

        assertThatThrownBy(() -> restarted(before, build).apply(adoption))
                .isInstanceOf(CommandThrewException.class)
                .hasMessageStartingWith("the migration MakeStrict threw");

        TypedState<Base> undone = restarted(before, build);
        undone.skip(adoption);
        assertThat(upgraded(undone, TillBuilds.of(StrictTill::new, A.class, MakeStrict.class))
                        .value()
                        .trail)
                .containsExactly("A", "MakeStrict");
    }

    @Test
    void theLogIsDeletedUpToAMigration() {
        List<SchemaProgress> reports = new ArrayList<>();
        TypedState<Base> state = new TypedState<>(SchemaAccess.buildOf(listing(A.class)), reports::add);
        state.advance(7, 0);

        adopting(state);

        assertThat(reports.getLast().droppedIndex()).isEqualTo(7);
    }

    @Test
    void aBuildThatHasRetiredOneRefusesToReplayIt() {
        TypedState<Base> before = adopting(empty(FIRST));
        byte[] adoption = restarted(before, listing(A.class)).plan().command().orElseThrow();
        TypedState<Base> lagging = restarted(before, listing(RetiredA.class));

        assertThatThrownBy(() -> lagging.apply(adoption))
                .isInstanceOf(StateLayerException.class)
                .hasMessageContainingAll("the migration A, which this build has retired", "Start the former build");
        assertThat(lagging.checksums()).isEqualTo(before.checksums());
    }

    @Test
    void aBuildThatLacksOneFailsItsStart() {
        TypedState<Base> state = adopting(empty(listing(A.class)));

        assertThatThrownBy(() -> restarted(state, FIRST)).hasMessageContainingAll("lacks 'migration A'", "@Retired");
    }

    @Test
    void anAdoptionWarnsOfARetiredOneThatTheGroupHasMissed() {
        try (CapturedLog log = new CapturedLog(TypedState.class)) {
            upgraded(adopting(empty(FIRST)), listing(RetiredWiden.class, B.class));

            assertThat(log.lines()).anyMatch(line -> line.contains("[Widen], but the group has never run them"));
        }
    }

    @Test
    void statesThatDifferOnlyInWhatTheyHaveRunAreToldApart() {
        TypedState<Base> migrated = adopting(empty(listing(RetiredA.class)));
        TypedState<Base> other = adopting(empty(FIRST));

        assertThat(migrated.checksums()).isNotEqualTo(other.checksums());
        assertThat(Snapshots.digest(migrated)).isNotEqualTo(Snapshots.digest(other));
    }

    @Test
    void noClientCanSendOne() {
        assertThatThrownBy(() -> Calls.formatOf(listing(A.class)).encode(new A()))
                .hasMessageContaining("is not in this schema");
    }

    record WithComponent(int limit) implements Step {}

    static final class NoRecord implements Step {}

    record AlsoQuery() implements Step, Query<Base, Long> {
        @Override
        public Long read(Base till) {
            return 0L;
        }
    }

    sealed interface Steps extends Step {}

    record Permitted() implements Steps {}

    static Stream<Arguments> refusedListings() {
        return Stream.of(
                Arguments.of(List.of(WithComponent.class), "WithComponent: a migration must be a record without"),
                Arguments.of(List.of(NoRecord.class), "NoRecord: a migration must be a record without"),
                Arguments.of(List.of(AlsoQuery.class), "AlsoQuery: a migration can't also be a Command or a Query"),
                Arguments.of(List.of(MakeStrict.class), "it is for the state StrictTill, and not for Till"),
                Arguments.of(List.of(Steps.class), "pass each of them to Schema.of by itself"),
                Arguments.of(List.of(A.class, B.class, A.class), "A: a migration runs only once"),
                Arguments.of(List.of(A.class, RenamedA.class), "have the same name"));
    }

    @ParameterizedTest
    @MethodSource("refusedListings")
    void aSchemaRefuses(List<Class<?>> listed, String cause) {
        assertThatThrownBy(() -> listing(listed.toArray(Class<?>[]::new)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause);
    }
}
