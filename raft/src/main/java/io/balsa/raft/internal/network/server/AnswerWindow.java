package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.server.TieredShare.Tier;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of the responses that wait to be sent to one client, as a part of the server's share for responses. A few small reads may ask
 * for gigabytes, faster than a connection can carry them. An answer that does not fit is dropped: its read waits in {@link WaitingReads},
 * and a watch ends. Thread-safe.
 */
final class AnswerWindow {
    /** The size of the window. It is larger than the largest answer. */
    private static final long MAX_BYTES = 4 << 20;

    /** Up to here the window counts as empty, and takes one answer of any size. It takes no more while memory is scarce. */
    private static final long MIN_BYTES = 64 << 10;

    /** A response up to this size is covered by the charge of its request, until it is written. */
    private static final int COVERED_BYTES = 256;

    /** The objects of a response beside its content. */
    private static final int RESPONSE_BYTES = 128;

    private static final int STATUS_BYTES = 2 << 10;

    private final ClientCapacity capacity;
    private final TieredShare responses;
    private final AnswerTurns turns;
    private final AtomicLong taken = new AtomicLong();
    private volatile boolean isSlow;

    AnswerWindow(ClientCapacity capacity) {
        this.capacity = capacity;
        this.responses = capacity.responses();
        this.turns = capacity.turns();
    }

    /** The heap of a response; 0 if the charge of its request covers it. */
    long bytesOf(ClientResponse response) {
        int length = 0;
        if (response instanceof ClientResponse.Applied applied) {
            length = applied.result().length;
        } else if (response instanceof ClientResponse.Answer answer) {
            length = answer.answer().length;
        } else if (response instanceof ClientResponse.SnapshotPart part) {
            length = part.data().length;
        } else if (response instanceof ClientResponse.Status) {
            length = STATUS_BYTES;
        }
        return length <= COVERED_BYTES ? 0 : RESPONSE_BYTES + capacity.arrayBytes(length);
    }

    /** The heap of an answer to a watch. A watch has any number of them, so the charge of its request covers none. */
    long bytesOfPushed(ClientResponse.Answer answer) {
        return RESPONSE_BYTES + capacity.arrayBytes(answer.answer().length);
    }

    /** Charges the response to a request, in the tier for its kind and size. */
    boolean tryTake(ClientRequest request, long bytes) {
        boolean isLarge = bytes > TieredShare.LARGE_BYTES;
        if (request instanceof ClientRequest.SnapshotPart && taken.get() > MIN_BYTES) {
            // Only one chunk of each backup may use the reserve. The client has requested this one ahead.
            return tryTake(bytes);
        } else if (RequestKind.isReserved(request)) {
            return tryTake(Tier.RESERVED, bytes);
        } else if (request.isChange()) {
            return tryTake(isLarge ? Tier.RESULT : Tier.RESERVED, bytes);
        }
        return isLarge ? tryTake(bytes) : tryTake(Tier.SMALL, bytes);
    }

    /** Whether the client has read enough for another answer. */
    boolean isOpenFor(long bytes) {
        long before = taken.get();
        return before <= MIN_BYTES || (before + bytes <= MAX_BYTES && !responses.isScarce());
    }

    /** Charges an answer that the client can get again by another read. */
    boolean tryTake(long bytes) {
        return isOpenFor(bytes)
                && (bytes > TieredShare.LARGE_BYTES
                        ? counted(turns.tryCharge(bytes, isSlow), bytes)
                        : tryTake(Tier.SMALL, bytes));
    }

    /** Charges a response whatever this client has not read yet. */
    private boolean tryTake(Tier tier, long bytes) {
        return counted(responses.tryCharge(tier, bytes), bytes);
    }

    private boolean counted(boolean isCharged, long bytes) {
        if (isCharged) {
            count(bytes);
        }
        return isCharged;
    }

    /** Charges bytes that are held already. */
    void take(long bytes) {
        responses.charge(bytes);
        count(bytes);
    }

    /** Adds bytes that {@link AnswerTurns} has charged. */
    void count(long bytes) {
        taken.addAndGet(bytes);
    }

    /** A response was sent, will never be sent, or is smaller than what was reserved for it. */
    void release(long bytes) {
        if (bytes > 0) {
            taken.addAndGet(-bytes);
            responses.release(bytes);
            turns.grant();
        }
    }

    /** Whether the client has lately read more slowly than the server wrote. */
    boolean isSlow() {
        return isSlow;
    }

    void setSlow(boolean slow) {
        isSlow = slow;
    }
}
