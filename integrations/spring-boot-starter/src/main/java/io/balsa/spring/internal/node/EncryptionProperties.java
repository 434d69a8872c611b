package io.balsa.spring.internal.node;

import io.balsa.raft.internal.base.logging.SecretPaths;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.spring.internal.startup.StartFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the properties {@code balsa.encryption.*}. No message contains a key. */
final class EncryptionProperties {
    private static final String FILE = "file:";
    /** Far more than a key, so that the wrong file is not read whole. */
    private static final int MAX_FILE_BYTES = 4_096;

    private EncryptionProperties() {}

    /** @throws StartFailure if a key is malformed, also if it is empty: an unset variable must not turn encryption off */
    static EncryptionKeys of(NodeProperties.Encryption encryption) {
        return new EncryptionKeys(
                Optional.ofNullable(encryption.key()).map(key -> key("balsa.encryption.key", key)),
                encryption.oldKeys().stream()
                        .map(key -> key("balsa.encryption.old-keys", key))
                        .toList());
    }

    private static EncryptionKey key(String property, String value) {
        String text = value.startsWith(FILE) ? read(property, value.substring(FILE.length())) : value;
        try {
            return EncryptionKey.parse(text.strip());
        } catch (IllegalArgumentException e) {
            throw new StartFailure(
                    property + " is invalid: " + e.getMessage() + ".",
                    "Set it to the output of openssl rand -hex 32, or to file:/path for a file with that output. In YAML, put the key in quotes.");
        }
    }

    private static String read(String property, String file) {
        try (InputStream content = Files.newInputStream(Path.of(file))) {
            // Some editors begin a file with a byte order mark.
            return new String(content.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8).replace("\uFEFF", "");
        } catch (IOException | InvalidPathException e) {
            // It is not the cause, since it would quote a key that stands in the place of the path.
            throw new StartFailure(
                    SecretPaths.mayBeKey(file)
                            ? SecretPaths.namesNoFile(property) + "."
                            : "The file " + file + " of " + property + " can't be read: " + e + ".",
                    "Correct the path, or let the application read the file.");
        }
    }
}
