package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.Executor;

/** A command of a session, as its {@link CommandWindow} sees it. The window calls all methods in the loop, and exactly one of the last four. */
public abstract class Entrant extends CallQueue.Entry {
    /** The predecessor of a command that has no place in the order. */
    public static final long UNORDERED = -1;

    static final long NO_FIXED_TIMEOUT = -1;

    /** Which commands a command may overtake. */
    public enum Rank {
        /** None. It changes data that a lock may protect. */
        WRITE,
        /** None. It only asks for something, such as a lock. */
        REQUEST,
        /** None, but it may use the reserves of upkeep. It frees something. */
        RELEASE,
        /** Only those that are {@linkplain Verdict#BLOCKED blocked}, since they may be waiting for it. */
        UNBLOCKING,
        /** All, and it may use the reserves of upkeep. It keeps something alive. */
        RENEWAL
    }

    /** What a result of the state machine means. */
    public enum Verdict {
        /** It is the outcome of the command. */
        FINAL,
        /** This copy was not executed, since its predecessor is missing. */
        OUT_OF_ORDER,
        /** This copy was not executed, since something is in its way for now. The commands behind it wait too, unless it {@linkplain Entrant#yieldsWhenBlocked yields}. */
        BLOCKED,
        /** This copy was not executed, and no later one will be: the session has expired. */
        NO_SESSION
    }

    /** The time after which it fails however the commands before it progress; {@link #NO_FIXED_TIMEOUT} for the timeout of the window. */
    protected long fixedTimeoutNanos() {
        return NO_FIXED_TIMEOUT;
    }

    /** Whether it fails as busy as soon as it is {@linkplain Verdict#BLOCKED blocked}, so that later commands go on. It may then enter again. */
    protected boolean yieldsWhenBlocked() {
        return false;
    }

    /** Whether it may be sent while so many earlier commands await their responses. Must be true for 0. */
    protected boolean maySendBehind(int sent) {
        return true;
    }

    /** The only leadership in which it may enter the log; null for any. */
    LeadershipBinding binding() {
        return null;
    }

    /** Whether it is bound to a leadership that has ended. */
    final boolean hasLapsed() {
        return binding() != null && binding().hasEnded();
    }

    /** Whether a later command waits that is not bound to the same leadership. */
    boolean holdsUpOthers() {
        return false;
    }

    protected abstract Rank rank();

    protected abstract boolean hasSmallResult();

    protected abstract int bytes();

    /** Runs a task in the trace of the caller. */
    protected abstract Executor caller();

    /** Called when it is about to get its number. If it returns false, the window forgets it. */
    protected abstract boolean enters();

    /**
     * The bytes of the next attempt.
     *
     * @param after the number of the command that must be executed before it; 0 for none, or {@link #UNORDERED}
     * @param acknowledged the highest number whose result, and all earlier ones, the client no longer needs
     */
    protected abstract byte[] encode(long sequence, long after, long acknowledged);

    /**
     * Called when a server has rejected the command, but an earlier attempt may have been applied. To find out, the command may encode a
     * no-op from now on. That either finds the stored result, or takes the number and so rules the command out.
     *
     * @return whether it does
     */
    protected abstract boolean becomesNoOp(RequestException rejection);

    protected abstract Verdict judge(ClientResponse.Applied response);

    /**
     * Whether it goes on after a whole timeout.
     *
     * @param isInDoubt whether it may have been applied
     */
    protected abstract boolean outlastsTimeout(boolean isInDoubt);

    /** Called after each timeout that it outlasts without a response of any server. */
    protected abstract void overdue();

    /** Called with the response whose verdict was final. */
    protected abstract void applied(long sequence, ClientResponse.Applied response);

    /** Called when the command has failed in flight. */
    protected abstract void failed(RequestException failure);

    /** Called when it was removed from the queue because the session is over. */
    protected abstract void evicted();

    @Override
    protected abstract void timedOut();
}
