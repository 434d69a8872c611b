package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;

/**
 * One call to a chosen instance. Close it when the call is over. Until then it counts as an open call of the instance, so an
 * unclosed call reduces the calls that the instance gets.
 *
 * <pre>{@code
 * try (Call call = balancer.choose()) {
 *     try {
 *         return send(call.instance());
 *     } catch (IOException e) {
 *         call.failed();
 *         throw e;
 *     }
 * }
 * }</pre>
 *
 * <p>{@link ServiceClient} does this for you. Thread-safe.
 */
public final class Call implements AutoCloseable {
    private enum Outcome {
        ANSWERED,
        FAILED,
        UNKNOWN
    }

    private final Member member;
    private final ServiceInstance instance;
    // Guarded by this. The compiler removes the lock together with the object when a call stays in one method; it could
    // not do
    // that with an atomic field.
    private Outcome outcome = Outcome.ANSWERED;
    private boolean isClosed;

    Call(Member member) {
        this.member = member;
        this.instance = member.instance();
    }

    Member member() {
        return member;
    }

    /** The instance to call. */
    public ServiceInstance instance() {
        return instance;
    }

    /**
     * Marks the call as failed because of the instance: it can't be reached, does not answer in time, or is broken. Call this
     * before {@link #close}. An answer that refuses an invalid request is not a failure of the instance.
     */
    public synchronized void failed() {
        outcome = Outcome.FAILED;
    }

    /** Marks the call as cancelled, so that it does not count for or against the instance. Call this before {@link #close}. */
    synchronized void abandoned() {
        outcome = Outcome.UNKNOWN;
    }

    /** Ends the call. Without {@link #failed}, it counts as answered. A second call does nothing. */
    @Override
    public void close() {
        Outcome known;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            known = outcome;
        }
        member.end();
        if (known == Outcome.ANSWERED) {
            member.answered();
        } else if (known == Outcome.FAILED) {
            member.failed();
        }
    }
}
