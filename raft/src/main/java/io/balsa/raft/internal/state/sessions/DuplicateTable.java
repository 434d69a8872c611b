package io.balsa.raft.internal.state.sessions;

import io.balsa.raft.internal.core.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Stores the results of one session's commands until the client acknowledges them. A command that is sent again gets the
 * stored result and is not executed again.
 *
 * <p>It also keeps the commands {@linkplain #isInOrder in order}. Renewals and older clients take no part in that, so sequence numbers may arrive in any order. Therefore each result
 * is stored, not only the highest number. Most arrive in order, so the results are in a sorted array: they are appended at its
 * end and acknowledged at its start, without a search or an object each.
 */
public final class DuplicateTable {
    private static final int MIN_CAPACITY = 8;

    /** A result of twice this size is stored in pieces. G1 would give one large array whole regions of its own. */
    private static final int PIECE_BYTES = 64 << 10;

    /** The arrays shrink when less than this part of them is used, so that the heap that is counted per result covers them. */
    private static final int MAX_SLOTS_PER_RESULT = 6;

    /** Sorted; used from {@link #first} to before {@link #end}. */
    private long[] sequences = new long[MIN_CAPACITY];

    /** Each is a {@code byte[]}, or a {@code byte[][]} with the pieces of a large one. */
    private Object[] results = new Object[MIN_CAPACITY];

    private int first;
    private int end;
    private final ByteBudget budget;
    private long acknowledged;
    private long lastOrdered;
    private long bytes;

    /** @param budget for the results of all sessions */
    public DuplicateTable(ByteBudget budget) {
        this.budget = budget;
    }

    /** Deletes the results up to this sequence number. A number that was acknowledged before changes nothing. */
    public void acknowledge(long sequence) {
        if (sequence > acknowledged) {
            forgetThrough(sequence);
            acknowledged = sequence;
        }
    }

    /** Deletes all results at the end of the session. */
    public void clear() {
        forgetThrough(Long.MAX_VALUE);
    }

    private void forgetThrough(long sequence) {
        for (; first < end && sequences[first] <= sequence; first++) {
            int length = lengthOf(results[first]);
            results[first] = null;
            bytes -= length;
            budget.giveBack(length);
        }
        if (results.length > MIN_CAPACITY && results.length > size() * MAX_SLOTS_PER_RESULT) {
            resize();
        }
    }

    /** Moves the results to the start of arrays with as many free slots as used ones, or more. */
    private void resize() {
        int size = size();
        int capacity = Math.max(MIN_CAPACITY, 2 * size);
        if (capacity <= results.length && results.length <= Math.max(MIN_CAPACITY, size * MAX_SLOTS_PER_RESULT)) {
            System.arraycopy(sequences, first, sequences, 0, size);
            System.arraycopy(results, first, results, 0, size);
            Arrays.fill(results, size, end, null);
        } else {
            sequences = Arrays.copyOfRange(sequences, first, first + capacity);
            results = Arrays.copyOfRange(results, first, first + capacity);
        }
        first = 0;
        end = size;
    }

    /** The highest sequence number whose result, and all earlier ones, the client has. */
    public long acknowledged() {
        return acknowledged;
    }

    /**
     * Whether it is the turn of a command that has no stored result: its predecessor was executed, and no later command was.
     *
     * @param after the nearest earlier command that the client has not given up; 0 for none
     */
    public boolean isInOrder(long sequence, long after) {
        return after <= lastOrdered && lastOrdered < sequence;
    }

    /** Notes that a command was executed in its turn. */
    public void advanceOrder(long sequence) {
        lastOrdered = sequence;
    }

    /** The last command that was executed in its turn; 0 for none. */
    public long lastOrdered() {
        return lastOrdered;
    }

    /** The stored result of this command, or null. */
    public byte[] resultOf(long sequence) {
        int slot = search(sequence);
        return slot < 0 ? null : copyOf(results[slot]);
    }

    /** Like {@link Arrays#binarySearch}. */
    private int search(long sequence) {
        return first == end || sequence > sequences[end - 1]
                ? -end - 1
                : Arrays.binarySearch(sequences, first, end, sequence);
    }

    private static byte[][] piecesOf(Object result) {
        return result instanceof byte[] whole ? new byte[][] {whole} : (byte[][]) result;
    }

    private static int lengthOf(Object result) {
        return result instanceof byte[] whole
                ? whole.length
                : Arrays.stream((byte[][]) result)
                        .mapToInt(piece -> piece.length)
                        .sum();
    }

    private static byte[] copyOf(Object result) {
        ByteBuffer copy = ByteBuffer.allocate(lengthOf(result));
        Arrays.stream(piecesOf(result)).forEach(copy::put);
        return copy.array();
    }

    private static byte[][] split(byte[] result) {
        byte[][] pieces = new byte[(result.length - 1) / PIECE_BYTES + 1][];
        Arrays.setAll(
                pieces,
                i -> Arrays.copyOfRange(result, i * PIECE_BYTES, Math.min(result.length, (i + 1) * PIECE_BYTES)));
        return pieces;
    }

    /** The bytes of all stored results. */
    public long bytes() {
        return bytes;
    }

    /** Whether not even a refusal can be stored. */
    public boolean isFull(long maxResults) {
        return size() >= maxResults;
    }

    /** Stores a result. It is not copied, so the caller must not modify it any more. */
    public void remember(long sequence, byte[] result) {
        if (end == results.length) {
            resize();
        }
        int slot = -search(sequence) - 1;
        Invariant.check(slot >= 0, "a command has one result");
        if (slot < end) {
            System.arraycopy(sequences, slot, sequences, slot + 1, end - slot);
            System.arraycopy(results, slot, results, slot + 1, end - slot);
        }
        end++;
        sequences[slot] = sequence;
        results[slot] = result.length < 2 * PIECE_BYTES ? result : split(result);
        bytes += result.length;
        budget.use(result.length);
    }

    /** Passes on the stored results by sequence number, each in its pieces. They are never modified, so they may be shared. */
    public void forEach(BiConsumer<Long, List<byte[]>> result) {
        for (int slot = first; slot < end; slot++) {
            result.accept(sequences[slot], List.of(piecesOf(results[slot])));
        }
    }

    /** The sequence numbers of the stored results, ascending. */
    long[] sequences() {
        return Arrays.copyOfRange(sequences, first, end);
    }

    public int size() {
        return end - first;
    }
}
