package io.balsa.statemachine.internal.client.engine;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.operation.SessionCheck;
import io.balsa.statemachine.session.LockId;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Chooses the holder numbers of locks, so that the id of a lock never comes back. Its session and its token are log indexes, which repeat in a
 * cluster that has lost its data. The holder is derived from a random nonce, so a stale id can't renew, release or prove another client's lock.
 */
public final class Holders {
    /** The holder of a lock without a client, in a cluster that is too old for {@link #ofDetached}. */
    public static final long OLDER_DETACHED = 0;

    /** Beyond the holders of any session, and exact as a double. */
    private static final long FIRST_DETACHED = 1L << 48;

    private final AtomicLong last;

    /** @param nonce of the client's first session */
    Holders(ByteString nonce) {
        last = new AtomicLong(SessionCheck.of(nonce) >>> 2);
    }

    /** The next unused holder of the client. */
    long next() {
        return last.incrementAndGet();
    }

    /** The holder of a lock that has a session of its own, with this nonce. */
    public static long ofDetached(ByteString nonce) {
        return FIRST_DETACHED + Integer.toUnsignedLong(SessionCheck.of(nonce));
    }

    /** Whether a lock has a session of its own, which no client keeps alive. */
    public static boolean isDetached(LockId id) {
        return id.holder() == OLDER_DETACHED || id.holder() >= FIRST_DETACHED;
    }

    /** The {@link SessionCheck} of a detached lock's session; 0 if its id has none. */
    public static int checkOf(LockId id) {
        return (int) id.holder();
    }
}
