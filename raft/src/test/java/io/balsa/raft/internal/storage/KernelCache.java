package io.balsa.raft.internal.storage;

import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Simulates a kernel whose disk fails. After a failed sync, pages that never reached the disk count as written: processes
 * read them, later syncs skip them, and a power cut removes them. Writing the same bytes to the same place again does not
 * help.
 *
 * <p>The files hold the content of the cache. This object knows the content of the disk.
 */
public final class KernelCache implements Syncer {
    private static final int PAGE_BYTES = 4096;

    private final Path directory;
    private final int maxFileBytes;
    private final Random random;
    private final Map<Object, Cached> files = new HashMap<>();
    private Predicate<Path> fails = file -> false;

    /** One file. It stays the same when it is renamed. */
    private static final class Cached {
        private byte[] onDisk = {};

        /** The content when the kernel last counted all of it as written. */
        private byte[] clean = {};

        private boolean isDirty(int page, byte[] now) {
            return !Arrays.equals(page(page, clean), page(page, now));
        }

        private void writePage(int page, byte[] now) {
            int start = page * PAGE_BYTES;
            System.arraycopy(now, start, onDisk, start, Math.min(PAGE_BYTES, now.length - start));
        }

        private static byte[] page(int page, byte[] content) {
            return Arrays.copyOfRange(
                    Arrays.copyOf(content, (page + 1) * PAGE_BYTES), page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
        }
    }

    /**
     * @param directory that holds all files which are synced
     * @param maxFileBytes more than the test writes to a file; Chronicle makes files far longer than that
     */
    public KernelCache(Path directory, int maxFileBytes, Random random) {
        this.directory = directory;
        this.maxFileBytes = maxFileBytes;
        this.random = random;
    }

    /** Makes the syncs of some files fail from now on. */
    public void failSyncsOf(Predicate<Path> failing) {
        fails = failing;
    }

    @Override
    public void force(FileChannel channel, Path file) throws IOException {
        boolean failing = fails.test(file);
        if (file.toString().endsWith(".tmp")) {
            // These files are written completely each time, so the former content does not matter.
            files.remove(key(file));
        }
        Cached cached = cached(file);
        byte[] now = content(file);
        writeBack(cached, now, failing ? 0.5 : 1);
        cached.clean = now;
        if (failing) {
            throw new IOException("Input/output error");
        }
    }

    private void writeBack(Cached cached, byte[] now, double written) {
        cached.onDisk = Arrays.copyOf(cached.onDisk, now.length);
        for (int page = 0; page * PAGE_BYTES < now.length; page++) {
            if (cached.isDirty(page, now) && random.nextDouble() < written) {
                cached.writePage(page, now);
            }
        }
    }

    @Override
    public void forceDirectory(Path synced) {
        // Names are always on the disk.
    }

    /** Writes the files that a power cut would leave now. Each page that is not written yet may be on the disk or not. */
    public void powerCut(Path image) throws IOException {
        Files.createDirectories(image);
        try (DirectoryStream<Path> present = Files.newDirectoryStream(directory)) {
            for (Path file : present) {
                Cached cached = cached(file);
                Cached after = new Cached();
                after.onDisk = cached.onDisk;
                after.clean = cached.clean;
                writeBack(after, content(file), 0.5);
                Files.write(image.resolve(file.getFileName()), after.onDisk);
            }
        }
    }

    private Cached cached(Path file) throws IOException {
        // The number of a deleted file may be given to a new one.
        Map<Object, Path> present = new HashMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            for (Path each : all) {
                present.put(key(each), each);
            }
        }
        files.keySet().retainAll(present.keySet());
        return files.computeIfAbsent(key(file), unused -> new Cached());
    }

    private static Object key(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    private byte[] content(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer content = ByteBuffer.allocate(maxFileBytes);
            int count = 0;
            while (count >= 0 && content.hasRemaining()) {
                count = channel.read(content, content.position());
            }
            return Arrays.copyOf(content.array(), content.position());
        }
    }
}
