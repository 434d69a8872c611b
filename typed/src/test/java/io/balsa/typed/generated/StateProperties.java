package io.balsa.typed.generated;

import io.balsa.typed.generated.GeneratedState.Step;
import io.balsa.typed.generated.GraphMatcher.Rule;
import io.balsa.typed.generated.ObjectGraph.Node;
import io.balsa.typed.generated.Shape.Verdict;
import java.util.SplittableRandom;

/** What must hold for each state of one build. */
final class StateProperties {
    private static final int DEVIATIONS = 3;

    private final Shape shape;
    private final Build build;
    private final SplittableRandom random;

    /** The seeds of the steps that make the state. */
    private final long[] steps;

    StateProperties(Shape shape, Build build, long seed) {
        this.shape = shape;
        this.build = build;
        this.random = new SplittableRandom(seed);
        this.steps = random.longs(random.nextInt(1, 4)).toArray();
    }

    void check() {
        shape.judge(() -> {
            comesBackFromASnapshot();
            hasADigestOfItsContent();
        });
        shape.judgeCall(this::arrivesInACall);
    }

    private void comesBackFromASnapshot() {
        Member live = memberAfter(new Dice(lastStep()));
        Member restored = live.restarted();
        live.requireEqual(Rule.EXACT, restored, "the restored state");
        restored.requireValid("the restored state");

        // This shows what reflection can't see, such as the collection behind a wrapper.
        Step next = new Step(random.nextLong());
        live.call(next);
        restored.call(next);
        live.requireEqual(Rule.EXACT, restored, "the restored state after a command");
    }

    private void hasADigestOfItsContent() {
        Dice dice = new Dice(lastStep());
        Member original = memberAfter(dice);
        original.requireEqual(Rule.EXACT, memberAfter(Dice.reordered(lastStep())), "a state with another hash order");

        Node picture = original.picture();
        var digest = original.digest();
        for (int i = 0; i < DEVIATIONS && dice.values() > 0; i++) {
            Member other = memberAfter(Dice.deviating(lastStep(), random.nextInt(dice.values())));
            // The step may have overwritten the deviating value.
            var difference = GraphMatcher.difference(Rule.EXACT, picture, other.picture());
            if (difference.isPresent() == digest.equals(other.digest())) {
                throw new AssertionError(difference
                        .map(it -> "the digest misses a difference: " + it)
                        .orElse("an equal state has another digest"));
            }
        }
    }

    private void arrivesInACall() {
        GeneratedState sender = stateAfter(new Dice(lastStep()));
        Node sent = ObjectGraph.of(sender.part());
        Member member = Member.importing(build, build.newState());

        Object result = member.call(sender.send());

        Object received = member.value().received().getFirst();
        GraphMatcher.requireEqual(Rule.CALL, sent, ObjectGraph.of(received), "the command");
        GraphMatcher.requireEqual(Rule.CALL, ObjectGraph.of(received), ObjectGraph.of(result), "the result");
        if (shape.verdict() == Verdict.EXACT) {
            member.requireEqual(Rule.EXACT, member.restarted(), "the restored argument of a command");
        }
    }

    private long lastStep() {
        return steps[steps.length - 1];
    }

    private Member memberAfter(Dice last) {
        return Member.importing(build, stateAfter(last));
    }

    private GeneratedState stateAfter(Dice last) {
        GeneratedState state = build.newState();
        for (int i = 0; i < steps.length - 1; i++) {
            state.step(new Dice(steps[i]));
        }
        state.step(last);
        return state;
    }
}
