package io.balsa.raft.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Predicts the space that one checkpoint takes: the size of the store, without the types of files that it hard-links. Unlike a size or a
 * ratio, those types stay the same while a store grows or shrinks. Used by one thread at a time.
 */
final class CopyEstimate {
    /** The immutable files of RocksDB and LevelDB. */
    private static final List<String> USUALLY_LINKED = List.of(".sst", ".blob", ".ldb");

    private final StoreDirectory directory;
    private final Map<Path, Long> stored;
    private final Set<String> linkedTypes;

    CopyEstimate(StoreDirectory directory) throws IOException {
        this.directory = directory;
        this.stored = StoreDirectory.fileSizes(directory.store());
        Path file = directory.linkedTypes();
        this.linkedTypes = new TreeSet<>(Files.exists(file) ? Files.readAllLines(file, ISO_8859_1) : USUALLY_LINKED);
    }

    long bytes() {
        return stored.entrySet().stream()
                .filter(file -> !linkedTypes.contains(typeOf(file.getKey())))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Remembers which types a complete checkpoint has linked, and returns the bytes that it has copied. */
    long learnFrom(Path checkpoint) throws IOException {
        Map<Object, Long> copies = new HashMap<>();
        StoreDirectory.fileSizes(checkpoint)
                .forEach((file, size) -> inode(file).ifPresent(key -> copies.put(key, size)));
        Map<String, Long> totalBytes = new TreeMap<>();
        Map<String, Long> linkedBytes = new TreeMap<>();
        StoreDirectory.fileSizes(directory.store())
                .forEach((file, size) -> inode(file).ifPresent(key -> {
                    boolean isLinked = copies.remove(key) != null;
                    // A file that the store is still writing says nothing about its type.
                    if (size > 0
                            && (isLinked || size.equals(stored.get(file)) || !linkedTypes.contains(typeOf(file)))) {
                        totalBytes.merge(typeOf(file), size, Long::sum);
                        linkedBytes.merge(typeOf(file), isLinked ? size : 0, Long::sum);
                    }
                }));
        Set<String> types = new TreeSet<>(linkedTypes);
        linkedBytes.forEach((type, bytes) -> {
            if (bytes == 0) {
                types.remove(type);
            } else if (bytes > totalBytes.get(type) / 2) {
                types.add(type);
            }
        });
        if (!types.equals(linkedTypes)) {
            DurableFiles.replace(
                    directory.linkedTypes(), String.join("\n", types).getBytes(ISO_8859_1), directory.syncer());
        }
        return copies.values().stream().mapToLong(size -> size).sum();
    }

    /** The extension, or else the name, without its numbers. */
    private static String typeOf(Path file) {
        String name = file.getFileName().toString();
        return name.substring(Math.max(0, name.lastIndexOf('.'))).replaceAll("[0-9a-f-]{8,}|[0-9]+", "#");
    }

    /** Empty if the file is gone, or its file system has no inodes. */
    private static Optional<Object> inode(Path file) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
