package io.balsa.raft.internal.storage.files;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock on a file that excludes other processes, and all other code in this JVM.
 *
 * <p>POSIX takes all locks on a file from a process as soon as the process closes any descriptor of that file. So the second
 * claim of a file must fail before it opens a channel: closing that channel would end the first claim, and let another process
 * in. For the same reason nothing else may open the file while it is claimed. {@link FileChannel#tryLock()} alone notices the
 * first claim only when the second channel is open.
 */
public final class FileClaim implements Closeable {
    /**
     * The system properties with this prefix and a file's identity are the claims of this JVM. A static field would not
     * suffice, because an application server may load this class more than once.
     */
    private static final String PROPERTY_PREFIX = "io.balsa.claimed:";

    private static final int MAX_READ_BYTES = 64;

    private final String property;
    private final FileChannel channel;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean replaced;

    private FileClaim(String property, FileChannel channel) {
        this.property = property;
        this.channel = channel;
    }

    /** Another holder has claimed the file. */
    public static final class HeldException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String content;

        private HeldException(Path file, String content) {
            super(file + " is locked by " + (content == null ? "this process" : "another process"));
            this.content = content;
        }

        /** The content of the file, if another process holds it. Empty if this process does. */
        public Optional<String> contentOfOtherProcess() {
            return Optional.ofNullable(content);
        }
    }

    /**
     * Claims a file for one holder.
     *
     * @throws HeldException if there is another holder
     * @throws java.nio.file.NoSuchFileException if there is no such file
     */
    public static FileClaim exclusive(Path file) throws IOException {
        return claim(file, false);
    }

    /**
     * Claims a file that this process only reads. Other processes may do so at the same time.
     *
     * @throws HeldException if another process has claimed it exclusively, or this process has claimed it in any way
     * @throws java.nio.file.NoSuchFileException if there is no such file
     */
    public static FileClaim shared(Path file) throws IOException {
        return claim(file, true);
    }

    private static FileClaim claim(Path file, boolean shared) throws IOException {
        String property = PROPERTY_PREFIX + identityOf(file);
        if (System.getProperties().putIfAbsent(property, file.toString()) != null) {
            throw new HeldException(file, null);
        }
        FileClaim claimed = null;
        FileChannel channel = null;
        try {
            channel = shared
                    ? FileChannel.open(file, StandardOpenOption.READ)
                    : FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (!PlatformFiles.tryLock(channel, shared)) {
                throw new HeldException(file, read(channel));
            }
            if (!PROPERTY_PREFIX.concat(identityOf(file)).equals(property)) {
                // The last holder has replaced the file meanwhile, and holds the new one.
                throw new HeldException(file, read(channel));
            }
            claimed = new FileClaim(property, channel);
            return claimed;
        } catch (OverlappingFileLockException e) {
            throw new HeldException(file, null);
        } finally {
            if (claimed == null) {
                release(property, channel);
            }
        }
    }

    private static String read(FileChannel channel) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(MAX_READ_BYTES);
        channel.read(content, 0);
        return StandardCharsets.US_ASCII.decode(content.flip()).toString();
    }

    /** The same for all paths to a file: through symbolic links, hard links and mounts. */
    private static String identityOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath().toString() : key.toString();
    }

    private static void release(String property, FileChannel channel) throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            // Last, because closing the channel would end the lock of a new claim.
            System.getProperties().remove(property);
        }
    }

    /** The channel of an exclusive claim, to read and write the file. */
    public FileChannel channel() {
        return channel;
    }

    /**
     * Call this when another file has replaced this one. The file system may reuse this file's identity as soon as the
     * channel is closed, so the identity can be claimed from now on.
     */
    public void noteReplaced() {
        replaced = true;
        System.getProperties().remove(property);
    }

    /** Ends the claim. Closing twice does nothing. */
    @Override
    public void close() throws IOException {
        // An interrupt may have closed the channel already, and the claim must still be released.
        if (ended.compareAndSet(false, true)) {
            if (replaced) {
                channel.close();
            } else {
                release(property, channel);
            }
        }
    }
}
