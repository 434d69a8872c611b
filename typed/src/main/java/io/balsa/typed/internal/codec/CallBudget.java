package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;

/** Refuses a client's call that would cost far more heap or time than its size suggests. Not thread-safe. */
public final class CallBudget {
    private static final long BASE_HEAP_BYTES = 32 << 20;
    private static final int HEAP_BYTES_PER_BYTE = 16;

    /** Code such as {@code hashCode} visits a shared object once per path to it, and few bytes can make many paths. */
    private static final long MAX_UNFOLDED_VALUES = 1 << 24;

    private long heapBytesLeft;
    private long unfoldedValues;

    public CallBudget(int callBytes) {
        heapBytesLeft = BASE_HEAP_BYTES + (long) HEAP_BYTES_PER_BYTE * callBytes;
    }

    void charge(long heapBytes) {
        unfoldedValues++;
        heapBytesLeft -= heapBytes;
        if (heapBytesLeft < 0) {
            throw new UnfitValueException("it has too many objects; send fewer in one call");
        }
    }

    void chargeReference(long valuesOfTarget) {
        unfoldedValues += valuesOfTarget;
        if (unfoldedValues > MAX_UNFOLDED_VALUES) {
            throw new UnfitValueException("its objects are shared on too many paths; refer to them by IDs");
        }
    }

    /** How many values were read, if each reference counts as its target. */
    long unfoldedValues() {
        return unfoldedValues;
    }
}
