package io.balsa.typed.generated;

import java.util.concurrent.Callable;

/** A failure of Balsa at a point where it does no harm. Any other exception of Balsa fails the test. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String message, Throwable cause) {
        super(message, cause);
    }

    /** Makes a call that may refuse. */
    static <T> T possibleIn(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new Refusal(String.valueOf(e.getMessage()), e);
        }
    }
}
