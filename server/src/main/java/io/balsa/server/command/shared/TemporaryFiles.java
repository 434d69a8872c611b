package io.balsa.server.command.shared;

import io.balsa.server.base.FileTrouble;
import io.balsa.server.base.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;

/** A directory that a command needs only while it runs. It has all values, so it is deleted also if a signal ends the command. */
public final class TemporaryFiles implements AutoCloseable {
    private final TemporaryDirectory directory;
    private final Output output;
    private final Thread hook = new Thread(this::delete, "balsa-temporary-files");

    public TemporaryFiles(TemporaryDirectory directory, Output output) {
        this.directory = directory;
        this.output = output;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    public Path path() {
        return directory.path();
    }

    /** Deletes the files, or says that they are still there. */
    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            // The hook deletes them.
            return;
        }
        delete();
    }

    private void delete() {
        try {
            directory.close();
        } catch (IOException e) {
            output.note(path() + " can't be deleted: " + FileTrouble.reasonOf(e) + "; it has all values, so delete it");
        }
    }
}
