package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Searches for a history of membership changes after which some majority can't elect a leader and commit. Each seed gives one
 * {@link MembershipHistory} of each length. In each final state, each of its {@link Majorities} is left to run alone.
 *
 * <p>{@code -Dmajority.seeds=N} runs this many seeds, from {@code -Dmajority.seed=N} on. {@code -Dmajority.repeats=N} runs only
 * the first N majorities of each {@link Majorities#shapeOf shape}, and so reaches rare states many times sooner.
 */
class EveryMajorityRandomTest {
    private static final long FIRST_SEED = Long.getLong("majority.seed", 1);
    private static final int USUAL_SEEDS = 40;
    private static final int SEEDS = Integer.getInteger("majority.seeds", USUAL_SEEDS);
    private static final int REPEATS = Integer.getInteger("majority.repeats", Integer.MAX_VALUE);
    private static final int MAX_MOVES = 9;
    private static final int MAX_SEEDS_TO_FIND = 500_000;

    /** What a final state can contain. The search must reach each of them. */
    private enum Feature {
        JOINT(server -> server.core().configuration().isJoint()),
        REMOVED(server -> server.core().isRemoved()),
        LEAVING_LEADER(
                server -> server.isLeader() && !server.core().configuration().isMember(server.id())),
        LEARNER_LEADS(
                server -> server.isLeader() && server.core().configuration().isLearner(server.id())),
        COMPACTED(server -> server.core().snapshotIndex() > 0);

        @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
        private final Predicate<CoreServer> isShownBy;

        Feature(Predicate<CoreServer> isShownBy) {
            this.isShownBy = isShownBy;
        }
    }

    private final Map<Feature, Long> features = new EnumMap<>(Feature.class);
    private final Map<Long, Integer> shapes = new HashMap<>();
    private long histories;
    private long majorities;
    private long committed;
    private long lost;

    @Test
    @Tag("slow")
    void everyMajorityElectsAndCommits() {
        search(FIRST_SEED, SEEDS, REPEATS, EveryMajorityRandomTest::isFromRemovedServer);
        if (SEEDS >= USUAL_SEEDS) {
            assertThat(features).containsOnlyKeys(Feature.values());
            assertThat(lost).as("sets that ceased to be a majority").isLessThan(committed / 20);
        }
    }

    @Test
    @Tag("slow")
    void alsoWhenVotersAreDemoted() {
        search(-FIRST_SEED - SEEDS, SEEDS, 1, EveryMajorityRandomTest::isFromRemovedServer);
    }

    /** n1 has an uncommitted removal of the learner n4. A later leader promoted n4, which now needs the vote of n1. */
    @Test
    void aLearnerWhoseRemovalWasDroppedIsElected() {
        search(80_270, 1, Integer.MAX_VALUE, EveryMajorityRandomTest::isFromRemovedServer);
    }

    @Test
    void theSearchFindsLearnersThatNeverCampaign() {
        assertFinds(
                152,
                (receiver, message) -> isFromRemovedServer(receiver, message)
                        || (message instanceof Message.PreVote
                                && receiver.core().configuration().isLearner(message.from())));
    }

    @Test
    void theSearchFindsATransportThatRejectsAServerBeforeItsRemovalIsCommitted() {
        assertFinds(
                102_714,
                (receiver, message) -> receiver.core().configuration().removed().contains(message.from()));
    }

    /** Starts at the first seed that is known to show the fault. If the histories change, the search goes on from there. */
    private void assertFinds(long firstSeed, BiPredicate<CoreServer, Message> isLost) {
        assertThatThrownBy(() -> search(firstSeed, MAX_SEEDS_TO_FIND, 1, isLost))
                .hasMessageContaining("a majority does not commit")
                .satisfies(found -> System.out.println(found.getMessage()));
    }

    /** What a transport rejects. */
    private static boolean isFromRemovedServer(CoreServer receiver, Message message) {
        return receiver.core().transportConfiguration().removed().contains(message.from());
    }

    private void search(long firstSeed, int seeds, int repeats, BiPredicate<CoreServer, Message> isLost) {
        for (long done = 1; done <= seeds; done++) {
            long seed = firstSeed + done - 1;
            try {
                check(seed, repeats, isLost);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dmajority.seeds=1 -Dmajority.seed=" + seed + ": " + e.getMessage(), e);
            }
            if (done == seeds || done % 5_000 == 0) {
                System.out.printf(
                        "seeds %d to %d: %d histories, %d majorities of %d shapes, %d committed, %d ceased to be one; %s%n",
                        firstSeed, seed, histories, majorities, shapes.size(), committed, lost, features);
            }
        }
    }

    private void check(long seed, int repeats, BiPredicate<CoreServer, Message> isLost) {
        MembershipHistory history = new MembershipHistory(seed, 0);
        int all = (1 << history.servers().size()) - 1;
        for (int moves = 1; moves <= MAX_MOVES; moves++) {
            history.move();
            count(history);
            Majorities sets = new Majorities(history);
            if (!sets.contains(all)) {
                throw new AssertionError("after " + moves + " moves, all servers together are no majority");
            }
            for (int set = 1; set <= all; set++) {
                if (sets.contains(set)) {
                    majorities++;
                    if (shapes.merge(sets.shapeOf(set), 1, Integer::sum) <= repeats) {
                        // A core can't be copied, so each majority gets a replay.
                        demandCommit(new MembershipHistory(seed, moves), set, isLost);
                    }
                }
            }
        }
    }

    private void count(MembershipHistory history) {
        histories++;
        for (Feature feature : Feature.values()) {
            if (history.servers().stream().anyMatch(feature.isShownBy)) {
                features.merge(feature, 1L, Long::sum);
            }
        }
    }

    private void demandCommit(MembershipHistory history, int set, BiPredicate<CoreServer, Message> isLost) {
        Survivors survivors = new Survivors(history, set);
        if (survivors.commit(isLost)) {
            committed++;
        } else if (new Majorities(history).contains(set)) {
            throw new AssertionError("a majority does not commit:" + survivors);
        } else {
            // A leader of the history has spread a configuration of which the survivors are no quorum.
            lost++;
        }
    }
}
