package io.balsa.statemachine.internal.state.sessions;

import io.balsa.statemachine.internal.proto.LockMode;

/**
 * The request of one handle of a session for a lock.
 *
 * @param holder the number of the handle
 * @param permits the number of permits of a semaphore; 0 in the other modes
 * @param data the text that the holder shows to others
 */
public record LockClaim(LiveSession session, long holder, LockMode mode, int permits, String data) {}
