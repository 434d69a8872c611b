package io.balsa.server.base;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads a path that a user has written, on the command line or in the configuration. {@code ~/} stands for the home directory, also where no
 * shell has replaced it: in {@code --config=~/n1.yaml}, in a unit of systemd, and in a file.
 */
public final class UserPath {
    private static final String HOME = "~";
    private static final Pattern OF_OTHER_USER = Pattern.compile("~[^/]+/.*");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?\\w+}?(/.*)?");

    private UserPath() {}

    /**
     * Reads a path.
     *
     * @throws InvalidPathException if the system has no such names
     * @throws IllegalArgumentException if it begins with a variable or with the home directory of another user, which would otherwise become
     *     the name of a directory
     */
    public static Path of(String text) {
        if (text.startsWith("~") || text.startsWith("$")) {
            Path literal = Path.of(text);
            // Earlier versions took these characters for a part of the name, and a node may have its data there.
            return Files.exists(literal) ? literal : replaced(text);
        }
        return Path.of(text);
    }

    /**
     * Reads the path of a secret. A failure does not quote the text, which may be the secret itself.
     *
     * @throws IllegalArgumentException if it is no path
     */
    public static Path ofSecret(String text) {
        try {
            return of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("the value cannot be used as a file name: " + e.getReason()
                    + ". If it is a path with other characters than ASCII, set LC_ALL=C.UTF-8");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage().replace("'" + text + "'", "the value"));
        }
    }

    private static Path replaced(String text) {
        if (text.equals(HOME) || text.startsWith(HOME + "/") || text.startsWith(HOME + File.separator)) {
            return Path.of(home() + text.substring(HOME.length()));
        }
        if (OF_OTHER_USER.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'" + text
                            + "' begins with the home directory of another user; write the whole path, or ./~ for a name that begins so");
        }
        if (VARIABLE.matcher(text).matches()) {
            throw new IllegalArgumentException("'" + text
                    + "' begins with a variable that was not replaced; leave out single quotes in a shell, write ${NAME} in the"
                    + " configuration, or ./$ for a name that begins so");
        }
        return Path.of(text);
    }

    private static String home() {
        String home = EnvironmentVariables.get("HOME");
        if (home == null && PlatformFiles.IS_WINDOWS) {
            return System.getProperty("user.home");
        }
        if (home == null || home.isEmpty()) {
            throw new IllegalArgumentException("~ can't be replaced, because HOME is not set; write the whole path");
        }
        return home;
    }
}
