package io.balsa.raft.internal.client.engine;

/** The part of a {@link Call} that counts for the client's limits: until its future completes, and while servers hold its requests. */
abstract class ChargedCall extends TimedCall {
    private final CallRoom.Kind kind;
    private final long bytes;

    /** The limit for which it counts until its future completes; null if it is not charged. */
    private CallRoom room;

    /** The limit for which it counts from its end until its last response; null otherwise. */
    private CallRoom leftIn;

    /** Requests without a response. A server that hangs may keep them after the end of the call. */
    private int unanswered;

    ChargedCall(Dispatcher dispatcher, CallRoom.Kind kind, long bytes, long startNanos, long timeoutNanos) {
        super(dispatcher, startNanos, timeoutNanos);
        this.kind = kind;
        this.bytes = bytes;
    }

    final CallRoom.Kind kind() {
        return kind;
    }

    final long bytes() {
        return bytes;
    }

    /** Counts this call for a limit, and returns whether it is within it. */
    final boolean charge(CallRoom limit) {
        room = limit;
        return limit.enter(bytes);
    }

    final void countRequest() {
        unanswered++;
    }

    final void countResponse() {
        if (--unanswered == 0 && leftIn != null) {
            leftIn.leave(bytes);
            leftIn = null;
        }
    }

    /** Called when the call ends. */
    final void chargeLeftRequests() {
        if (room != null && unanswered > 0) {
            leftIn = dispatcher.leftRequests(kind);
            leftIn.enter(bytes);
        }
    }

    /** Called when the future completes. If the executor is stuck, new calls therefore fail, and its queue does not grow. */
    final void releaseCharge() {
        if (room != null) {
            room.leave(bytes);
            room = null;
        }
    }
}
