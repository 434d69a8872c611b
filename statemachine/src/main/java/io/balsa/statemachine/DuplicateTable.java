package io.balsa.statemachine;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.raft.core.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stores the results of one session's commands until the client acknowledges them. A command that is sent again gets the
 * stored result and is not executed again.
 *
 * <p>A client sends several commands at once and retries, so sequence numbers may arrive in any order. Therefore each result
 * is stored, not only the highest number.
 */
final class DuplicateTable {
    /** A map of this size still has its initial table. */
    private static final int INITIAL_RESULTS = 12;

    private Map<Long, ByteString> results = new HashMap<>();

    /** The largest size that this map has had. */
    private int peakSize;

    private final ByteBudget budget;
    private long acknowledged;
    private long bytes;

    /** @param budget for the results of all sessions */
    DuplicateTable(ByteBudget budget) {
        this.budget = budget;
    }

    /** Deletes the results up to this sequence number. A number that was acknowledged before changes nothing. */
    void acknowledge(long sequence) {
        if (sequence <= acknowledged) {
            return;
        }
        long newlyAcknowledged = sequence - acknowledged;
        if (newlyAcknowledged <= results.size()) {
            for (long number = acknowledged + 1; number <= sequence; number++) {
                ByteString result = results.remove(number);
                if (result != null) {
                    forget(result);
                }
            }
        } else {
            results.entrySet().removeIf(entry -> {
                boolean isAcknowledged = entry.getKey() <= sequence;
                if (isAcknowledged) {
                    forget(entry.getValue());
                }
                return isAcknowledged;
            });
        }
        acknowledged = sequence;
        if (peakSize > INITIAL_RESULTS && results.size() < peakSize / 8) {
            // A HashMap never shrinks: after one burst an idle session would keep 8 KiB that nothing counts.
            results = new HashMap<>(results);
            peakSize = results.size();
        }
    }

    /** Deletes all results at the end of the session. */
    void clear() {
        results.values().forEach(this::forget);
        results.clear();
    }

    private void forget(ByteString result) {
        bytes -= result.size();
        budget.giveBack(result.size());
    }

    /** The highest sequence number whose result, and all earlier ones, the client has. */
    long acknowledged() {
        return acknowledged;
    }

    /** The stored result of this command, or null. */
    byte[] resultOf(long sequence) {
        ByteString result = results.get(sequence);
        return result == null ? null : result.toByteArray();
    }

    /** The bytes of all stored results. */
    long bytes() {
        return bytes;
    }

    /** Whether not even a refusal can be stored. */
    boolean isFull(long maxResults) {
        return results.size() >= maxResults;
    }

    /** @param result not copied: the caller must not modify it any more */
    void remember(long sequence, byte[] result) {
        ByteString stored = ValuePieces.of(UnsafeByteOperations.unsafeWrap(result));
        Invariant.check(results.put(sequence, stored) == null, "a command has one result");
        peakSize = Math.max(peakSize, results.size());
        bytes += result.length;
        budget.use(result.length);
    }

    /** The stored results, by sequence number. */
    Iterable<Map.Entry<Long, ByteString>> entries() {
        return new TreeMap<>(results).entrySet();
    }

    int size() {
        return results.size();
    }
}
