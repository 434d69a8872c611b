package io.balsa.statemachine.internal.state.keys;

/** Shows package-private details to the tests that check the whole state. */
public final class KeyInternals {
    private KeyInternals() {}

    public static long beginning(KeyHistory history) {
        return history.beginning();
    }
}
