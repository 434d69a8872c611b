package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The files that an open log needs to be opened again: its mark and its segments. Writes to a deleted file succeed, so
 * only a check of the directory reveals a loss. Thread-safe.
 */
public final class NeededLogFiles implements AutoCloseable {
    /** Each start adds a segment, so a crash loop must not use up the file descriptors. */
    private static final int MAX_OPEN_RECOVERED = 64;

    private final Path directory;
    private final SegmentReader reader;
    private final NeededFile mark;
    private final NavigableMap<Integer, NeededFile> segments = new ConcurrentSkipListMap<>();

    /** Follows the directory if that is moved. Null without the platform's support, or once closed. Guarded by this. */
    private SecureDirectoryStream<Path> handle;

    /** Whether the log was deleted when it was closed. Guarded by this. */
    private boolean wasDeleted;

    /** @param key identifies a file that this process writes, since a copy in its place would lack the later writes */
    private record NeededFile(Path path, Optional<Object> key) {
        static NeededFile written(Path path) {
            try {
                return new NeededFile(
                        path, Optional.ofNullable(attributesOf(path).fileKey()));
            } catch (IOException unknown) {
                return new NeededFile(path, Optional.empty());
            }
        }

        boolean isLost() {
            try {
                Object current = attributesOf(path).fileKey();
                return key.isPresent() && !key.get().equals(current);
            } catch (IOException e) {
                return e instanceof NoSuchFileException;
            }
        }

        private static BasicFileAttributes attributesOf(Path path) throws IOException {
            return Files.readAttributes(path, BasicFileAttributes.class);
        }
    }

    NeededLogFiles(Path directory, SegmentReader reader) {
        this.directory = directory;
        this.reader = reader;
        this.mark = NeededFile.written(directory.resolve(SegmentFiles.MARK));
        this.handle = openHandle(directory);
    }

    // The handle stays open until the log is closed.
    @SuppressWarnings("StreamResourceLeak")
    private static SecureDirectoryStream<Path> openHandle(Path directory) {
        try {
            DirectoryStream<Path> opened = Files.newDirectoryStream(directory);
            if (opened instanceof SecureDirectoryStream<Path> secure) {
                return secure;
            }
            opened.close();
            return null;
        } catch (IOException unavailable) {
            return null;
        }
    }

    /** Adds the segments of earlier runs. */
    void addRecovered(NavigableSet<Integer> recovered) {
        recovered.descendingSet().stream().limit(MAX_OPEN_RECOVERED).forEach(reader::keepOpen);
        recovered.forEach(segment -> segments.put(segment, new NeededFile(reader.file(segment), Optional.empty())));
    }

    /** Adds a segment that has just begun. */
    void addWritten(int segment) {
        reader.keepOpen(segment);
        segments.put(segment, NeededFile.written(reader.file(segment)));
    }

    /** Must precede the deletion of these segments. */
    void forgetBelow(int segment) {
        segments.headMap(segment).clear();
    }

    /** A needed file that was deleted, moved or replaced. Reads the disk. */
    public Optional<Path> findLost() {
        if (mark.isLost()) {
            return Optional.of(mark.path);
        }
        // In this order, a segment that a compaction deletes meanwhile does not count.
        return segments.entrySet().stream()
                .filter(segment -> segment.getValue().isLost() && segments.containsKey(segment.getKey()))
                .map(segment -> segment.getValue().path)
                .findFirst();
    }

    /** Whether the log is certainly deleted, and not just moved or unmounted. No node can start from it then. */
    public synchronized boolean isDeleted() {
        try {
            if (handle != null) {
                handle.getFileAttributeView(mark.path.getFileName(), BasicFileAttributeView.class)
                        .readAttributes();
            }
            return wasDeleted;
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    /** Lets a deleted log go on, since its node may have the last copy of the state. A moved log must stay whole. */
    void recreateDeletedDirectory() throws IOException {
        if (Files.notExists(directory) && isDeleted()) {
            DurableFiles.createDirectories(directory);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (handle != null) {
            wasDeleted = isDeleted();
            handle.close();
            handle = null;
        }
    }
}
