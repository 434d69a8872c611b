package io.balsa.raft.internal.port.storage;

import io.balsa.raft.port.StorageException;
import java.util.Optional;

/**
 * Intact data has a format that only a newer version of Balsa knows. A node does not start, or halts; the data stays as it is. A retry helps
 * only with a newer version.
 *
 * <p>Deliberately neither a {@link StorageException} nor an {@link java.io.IOException}: their handlers truncate or rename what they can't
 * read, or advise to discard it.
 */
public class NewerDataException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * @param what names the data, such as "the snapshot"
     * @param known the newest format that this version reads
     */
    public NewerDataException(String what, long format, long known) {
        super(what + " has format " + format
                + ", written by a newer version of Balsa; this version reads formats up to " + known
                + ". The data is intact: keep it, and use a newer version");
    }

    /** Throws if {@code format} is newer than {@code known}. Call it only after a checksum has shown that the format field is intact. */
    public static void check(String what, long format, long known) {
        if (format > known) {
            throw new NewerDataException(what, format, known);
        }
    }

    /** Finds this exception among a failure and its causes. */
    public static Optional<NewerDataException> in(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NewerDataException newer) {
                return Optional.of(newer);
            }
        }
        return Optional.empty();
    }
}
