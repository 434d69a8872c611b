package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsFileException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.function.Function;

/** Lets this package create a {@link TlsFileException}, whose constructors are not API. */
public final class TlsFileExceptionAccess {
    // Both are set when TlsFileException is initialized.
    private static volatile OfFile ofFile;
    private static volatile Function<String, TlsFileException> ofMessage;

    /** The constructor that names the file. */
    public interface OfFile {
        TlsFileException create(Path file, String problem, Throwable cause);
    }

    private TlsFileExceptionAccess() {}

    public static void register(OfFile withFile, Function<String, TlsFileException> withMessage) {
        ofFile = withFile;
        ofMessage = withMessage;
    }

    static TlsFileException create(Path file, String problem, Throwable cause) {
        initialize();
        return ofFile.create(file, problem, cause);
    }

    /** For a path that must not be quoted. */
    static TlsFileException create(String message) {
        initialize();
        return ofMessage.apply(message);
    }

    private static void initialize() {
        try {
            MethodHandles.lookup().ensureInitialized(TlsFileException.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
