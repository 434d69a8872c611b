package io.balsa.typed.generated;

import java.util.List;

/**
 * A kind of state, and what Balsa must do with it.
 *
 * @param culprits fields or classes, of which a refusal must name one
 * @param body the members of the class {@code Part}. They include {@code void step(Dice d)}, and may include {@code
 *     boolean isValid()}. {@code #T} stands for a random type, and {@code #K} for a comparable one; {@code #t} and
 *     {@code #k} give their values. {@code #FIELDS} stands for random fields with their step. {@code [[a|b]]} is
 *     {@code a} in the old build, and {@code b} in the new one
 */
record Shape(String name, Verdict verdict, List<String> culprits, String body) {
    enum Verdict {
        EXACT,

        /** A snapshot must keep it, but a call may refuse it. */
        EXACT_IN_SNAPSHOTS,
        EXACT_OR_REFUSED,
        REFUSED
    }

    static Shape exact(String name, String body) {
        return new Shape(name, Verdict.EXACT, List.of(), body);
    }

    static Shape exactInSnapshots(String name, List<String> culprits, String body) {
        return new Shape(name, Verdict.EXACT_IN_SNAPSHOTS, culprits, body);
    }

    static Shape exactOrRefused(String name, List<String> culprits, String body) {
        return new Shape(name, Verdict.EXACT_OR_REFUSED, culprits, body);
    }

    static Shape refused(String name, List<String> culprits, String body) {
        return new Shape(name, Verdict.REFUSED, culprits, body);
    }

    boolean hasTwoBuilds() {
        return body.contains("[[");
    }

    /** Runs a scenario, which may end in a {@link Refusal}, and fails if this shape does not allow its outcome. */
    void judge(Runnable scenario) {
        try {
            scenario.run();
        } catch (Refusal refusal) {
            judge(refusal, verdict == Verdict.EXACT_OR_REFUSED || verdict == Verdict.REFUSED);
            return;
        }
        if (verdict == Verdict.REFUSED) {
            throw new AssertionError("it was accepted, but must be refused");
        }
    }

    /** Like {@link #judge(Runnable)}. A call copies collections, so it may accept what a snapshot refuses. */
    void judgeCall(Runnable scenario) {
        try {
            scenario.run();
        } catch (Refusal refusal) {
            judge(refusal, verdict != Verdict.EXACT);
        }
    }

    private void judge(Refusal refusal, boolean isAllowed) {
        if (!isAllowed) {
            throw new AssertionError("it must work, but was refused: " + refusal.getMessage(), refusal);
        }
        if (culprits.stream().noneMatch(refusal.getMessage()::contains)) {
            throw new AssertionError("its refusal names none of " + culprits + ": " + refusal.getMessage(), refusal);
        }
    }
}
