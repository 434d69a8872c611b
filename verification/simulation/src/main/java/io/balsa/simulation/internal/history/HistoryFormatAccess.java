package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.HistoryFormatException;
import java.lang.invoke.MethodHandles;

/** Lets this package create a {@link HistoryFormatException}, whose constructor is not API. */
public final class HistoryFormatAccess {
    /** Set when {@link HistoryFormatException} is initialized. */
    private static volatile Factory factory;

    /** The constructor of the exception. */
    public interface Factory {
        HistoryFormatException create(String source, int line, String reason, Throwable cause);
    }

    private HistoryFormatAccess() {}

    public static void register(Factory constructor) {
        factory = constructor;
    }

    /** @param cause may be null */
    static HistoryFormatException create(String source, int line, String reason, Throwable cause) {
        try {
            MethodHandles.lookup().ensureInitialized(HistoryFormatException.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
        return factory.create(source, line, reason, cause);
    }
}
