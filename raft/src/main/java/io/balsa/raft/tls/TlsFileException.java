package io.balsa.raft.tls;

import java.nio.file.Path;

/** A file of {@link TlsOptions} is missing, or can't be used. The message names the file and says what is wrong with it. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Names the file and its problem. The cause may be null. */
    public TlsFileException(Path file, String problem, Throwable cause) {
        super(file + ": " + problem, cause);
    }

    /** For a path that must not be quoted. */
    public TlsFileException(String message) {
        super(message);
    }
}
