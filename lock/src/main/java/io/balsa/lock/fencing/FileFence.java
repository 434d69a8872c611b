package io.balsa.lock.fencing;

import io.balsa.lock.LockLease;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Guards a file. It accepts a write only if its token is not older than the newest token so far.
 *
 * <p>The file itself contains only its content, so any program can read it. For {@code state.json}, the newest token is in
 * {@code state.json.fence}, and a writer locks {@code state.json.fence.lock}. Do not delete these two files, or older tokens are
 * accepted again. During a write, or after a crash, there are also {@code state.json.new} and {@code state.json.fence.new}. All
 * writers must use the fence. It follows symbolic links, but does not recognize hard links.
 *
 * <p>A new token is durable before the first write with it. So after any crash or power cut, the file has the old or the new
 * content, and tokens older than that content's are refused. If the token file is lost or damaged, all writes fail.
 *
 * <p>Only one thread at a time uses the fence; others wait. That includes other processes, and other machines on a shared file
 * system with working locks and renames. Within a process, only one class loader may load this class.
 *
 * <p>File permissions are preserved. A crash during an {@code append} may leave some of the new bytes.
 *
 * <p>Thread-safe. Methods block for the disk and for other users of the fence. An interrupted thread gets an {@link IOException}
 * and stays interrupted. A write that it has made is complete.
 */
public final class FileFence {
    /** The longest lock wait. */
    public static final Duration MAX_LOCK_WAIT = Duration.ofDays(1);

    private static final Duration DEFAULT_LOCK_WAIT = Duration.ofSeconds(10);

    /** The content of the lock file after the first token. It shows that a missing token file was lost. */
    private static final byte[] BEGUN =
            "the newest token is in the file beside this; delete neither\n".getBytes(StandardCharsets.US_ASCII);

    private static final long NONE = -1;

    private final FenceFiles files;
    private final FenceDisk disk;
    private final Duration lockWait;

    /** The newest token that this object has made durable. Guarded by the fence's lock. */
    private long durableToken = NONE;

    /** An action on a guarded file. */
    @FunctionalInterface
    public interface Action<T> {
        /**
         * Reads and writes the file, on the calling thread.
         *
         * @return the result for the caller
         */
        T run(GuardedFile file) throws IOException;
    }

    private FileFence(FenceFiles files, FenceDisk disk, Duration lockWait) {
        this.files = files;
        this.disk = disk;
        this.lockWait = lockWait;
    }

    /**
     * Creates the fence of a file, with a lock wait of 10 s. Keep this object, because its first write is slower.
     *
     * @param file the file, which may be missing; its directory must exist
     * @throws IOException if the path is a directory, a broken link, or in a missing directory
     */
    public static FileFence of(Path file) throws IOException {
        return of(file, FenceDisk.REAL);
    }

    static FileFence of(Path file, FenceDisk disk) throws IOException {
        return new FileFence(FenceFiles.of(file), disk, DEFAULT_LOCK_WAIT);
    }

    /**
     * The same fence with another lock wait.
     *
     * @param newLockWait from zero to {@link #MAX_LOCK_WAIT}
     */
    public FileFence withLockWait(Duration newLockWait) {
        if (newLockWait.isNegative() || newLockWait.compareTo(MAX_LOCK_WAIT) > 0) {
            throw new IllegalArgumentException(
                    "a fence waits for others from 0 to " + MAX_LOCK_WAIT.toHours() + " hours, not " + newLockWait);
        }
        return new FileFence(files, disk, newLockWait);
    }

    /**
     * Replaces the whole content of the file, as {@link GuardedFile#replace} does.
     *
     * @param token the fencing token of the lock that protects the file; zero or larger
     * @throws StaleTokenException if the fence has seen a newer token
     * @throws FenceBusyException if other threads or processes used the fence for too long
     * @throws FenceDamagedException if the newest token is unknown
     * @throws IOException if the disk fails; the file then has the old or the new content
     */
    public void write(long token, byte[] content) throws IOException {
        Objects.requireNonNull(content, "content");
        guard(token, file -> {
            file.replace(content);
            return null;
        });
    }

    /**
     * Like {@link #write(long, byte[])}, with the token of a lease. An expired lease is accepted too, as long as no later holder
     * has used the fence.
     */
    public void write(LockLease lease, byte[] content) throws IOException {
        write(lease.token(), content);
    }

    /**
     * Runs an action on the file if the fence has seen no newer token. Use it to append, or to write data that depends on the
     * present content. Older tokens are refused from now on, even if the action fails or only reads.
     *
     * @param token the fencing token of the lock that protects the file; zero or larger
     * @return the action's result
     * @throws StaleTokenException if the fence has seen a newer token
     * @throws FenceBusyException if other threads or processes used the fence for too long
     * @throws FenceDamagedException if the newest token is unknown
     * @throws IllegalStateException if called within an action of the same fence
     * @throws IOException if the disk or the action fails
     */
    public <T> T guard(long token, Action<T> action) throws IOException {
        Tokens.check(token);
        Objects.requireNonNull(action, "action");
        // Releases the lock in all cases.
        try (FenceLock lock = FenceLock.acquire(files.lock(), lockWait)) {
            admit(token, lock.channel());
            GuardedFile file = new GuardedFile(files, disk);
            try {
                return action.run(file);
            } finally {
                file.end();
            }
        }
    }

    /** Like {@link #guard(long, Action)}, with the token of a lease, as {@link #write(LockLease, byte[])}. */
    public <T> T guard(LockLease lease, Action<T> action) throws IOException {
        return guard(lease.token(), action);
    }

    /**
     * The newest token that the fence has seen, if any. Its holder wrote the file last, or may have started to.
     *
     * @throws FenceDamagedException if the newest token is unknown
     */
    public OptionalLong newestToken() throws IOException {
        try {
            return OptionalLong.of(FenceRecord.decode(Files.readAllBytes(files.token()), files.token()));
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        }
    }

    private void admit(long token, FileChannel lockFile) throws IOException {
        boolean begun = lockFile.size() > 0;
        OptionalLong newest = newestToken();
        if (newest.isEmpty() && begun) {
            throw new FenceDamagedException(files.token(), "is missing");
        }
        if (newest.orElse(NONE) > token) {
            throw new StaleTokenException(files.content().toString(), token, newest.getAsLong());
        }
        // A token that another process wrote may not be durable, so write it again.
        if (durableToken != token || newest.orElse(NONE) != token) {
            disk.create(files.newToken(), FenceRecord.encode(token), files.token());
            disk.rename(files.newToken(), files.token());
            disk.forceDirectory(files.directory());
            durableToken = token;
        }
        if (!begun) {
            disk.fill(lockFile, BEGUN);
        }
    }
}
