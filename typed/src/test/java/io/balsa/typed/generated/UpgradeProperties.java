package io.balsa.typed.generated;

import io.balsa.typed.generated.GeneratedState.Step;
import io.balsa.typed.generated.GraphMatcher.Rule;
import io.balsa.typed.generated.Shape.Verdict;
import io.balsa.typed.internal.state.AdoptionPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** What must hold when the members of a group restart with a new build, one after another, under commands. */
final class UpgradeProperties {
    private static final int MEMBERS = 3;

    private final Shape shape;
    private final Build oldBuild;
    private final Build newBuild;
    private final SplittableRandom random;

    /** The members that run the new build. */
    private final List<Member> upgraded = new ArrayList<>();

    /** Stands for the members that still run the old build, and shows which data the group must keep. */
    private Member old;

    UpgradeProperties(Shape shape, Build oldBuild, Build newBuild, long seed) {
        this.shape = shape;
        this.oldBuild = oldBuild;
        this.newBuild = newBuild;
        this.random = new SplittableRandom(seed);
    }

    void check() {
        old = Member.empty(oldBuild);
        old.apply(old.plan().command().orElseThrow());
        shape.judge(() -> {
            rollOut();
            adopt();
            goOn();
        });
    }

    private void rollOut() {
        for (int i = 0; i < MEMBERS; i++) {
            // The first member may restart while the state is still empty.
            for (int steps = random.nextInt(2) + (i == 0 ? 0 : 1); steps > 0; steps--) {
                replicate(new Step(random.nextLong()));
            }
            if (i > 0 && shape.verdict() == Verdict.EXACT && random.nextBoolean()) {
                replicate(old.value().send());
            }
            upgraded.add(old.start(newBuild, snapshotOfOldBuild()));
            upgraded.forEach(it -> old.requireEqual(Rule.ACROSS_BUILDS, it, "a member with the new build"));
        }
    }

    private byte[] snapshotOfOldBuild() {
        try {
            return old.snapshot();
        } catch (Refusal refusal) {
            throw new AssertionError("the old build must work", refusal);
        }
    }

    private void adopt() {
        Member leader = upgraded.get(random.nextInt(MEMBERS));
        AdoptionPlan plan = leader.plan();
        if (random.nextBoolean()) {
            // A command may reach the log between the plan and the adoption.
            replicate(new Step(random.nextLong()));
        }
        plan.command().ifPresent(adoption -> upgraded.forEach(it -> it.apply(adoption)));

        for (Member member : upgraded) {
            GraphMatcher.requireEqual(Rule.ACROSS_BUILDS, old.picture(), member.picture(), "the adopted state");
            if (!member.digest().equals(leader.digest())) {
                throw new AssertionError("the members have different digests after the adoption");
            }
        }
        AdoptionPlan rest = leader.plan();
        Optional<String> obstacle = rest.obstacle().or(plan::obstacle);
        if (obstacle.isPresent()) {
            throw new Refusal(obstacle.get(), null);
        }
        if (rest.command().isPresent()) {
            throw new AssertionError("the adoption is unfinished, but has no obstacle");
        }
        requireEqualMembers("a member after the adoption");
    }

    /** A member that starts from a later snapshot joins in, and a client of the old build sends its classes. */
    private void goOn() {
        upgraded.add(upgraded.getFirst().restarted());
        byte[] command = old.encode(old.value().send());
        upgraded.forEach(it -> it.apply(command));
        requireEqualMembers("a member after a command of the old build");
    }

    private void replicate(Object commandOfOldBuild) {
        byte[] command = old.encode(commandOfOldBuild);
        old.apply(command);
        upgraded.forEach(it -> it.apply(command));
    }

    private void requireEqualMembers(String subject) {
        upgraded.getFirst().requireValid(subject);
        upgraded.stream().skip(1).forEach(it -> upgraded.getFirst().requireEqual(Rule.EXACT, it, subject));
    }
}
