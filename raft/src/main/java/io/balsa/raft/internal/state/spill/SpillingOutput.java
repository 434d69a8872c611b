package io.balsa.raft.internal.state.spill;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Holds the output of a state in memory up to a bound, and streams it to the disk beyond that. Closing it does nothing, as for {@link HeldBytes}. */
public final class SpillingOutput extends OutputStream {
    /** A snapshot up to this size never waits for the disk. */
    public static final int SMALL_BYTES = 4 << 20;

    /** What the snapshots of a process may hold beyond that even in a tight heap: a sixteenth of the heap, in units of {@link #SMALL_BYTES}. */
    public static final Semaphore HEAP_SHARE =
            new Semaphore((int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 16 / SMALL_BYTES));

    private static final int CHUNK_BYTES = 256 << 10;

    /** Returns the same stream at each call. */
    public interface Disk {
        OutputStream output() throws IOException;
    }

    private final Semaphore share;
    private final LongPredicate fitsHeap;
    private final Disk disk;
    private final BooleanSupplier isUnwanted;
    private HeldBytes held = new HeldBytes();
    private int capacity = SMALL_BYTES;
    private int permits;
    private boolean isSmall = true;
    private boolean hasSpilled;

    /** Kept, since bytes are missing even if the application swallows the exception. */
    private IOException failure;

    /** @param fitsHeap whether so many bytes may stay in memory although the share is used up */
    SpillingOutput(Semaphore share, LongPredicate fitsHeap, Disk disk) {
        this(share, fitsHeap, disk, () -> false);
    }

    /** @param isUnwanted fails the output within {@link #SMALL_BYTES}, so that a stop need not wait for it */
    public SpillingOutput(Semaphore share, LongPredicate fitsHeap, Disk disk, BooleanSupplier isUnwanted) {
        this.isUnwanted = isUnwanted;
        this.fitsHeap = fitsHeap;
        this.share = share;
        this.disk = disk;
    }

    /** For a caller that offers no disk. */
    public static SpillingOutput unbounded() {
        return bounded(Integer.MAX_VALUE);
    }

    /** Fails once the output is no longer small. */
    public static SpillingOutput onlySmall() {
        return bounded(0);
    }

    private static SpillingOutput bounded(int permits) {
        return new SpillingOutput(new Semaphore(permits), bytes -> false, () -> {
            throw new IOException("the state is too large for a trial restore");
        });
    }

    @Override
    public void write(int each) throws IOException {
        if (capacity == 0) {
            growOrSpill();
        }
        held.write(each);
        capacity--;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int written = 0;
        while (written < length) {
            if (capacity == 0) {
                growOrSpill();
            }
            int count = Math.min(length - written, capacity);
            held.write(bytes, offset + written, count);
            capacity -= count;
            written += count;
        }
    }

    private void growOrSpill() throws IOException {
        isSmall = false;
        if (isUnwanted.getAsBoolean()) {
            failure = new InterruptedIOException("the snapshot is no longer needed");
            throw failure;
        }
        if (!hasSpilled && share.tryAcquire()) {
            permits++;
            capacity = SMALL_BYTES;
        } else if (!hasSpilled && fitsHeap.test(held.size() + SMALL_BYTES)) {
            capacity = SMALL_BYTES;
        } else {
            hasSpilled = true;
            moveTo(disk);
            capacity = CHUNK_BYTES;
        }
    }

    /** All bytes, if there are at most {@link #SMALL_BYTES}. */
    public Optional<HeldBytes> small() {
        return isSmall ? Optional.of(held) : Optional.empty();
    }

    /** Writes the bytes that are still in memory. */
    void moveTo(Disk to) throws IOException {
        if (failure != null) {
            throw failure;
        }
        try {
            held.moveTo(to.output());
        } catch (IOException | RuntimeException e) {
            failure = e instanceof IOException io ? io : new IOException(e.getMessage(), e);
            throw failure;
        } finally {
            release();
        }
    }

    /** Drops the bytes that are in memory. */
    public void release() {
        share.release(permits);
        permits = 0;
        held = new HeldBytes();
    }
}
