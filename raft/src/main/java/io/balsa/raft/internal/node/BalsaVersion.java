package io.balsa.raft.internal.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The version of this build, such as {@code 0.1.0+2026-12-26.8b0d93f3}: the Maven version, then the date and the id of the commit. Maven
 * writes it into a resource, which stays the same when an application packs all its libraries into one jar. Thread-safe.
 */
public final class BalsaVersion {
    private static final Optional<String> KNOWN = read();

    private BalsaVersion() {}

    /** The whole version; without the part from {@code +} on if the build knew no commit. Empty if the classes were not built by Maven. */
    public static Optional<String> known() {
        return KNOWN;
    }

    private static Optional<String> read() {
        try (InputStream resource = BalsaVersion.class.getResourceAsStream("/io/balsa/raft/version")) {
            if (resource == null) {
                return Optional.empty();
            }
            String version = new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
            return version.isEmpty() || version.startsWith("$") ? Optional.empty() : Optional.of(version);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
