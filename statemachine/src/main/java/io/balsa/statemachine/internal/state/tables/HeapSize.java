package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.SnapshotRecord;

/**
 * Estimates the heap of the parts of the state, so that a server can refuse writes before its memory runs out.
 *
 * <p>The sizes are those of a 64-bit JVM with compressed references. They include the map entries that hold an object. Equal
 * states have equal estimates on every server.
 */
public final class HeapSize {
    /** A {@code String} with its array, without the characters. */
    private static final long TEXT = 48;

    /** The heap of a service instance without the bytes of its texts. */
    private static final int INSTANCE_HEAP_BYTES = 400;

    /** The heap of the map of an instance that has metadata, without its entries. */
    private static final int METADATA_MAP_HEAP_BYTES = 300;

    /** The heap of a metadata entry without the bytes of its texts. */
    private static final int METADATA_HEAP_BYTES = 160;

    /** The heap of the reason of a failing check, without its characters. */
    private static final int REASON_HEAP_BYTES = 48;

    /** The heap of a prepared part without its bytes, and without its names. */
    private static final int PART_HEAP_BYTES = 600;

    /**
     * The heap of a condition or action with its lock, without its bytes.
     * It is more than the key that it may add at the commit.
     */
    private static final int STEP_HEAP_BYTES = 400;

    /** What a part takes for each of its bytes: the message, and its locks. */
    private static final int PART_HEAP_PER_BYTE = 3;

    /** The heap of a snapshot record without its encoded bytes and its repeated messages. */
    private static final int RECORD_HEAP_BYTES = 320;

    /** The same for each result, holder, waiter, arrival or participant in a record. */
    private static final int ELEMENT_HEAP_BYTES = 160;

    private HeapSize() {}

    /** The heap of a string. One character beyond Latin-1 makes all of its characters take two bytes. */
    public static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return TEXT + 2L * text.length();
            }
        }
        return TEXT + text.length();
    }

    public static long of(RegisteredService registered) {
        ServiceInstance instance = registered.getInstance();
        return INSTANCE_HEAP_BYTES
                + (instance.getMetadataCount() == 0 ? 0 : METADATA_MAP_HEAP_BYTES)
                + (long) instance.getMetadataCount() * METADATA_HEAP_BYTES
                + instance.getSerializedSize()
                + (registered.getCheckReason().isEmpty()
                        ? 0
                        : REASON_HEAP_BYTES + 2L * registered.getCheckReason().length());
    }

    public static long ofParts(int count, long steps, long encodedBytes) {
        return (long) count * PART_HEAP_BYTES + steps * STEP_HEAP_BYTES + encodedBytes * PART_HEAP_PER_BYTE;
    }

    public static int stepsOf(PreparePart command) {
        return command.getPart().getConditionsCount() + command.getPart().getThenCount();
    }

    /** Estimates the heap of a record, including what it shares with the state: later it may be only here. */
    static long of(SnapshotRecord record) {
        return RECORD_HEAP_BYTES
                + switch (record.getRecordCase()) {
                    case SESSION -> withElements(record, 1 + record.getSession().getResultsCount());
                    case LOCK ->
                        withElements(
                                record,
                                record.getLock().getHoldersCount()
                                        + record.getLock().getWaitersCount());
                    case BARRIER ->
                        withElements(
                                record,
                                record.getBarrier().getWaitingCount()
                                        + record.getBarrier().getPassedCount());
                    case DECISION ->
                        withElements(record, 1 + record.getDecision().getParticipantsCount());
                    case SERVICE -> of(record.getService());
                    // An encoded event, in a set of unknown fields.
                    case RECORD_NOT_SET -> withElements(record, 2);
                    case PART -> ofParts(1, stepsOf(record.getPart().getPart()), record.getSerializedSize());
                    default -> record.getSerializedSize();
                };
    }

    private static long withElements(SnapshotRecord record, int elements) {
        return record.getSerializedSize() + (long) elements * ELEMENT_HEAP_BYTES;
    }
}
