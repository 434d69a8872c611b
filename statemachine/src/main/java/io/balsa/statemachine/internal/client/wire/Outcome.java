package io.balsa.statemachine.internal.client.wire;

import io.balsa.statemachine.internal.proto.Result;

/**
 * The result of a command that was applied.
 *
 * @param index the log index of the entry that applied it, or of a later entry that found the stored result
 * @param sentNanos the monotonic clock just before the command was sent first
 * @param session in which it was sent; 0 for none
 */
public record Outcome(long index, Result result, long sentNanos, long session) {}
