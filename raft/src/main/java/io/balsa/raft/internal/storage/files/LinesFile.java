package io.balsa.raft.internal.storage.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A small text file that is replaced as a whole. The first line names the format, the last line is a checksum of the others. */
public final class LinesFile {
    private static final String CHECKSUM = "checksum ";

    private LinesFile() {}

    /**
     * Reads the lines between header and checksum.
     *
     * @throws IllegalArgumentException if the file is damaged; the message has the reason
     */
    public static List<String> read(Path file, String header) throws IOException {
        List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        if (lines.size() < 2 || !lines.get(0).equals(header)) {
            throw new IllegalArgumentException("it does not begin with '" + header + "'");
        }
        List<String> content = lines.subList(0, lines.size() - 1);
        if (!lines.get(lines.size() - 1).equals(CHECKSUM + checksum(content))) {
            throw new IllegalArgumentException("its checksum does not match");
        }
        return content.subList(1, content.size());
    }

    /** Replaces the file, durably. After a crash it has the old or the new content. */
    public static void write(Path file, String header, List<String> lines, Syncer syncer) throws IOException {
        List<String> content = new ArrayList<>(lines);
        content.add(0, header);
        content.add(CHECKSUM + checksum(content));
        DurableFiles.replace(file, (String.join("\n", content) + "\n").getBytes(StandardCharsets.UTF_8), syncer);
    }

    private static String checksum(List<String> lines) {
        return Crc32c.hexOf(String.join("\n", lines));
    }
}
