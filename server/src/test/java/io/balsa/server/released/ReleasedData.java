package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Host;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;

/** Data directories that a released version wrote, stored as text, or as an archive if they have megabytes. */
final class ReleasedData {
    private static final String FILE = "file ";
    private static final String COMMENT = "#";

    private ReleasedData() {}

    /** Writes the directory of each node into the given one, under the id of the node. */
    static void unpack(Release release, Path directory) throws IOException {
        Path archive = release.file("data.tar.xz");
        if (Files.exists(archive)) {
            Host.requireCommand("xz");
            assertThat(Host.succeeds(
                            "tar", "-xJf", archive.toString(), "--strip-components=1", "-C", directory.toString()))
                    .as("%s is unpacked", archive)
                    .isTrue();
        } else {
            unpackText(release.file("data.txt"), directory);
        }
    }

    private static void unpackText(Path data, Path directory) throws IOException {
        FileChannel file = null;
        try (BufferedReader text = Files.newBufferedReader(data)) {
            for (String line = text.readLine(); line != null; line = text.readLine()) {
                if (line.startsWith(FILE)) {
                    close(file);
                    file = create(directory, line.split(" ", -1));
                } else if (!line.startsWith(COMMENT)) {
                    int space = line.indexOf(' ');
                    byte[] bytes = HexFormat.of().parseHex(line, space + 1, line.length());
                    file.write(ByteBuffer.wrap(bytes), Long.parseLong(line, 0, space, 16));
                }
            }
        } finally {
            close(file);
        }
    }

    private static FileChannel create(Path directory, String[] words) throws IOException {
        Path path = directory.resolve(words[1]);
        Files.createDirectories(path.getParent());
        FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        long size = Long.parseLong(words[2]);
        if (size > 0) {
            file.write(ByteBuffer.wrap(new byte[1]), size - 1);
        }
        return file;
    }

    private static void close(FileChannel file) throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
