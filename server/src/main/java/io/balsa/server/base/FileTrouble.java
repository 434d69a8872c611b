package io.balsa.server.base;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.FileOwners;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Describes why a file can't be read or written, for messages that name the file already. */
public final class FileTrouble {
    private FileTrouble() {}

    public static String reasonOf(IOException e) {
        if (e instanceof AccessDeniedException denied && denied.getFile() != null) {
            Path file = Path.of(denied.getFile());
            // Windows also denies access to a directory that is opened as a file.
            return PlatformFiles.IS_WINDOWS && Files.isDirectory(file) && Files.isWritable(file)
                    ? "Is a directory"
                    : FileOwners.refusalOf(file);
        }
        if (e instanceof FileSystemException failure && failure.getReason() != null) {
            return failure.getReason();
        }
        return e instanceof FileSystemException || e.getMessage() == null
                ? e.getClass().getSimpleName()
                : e.getMessage();
    }
}
