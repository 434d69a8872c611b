package io.balsa.server.config;

import io.balsa.raft.internal.base.logging.Redacted;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.nio.file.Path;

/** Describes an error in a configuration file in one line: its position, the key, the value, and the expected values. */
public final class ConfigException extends CommandFailure {
    private static final long serialVersionUID = 1L;

    private ConfigException(String line) {
        super(ExitCode.CONFIGURATION, Redacted.keys(line));
    }

    /** An error that concerns the whole file. */
    static ConfigException of(Path file, String problem) {
        return new ConfigException(file + ": " + problem);
    }

    /** An error in one line of the file. */
    static ConfigException at(Path file, int line, String problem) {
        return new ConfigException(file + ":" + line + ": " + problem);
    }
}
