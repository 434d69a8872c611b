package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Names the files of the log.
 *
 * <p>Chronicle names a queue file by a date. Balsa uses that date as the number of the segment, in days since 1970. When a
 * log is opened, each segment is sealed: cut after its last record, and renamed to its number. So Chronicle never opens a
 * file of an earlier process, whose header, index or lock a crash may have damaged.
 */
public final class SegmentFiles {
    /** The file of the {@link DurableMark}. */
    public static final String MARK = "mark";

    /** The pattern of Chronicle's file names: one segment for each day. */
    static final String CHRONICLE_FORMAT = "yyyyMMdd";

    private static final String CHRONICLE_SUFFIX = ".cq4";
    static final String CHRONICLE_TABLE = "metadata.cq4t";
    private static final String SEALED_SUFFIX = ".segment";
    private static final String SPARE_SUFFIX = ".spare";
    private static final int SEALED_DIGITS = 10;

    private SegmentFiles() {}

    /** The file of a segment that Chronicle writes. */
    static Path active(Path directory, int segment) {
        return directory.resolve(
                LocalDate.ofEpochDay(segment).format(DateTimeFormatter.BASIC_ISO_DATE) + CHRONICLE_SUFFIX);
    }

    /** The file of a sealed segment. Plain files have this name from the beginning. */
    static Path sealed(Path directory, int segment) {
        String digits = Integer.toString(segment);
        return directory.resolve("0".repeat(SEALED_DIGITS - digits.length()) + digits + SEALED_SUFFIX);
    }

    /** The segments of a log by their numbers. */
    static NavigableMap<Integer, Path> list(Path directory) throws IOException {
        return list(directory, "*{.cq4,.segment}");
    }

    /** The segments that Chronicle has written, and that are not sealed yet. */
    static NavigableMap<Integer, Path> listActive(Path directory) throws IOException {
        return list(directory, "*" + CHRONICLE_SUFFIX);
    }

    private static NavigableMap<Integer, Path> list(Path directory, String glob) throws IOException {
        NavigableMap<Integer, Path> segments = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            for (Path file : files) {
                Path twin = segments.put(number(file), file);
                if (twin != null) {
                    throw new StorageException(file + " and " + twin + " are the same segment");
                }
            }
        }
        return segments;
    }

    private static int number(Path file) {
        String name = file.getFileName().toString();
        String stem = name.substring(0, name.lastIndexOf('.'));
        try {
            return name.endsWith(SEALED_SUFFIX)
                    ? Integer.parseInt(stem)
                    : Math.toIntExact(
                            DateTimeFormatter.BASIC_ISO_DATE.parse(stem).getLong(ChronoField.EPOCH_DAY));
        } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
            throw new StorageException(file + " is not a segment of a log", e);
        }
    }

    /** Files of deleted segments, whose disk blocks can be used again. */
    static List<Path> spares(Path directory) throws IOException {
        List<Path> spares = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SPARE_SUFFIX)) {
            files.forEach(spares::add);
        }
        return spares;
    }

    /** Turns a segment that the log no longer needs into a spare. */
    static void spare(Path segment) throws IOException {
        Path spare = segment.resolveSibling(number(segment) + SPARE_SUFFIX);
        PlatformFiles.rename(segment, spare);
    }

    /** Deletes the segments below one, the oldest first. */
    static void deleteBelow(Path directory, int segment) throws IOException {
        for (Path file : list(directory).headMap(segment, false).values()) {
            Files.delete(file);
        }
    }

    /** Deletes Chronicle's table of an earlier process: its locks, and the names of files that are sealed now. */
    static void deleteChronicleTable(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(CHRONICLE_TABLE));
    }
}
