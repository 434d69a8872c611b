package io.balsa.statemachine.node;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/** The sum of the costs of the commands that a leader has admitted and not yet applied. Thread-safe. */
final class InFlightCosts {
    private final AtomicLong stateBytes = new AtomicLong();
    private final AtomicLong resultBytes = new AtomicLong();

    /** The number of large commands, by the exponent of the next power of two of their size. */
    private final AtomicIntegerArray largeCommands = new AtomicIntegerArray(Integer.SIZE);

    void add(CommandCost cost, int commandBytes) {
        change(cost, commandBytes, 1);
    }

    void remove(CommandCost cost, int commandBytes) {
        change(cost, commandBytes, -1);
    }

    private void change(CommandCost cost, int commandBytes, int sign) {
        stateBytes.addAndGet(sign * cost.stateBytes());
        if (cost.resultBytes() > 0) {
            resultBytes.addAndGet(sign * cost.resultBytes());
        }
        if (commandBytes > StateSizeLimit.SMALL_BYTES) {
            largeCommands.addAndGet(Integer.SIZE - Integer.numberOfLeadingZeros(commandBytes - 1), sign);
        }
    }

    long stateBytes() {
        return stateBytes.get();
    }

    long resultBytes() {
        return resultBytes.get();
    }

    /** An upper bound of the size of any value that these commands write. */
    int maxValueBytes() {
        for (int exponent = Integer.SIZE - 2; 1 << exponent > StateSizeLimit.SMALL_BYTES; exponent--) {
            if (largeCommands.get(exponent) > 0) {
                return 1 << exponent;
            }
        }
        return StateSizeLimit.SMALL_BYTES;
    }
}
