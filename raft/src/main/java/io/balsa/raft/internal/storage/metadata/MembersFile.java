package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.storage.files.LinesFile;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A small text file with members of a group. */
public final class MembersFile {
    /** The name of the file with the members with which a server began. It is in the same directory as term and vote. */
    public static final String FOUNDERS = "founders";

    private MembersFile() {}

    /**
     * Reads the members. Empty if there is no file.
     *
     * @param header the first line
     * @throws IllegalArgumentException if the file is damaged; the message has the reason
     */
    static Optional<Configuration> read(Path file, String header) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String lines = String.join("\n", LinesFile.read(file, header));
        return Optional.of(Configuration.decode(lines.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Replaces the file, durably. After a crash it has the old or the new content. */
    static void write(Path file, String header, Configuration members, Syncer syncer) throws IOException {
        List<String> lines =
                new String(members.encode(), StandardCharsets.US_ASCII).lines().toList();
        LinesFile.write(file, header, lines, syncer);
    }
}
