package io.balsa.raft.internal.base.logging;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides whether a message may quote a setting that takes the path of a secret. A common mistake puts the secret
 * itself there. A wrong guess only makes a message less specific.
 */
public final class SecretPaths {
    /** No encoding of a key is shorter. */
    private static final int MIN_KEY_LENGTH = 32;

    /** A longer value may be a key that a template has put behind a directory. */
    private static final int MAX_SHOWN_LENGTH = 255;

    /** PEM, base64 and hexadecimal digits have no dot. */
    private static final Pattern HAS_EXTENSION = Pattern.compile(".*\\.[A-Za-z]{2,4}");

    private SecretPaths() {}

    /** Whether the value names no file, and may be a key in PEM, base64 or hexadecimal digits. */
    public static boolean mayBeKey(String value) {
        Optional<Path> path = pathOf(value);
        if (value.length() < MIN_KEY_LENGTH || path.filter(Files::exists).isPresent()) {
            return false;
        }
        boolean looksLikePath = HAS_EXTENSION.matcher(value).matches()
                || path.filter(SecretPaths::beginsWithDirectory).isPresent();
        return !looksLikePath || value.length() > MAX_SHOWN_LENGTH || value.contains("-----BEGIN");
    }

    /** A password or a token can look like anything, so each value may be one unless its directory exists. */
    public static boolean mayBePassword(Path value) {
        return !Files.exists(value) && (value.getNameCount() < 2 || !Files.isDirectory(value.getParent()));
    }

    /** The value for a message, or a placeholder if it {@linkplain #mayBeKey may be a key}. */
    public static String shown(String value) {
        return mayBeKey(value) ? "***" : value;
    }

    /** The sentence for a setting whose value must not be quoted. */
    public static String namesNoFile(String setting) {
        return setting + " names no file. Its value is not shown, since it may be the secret itself;"
                + " set it to the path of a file that holds the secret";
    }

    private static boolean beginsWithDirectory(Path path) {
        if (path.getNameCount() < 2) {
            return false;
        }
        Path root = path.getRoot();
        return Files.isDirectory(root == null ? path.getName(0) : root.resolve(path.getName(0)));
    }

    private static Optional<Path> pathOf(String value) {
        try {
            return Optional.of(Path.of(value));
        } catch (InvalidPathException none) {
            return Optional.empty();
        }
    }
}
