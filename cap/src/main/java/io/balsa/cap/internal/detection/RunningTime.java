package io.balsa.cap.internal.detection;

/** Time in which this node ran. A process that was paused must not take its own silence for that of the others. */
final class RunningTime {
    private final long longestStepMillis;
    private long lastTickMillis;
    private long millis;
    private boolean hasBegun;

    /** @param longestStepMillis a longer time between two ticks counts as this */
    RunningTime(long longestStepMillis) {
        this.longestStepMillis = longestStepMillis;
    }

    long tick(long clockMillis) {
        if (hasBegun) {
            millis += Math.min(clockMillis - lastTickMillis, longestStepMillis);
        }
        hasBegun = true;
        lastTickMillis = clockMillis;
        return millis;
    }

    long millis() {
        return millis;
    }
}
