package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.storage.files.Crc32c;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The format of {@code node.properties}: lines of {@code key=value}. The last line is a checksum of the others. */
final class IdentityFile {
    private static final String CHECKSUM_KEY = "checksum";

    private IdentityFile() {}

    /**
     * Reads the file without checking it; see {@link #isWhole}.
     *
     * @throws IllegalArgumentException if a line is not {@code key=value}
     */
    static Map<String, String> read(Path file) throws IOException {
        Map<String, String> content = new LinkedHashMap<>();
        for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
            int equals = line.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("has the line '" + line + "'");
            }
            content.put(line.substring(0, equals), line.substring(equals + 1));
        }
        return content;
    }

    /** Whether the checksum matches the content. */
    static boolean isWhole(Map<String, String> read) {
        return checksum(read).equals(read.get(CHECKSUM_KEY));
    }

    /** Adds the checksum and replaces the file, durably. After a crash it has the old or the new content. */
    static void write(Path file, Map<String, String> content) throws IOException {
        StringBuilder text = new StringBuilder();
        Map<String, String> lines = new LinkedHashMap<>(content);
        lines.remove(CHECKSUM_KEY);
        lines.put(CHECKSUM_KEY, checksum(content));
        lines.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        DurableFiles.replace(file, text.toString().getBytes(StandardCharsets.UTF_8), Syncer.DISK);
    }

    private static String checksum(Map<String, String> content) {
        Map<String, String> checked = new LinkedHashMap<>(content);
        checked.remove(CHECKSUM_KEY);
        return Crc32c.hexOf(checked.toString());
    }
}
