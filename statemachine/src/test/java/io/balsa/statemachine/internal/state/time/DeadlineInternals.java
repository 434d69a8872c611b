package io.balsa.statemachine.internal.state.time;

/** Shows package-private details to the tests that check the whole state. */
public final class DeadlineInternals {
    private DeadlineInternals() {}

    public static int size(Deadlines deadlines) {
        return deadlines.size();
    }
}
