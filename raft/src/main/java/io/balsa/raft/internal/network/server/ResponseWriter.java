package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.wire.FrameBatch;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.util.Optional;

/**
 * Writes the responses to one client, and charges what the kernel does not take at once. Large frames are written in chunks, which show the
 * client's progress and release their memory one by one. Used on the event loop.
 */
// The handlers of the connection notice when a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class ResponseWriter {
    static final int CHUNK_BYTES = 128 << 10;

    /** Netty's objects for a write that waits. */
    private static final int WRITE_BYTES = 256;

    /** A client that leaves a write waiting from one check to the next is slow, unless it has read this much meanwhile. */
    private static final long FAST_BYTES = 2 << 20;

    /** For how many checks a client stays slow. They only run while it uses memory. */
    private static final int SLOW_CHECKS = 20;

    /** What a client may leave unread of small responses while the share is overdrawn. */
    private static final int MAX_OVERDRAFT_BYTES = 4 << 10;

    private final ChannelHandlerContext context;
    private final TieredShare responses;
    private final AnswerWindow window;
    private final long maxUnsentBytes;
    private final Runnable onSent;
    private long unsentBytes;
    /** The part of the unsent bytes that was charged without asking: small responses and errors. */
    private long overdraftBytes;

    private long unsentAtCheck;
    private long sentSinceCheck;
    private int checksWithoutProgress;
    private int slowChecks;

    /** @param onSent runs when a chunk that had to wait has left */
    ResponseWriter(
            ChannelHandlerContext context,
            TieredShare responses,
            AnswerWindow window,
            long maxUnsentBytes,
            Runnable onSent) {
        this.context = context;
        this.responses = responses;
        this.window = window;
        this.maxUnsentBytes = maxUnsentBytes;
        this.onSent = onSent;
    }

    /**
     * Writes a batch, and empties it.
     *
     * @param chargedBytes what is charged for its responses so far, which the caller releases afterwards
     * @return why the client must be disconnected, if it must
     */
    Optional<String> write(FrameBatch batch, long chargedBytes) {
        long waiting = 0;
        for (int offset = 0; offset < batch.size() && context.channel().isActive(); offset += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, batch.size() - offset);
            ChannelFuture write = context.writeAndFlush(batch.copy(context.alloc(), offset, length));
            if (!write.isDone()) {
                long bytes = (long) length + WRITE_BYTES;
                waiting += length;
                unsentBytes += bytes;
                window.take(bytes);
                write.addListener(done -> sent(bytes, done.isSuccess()));
            } else if (!write.isSuccess()) {
                context.close();
            }
        }
        batch.clear();
        overdraftBytes = Math.min(unsentBytes, overdraftBytes + Math.max(0, waiting - chargedBytes));
        if (overdraftBytes > maxUnsentBytes) {
            return Optional.of(tooSlow());
        }
        return overdraftBytes > MAX_OVERDRAFT_BYTES && responses.isOverdrawn()
                ? Optional.of(notRead())
                : Optional.empty();
    }

    private void sent(long bytes, boolean isSuccess) {
        unsentBytes -= bytes;
        sentSinceCheck += bytes;
        window.release(bytes);
        if (isSuccess) {
            onSent.run();
        } else {
            context.close();
        }
    }

    boolean hasUnsent() {
        return unsentBytes > 0;
    }

    /**
     * Judges the progress of the client. Called periodically while it has unsent responses.
     *
     * @return why it must be disconnected, if it has stalled, and exceeds its limit or holds memory that other clients need
     */
    Optional<String> check() {
        boolean hasWaited = sentSinceCheck < unsentAtCheck;
        slowChecks = hasWaited && sentSinceCheck < FAST_BYTES ? SLOW_CHECKS : Math.max(0, slowChecks - 1);
        window.setSlow(slowChecks > 0);
        // Beyond its limit, a client must not keep scarce memory by reading a trickle.
        long minSentBytes = unsentBytes > maxUnsentBytes && responses.isScarce() ? FAST_BYTES : 1;
        checksWithoutProgress = sentSinceCheck < minSentBytes && hasUnsent() ? checksWithoutProgress + 1 : 0;
        unsentAtCheck = unsentBytes;
        sentSinceCheck = 0;
        if (checksWithoutProgress < ClientConnection.STALLED_CHECKS) {
            // The results of one batch may exceed the limit before any client could read them. The share bounds them.
            return Optional.empty();
        }
        if (unsentBytes > maxUnsentBytes) {
            return Optional.of(tooSlow());
        }
        return responses.isScarce() ? Optional.of(notRead()) : Optional.empty();
    }

    private String tooSlow() {
        return "it reads its responses too slowly, and more than " + maxUnsentBytes + " bytes of them wait";
    }

    private String notRead() {
        return "it does not read its responses, and " + responses.exhausted().reason();
    }
}
