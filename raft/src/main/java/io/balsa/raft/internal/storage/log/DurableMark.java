package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.storage.files.Crc32c;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.FileClaim;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;

/**
 * The file that says where the log begins and how far it was synced. The beginning tells a deleted segment from a missing
 * one. The mark tells a torn tail, which recovery cuts off, from a damaged record that may have been acknowledged. The
 * package description has the rules.
 *
 * <p>The file has two pages, written in turn. A power cut during a write leaves the former mark, which is still true because
 * the interrupted sync had not returned. Each page holds its mark twice, so that one flipped bit does not look like an
 * interrupted write and move the mark back.
 *
 * <p>Moving the mark costs a sync of its own, so it does not move with each sync of the log ({@link SyncedTail}).
 *
 * <p>The file also holds the log's salt, which protects the headers of {@link LogRecord}.
 */
final class DurableMark implements AutoCloseable {
    static final short VERSION = 3;
    static final int PAGE_BYTES = 4096;

    /** In this version, a log always began at 1. */
    private static final short VERSION_WITHOUT_BASE = 1;

    private static final short VERSION_WITHOUT_SALT = 2;
    private static final int NO_SALT = 0;

    private static final int MAGIC = 0x424D_524B; // "BMRK"
    private static final int COPY_BYTES = 64;
    private static final int COPY_DISTANCE = PAGE_BYTES / 2;
    private static final int PAGES = 2;
    private static final SecureRandom SALTS = new SecureRandom();

    private final Path file;
    private final FileClaim claim;
    private final Syncer syncer;
    private final ByteBuffer page = ByteBuffer.allocateDirect(PAGE_BYTES);
    private Mark mark;

    private DurableMark(Path file, FileClaim claim, Syncer syncer, Mark mark) {
        this.file = file;
        this.claim = claim;
        this.syncer = syncer;
        this.mark = mark;
    }

    /**
     * The beginning of a log. Earlier segments do not belong to the log, even if their files still exist.
     *
     * @param segment the number of the first segment
     * @param recordsBefore the number of the last record before that segment
     * @param firstIndex the index of the first entry in that segment
     */
    record Base(int segment, long recordsBefore, long firstIndex) {
        /** The beginning of a log that was never truncated. */
        static final Base NEW = new Base(1, 0, 1);
    }

    /**
     * The end of the last record that is known to be durable.
     *
     * @param turn how often the mark was moved
     * @param base where the log begins
     * @param segment the segment of the last durable record; below the first segment if there is no record
     * @param position the end of that record in the segment
     * @param number the number of that record
     * @param salt of the log; 0 if no record has a salt
     */
    record Mark(long turn, Base base, int segment, long position, long number, int salt) {
        /** Whether a place is before the mark, so that its content was durable. */
        boolean covers(int otherSegment, long otherPosition) {
            return otherSegment < segment || (otherSegment == segment && otherPosition < position);
        }
    }

    /** Creates the file of a new log. */
    static void create(Path file, Syncer syncer) throws IOException {
        replace(file, new Mark(0, Base.NEW, 0, 0, 0, newSalt()), syncer);
    }

    /** Writes a new file with a mark in both pages, and returns the later one. */
    private static Mark replace(Path file, Mark mark, Syncer syncer) throws IOException {
        ByteBuffer pages = ByteBuffer.allocate(PAGES * PAGE_BYTES);
        Mark last = mark;
        for (int page = 0; page < PAGES; page++) {
            last = new Mark(
                    mark.turn() + page, mark.base(), mark.segment(), mark.position(), mark.number(), mark.salt());
            fill(pages.slice(placeOf(last), PAGE_BYTES), last);
        }
        DurableFiles.replace(file, pages.array(), syncer);
        return last;
    }

    /**
     * Opens the file and writes the mark again, to a new file. If the last process ended because a sync failed, the kernel
     * may hold the mark only in its cache, and segments are deleted according to it.
     *
     * <p>The file is locked until the mark is closed, so that no other process recovers or writes the log.
     *
     * @throws DataDirectoryException if the log is open elsewhere; nothing is changed then
     * @throws StorageException if the file is missing or damaged, or can't be written
     */
    static DurableMark open(Path file, Syncer syncer) {
        checkExists(file);
        try {
            return PlatformFiles.IS_WINDOWS ? openInPlace(file, syncer) : openReplaced(file, syncer);
        } catch (FileClaim.HeldException e) {
            throw new DataDirectoryException(
                    Reason.IN_USE,
                    "the log " + file.toAbsolutePath().getParent() + " is in use by "
                            + (e.contentOfOtherProcess().isPresent()
                                    ? "another process; fuser " + file + " names it"
                                    : "this process; close it before it is opened again"),
                    e);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("write to", file, e);
        }
    }

    private static DurableMark openReplaced(Path file, Syncer syncer) throws IOException {
        // The old file stays locked until the new one is locked. So another process finds one of them in use.
        try (FileClaim old = FileClaim.exclusive(file)) {
            Mark mark = replace(file, read(file, old.channel()), syncer);
            FileClaim claim = FileClaim.exclusive(file);
            old.noteReplaced();
            return new DurableMark(file, claim, syncer, mark);
        }
    }

    /** Windows can't replace an open file, and closing it would let another process in. So the mark goes to the other page instead. */
    private static DurableMark openInPlace(Path file, Syncer syncer) throws IOException {
        FileClaim claim = FileClaim.exclusive(file);
        try {
            Mark mark = read(file, claim.channel());
            // The newer page must be durable before the older one is overwritten.
            syncer.force(claim.channel(), file);
            DurableMark opened = new DurableMark(file, claim, syncer, mark);
            opened.move(mark.segment(), mark.position(), mark.number());
            return opened;
        } catch (IOException | RuntimeException e) {
            DurableFiles.closeAfter(e, claim);
            throw e;
        }
    }

    /**
     * Reads the mark without changing the file. Never call this while this process has the log open: closing the file would
     * release the lock on it.
     */
    static Mark peek(Path file) {
        checkExists(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return read(file, channel);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static StorageException unreadable(Path file, IOException cause) {
        return new StorageException("cannot read " + file + ": " + cause.getMessage(), cause);
    }

    private static void checkExists(Path file) {
        if (!Files.exists(file)) {
            throw new StorageException(
                    "the log has lost " + file
                            + ", which says how much of it was acknowledged. Without it, acknowledged entries could be missing unnoticed");
        }
    }

    private static Mark read(Path file, FileChannel channel) {
        ByteBuffer pages = ByteBuffer.allocate(PAGES * PAGE_BYTES);
        try {
            while (pages.hasRemaining()) {
                if (channel.read(pages, pages.position()) < 0) {
                    throw new EOFException(
                            "the file ends at " + pages.position() + " of " + pages.capacity() + " bytes");
                }
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        Mark newest = null;
        for (int offset = 0; offset < pages.capacity(); offset += COPY_DISTANCE) {
            Mark copy = parse(file, pages.slice(offset, COPY_BYTES));
            if (copy != null && (newest == null || copy.turn() > newest.turn())) {
                newest = copy;
            }
        }
        if (newest == null) {
            throw new StorageException(file + " is damaged: none of its copies of the mark has a matching checksum");
        }
        return newest;
    }

    Mark mark() {
        return mark;
    }

    /** Moves the mark, durably. The records that it covers must be durable already. */
    void move(int segment, long position, long number) throws IOException {
        move(mark.base(), segment, position, number);
    }

    /**
     * Moves the mark and the beginning of the log, durably. Earlier segments may be deleted afterwards. The entries that the
     * log keeps must be durable already.
     */
    void move(Base base, int segment, long position, long number) throws IOException {
        write(new Mark(mark.turn() + 1, base, segment, position, number, mark.salt()));
    }

    /** Gives a log of an earlier version a salt, durably. None of its records uses one yet. */
    void ensureSalt() throws IOException {
        if (mark.salt() == NO_SALT) {
            write(new Mark(mark.turn() + 1, mark.base(), mark.segment(), mark.position(), mark.number(), newSalt()));
        }
    }

    private static int newSalt() {
        int salt = NO_SALT;
        while (salt == NO_SALT) {
            salt = SALTS.nextInt();
        }
        return salt;
    }

    private void write(Mark moved) throws IOException {
        fill(page.clear(), moved);
        DurableFiles.writeFully(claim.channel(), page.rewind(), placeOf(moved));
        syncer.force(claim.channel(), file);
        mark = moved;
    }

    /** The position of the page that takes this mark. */
    private static int placeOf(Mark mark) {
        return (int) (mark.turn() % PAGES) * PAGE_BYTES;
    }

    Path file() {
        return file;
    }

    private static void fill(ByteBuffer page, Mark mark) {
        ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES);
        copy.putInt(MAGIC)
                .putShort(VERSION)
                .putShort((short) 0)
                .putLong(mark.turn())
                .putInt(mark.segment())
                .putLong(mark.position())
                .putLong(mark.number())
                .putInt(mark.base().segment())
                .putLong(mark.base().recordsBefore())
                .putLong(mark.base().firstIndex())
                .putInt(mark.salt());
        copy.putInt(Crc32c.of(copy.array(), 0, copy.position()));
        page.put(0, copy.array()).put(COPY_DISTANCE, copy.array());
    }

    private static Mark parse(Path file, ByteBuffer copy) {
        byte[] bytes = new byte[COPY_BYTES];
        copy.get(bytes);
        ByteBuffer source = ByteBuffer.wrap(bytes);
        int magic = source.getInt();
        short version = source.getShort();
        source.getShort();
        if (magic != MAGIC) {
            return null;
        }
        long turn = source.getLong();
        int segment = source.getInt();
        long position = source.getLong();
        long number = source.getLong();
        if (version == VERSION_WITHOUT_BASE
                && source.getInt(source.position()) == Crc32c.of(bytes, 0, source.position())) {
            return plausible(file, new Mark(turn, Base.NEW, segment, position, number, NO_SALT));
        }
        Base base = new Base(source.getInt(), source.getLong(), source.getLong());
        if (version == VERSION_WITHOUT_SALT
                && source.getInt(source.position()) == Crc32c.of(bytes, 0, source.position())) {
            return plausible(file, new Mark(turn, base, segment, position, number, NO_SALT));
        }
        int salt = source.getInt();
        int length = source.position();
        if (source.getInt() != Crc32c.of(bytes, 0, length)) {
            return null;
        }
        NewerDataException.check(file.toString(), version, VERSION);
        if (version != VERSION) {
            throw new StorageException(
                    file + " has format version " + version + ", but this version of Balsa reads " + VERSION);
        }
        return plausible(file, new Mark(turn, base, segment, position, number, salt));
    }

    private static Mark plausible(Path file, Mark parsed) {
        Base base = parsed.base();
        if (parsed.turn() < 0
                || parsed.segment() < 0
                || parsed.position() < 0
                || parsed.number() < 0
                || base.segment() < 1
                || base.recordsBefore() < 0
                || base.firstIndex() < 1) {
            throw new StorageException(file + " is damaged: it holds a mark that is not plausible: " + parsed);
        }
        return parsed;
    }

    @Override
    public void close() throws IOException {
        claim.close();
    }
}
