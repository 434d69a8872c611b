package io.balsa.simulation.internal.state;

/** A class of a store can't get its {@link CrashPoints}. The message is for the author of the test. */
public final class NotInstrumentedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    NotInstrumentedException(Class<?> type, String reason, Throwable cause) {
        super(
                "DiskStateCheck can't instrument " + type.getName() + ", since " + reason
                        + ". To run the check anyway, call withoutInstrumentation(); it then misses a position that is"
                        + " saved apart from the data",
                cause);
    }
}
