package io.balsa.statemachine.internal.state.time;

import io.balsa.statemachine.internal.state.collections.Chain;

/** A session, a holding, a wait or a token of a user that ends at its deadline by the replicated clock. {@link Deadlines} orders them. */
public abstract class Expiring extends Chain.Link {
    /** Elements with the same deadline end in this order. */
    public enum Kind {
        SESSION,
        LOCK,
        WAITER,
        TOKEN
    }

    private final Kind kind;
    private final long id;
    private long deadlineMillis;

    /** The position in {@link Deadlines}; -1 if it is not there. */
    private int position = -1;

    /** @param id the index of the entry that created it. A transaction creates several: then their {@link #name} differs */
    public Expiring(Kind kind, long id) {
        this.kind = kind;
        this.id = id;
    }

    public final Kind kind() {
        return kind;
    }

    public final long id() {
        return id;
    }

    /** The index of the entry from which it has existed in this form. */
    public long sinceIndex() {
        return id;
    }

    public final long deadlineMillis() {
        return deadlineMillis;
    }

    final void deadlineMillis(long newDeadlineMillis) {
        deadlineMillis = newDeadlineMillis;
    }

    public final int position() {
        return position;
    }

    final void position(int newPosition) {
        position = newPosition;
    }

    /** A total order without ties, so that all servers end the elements in the same order. */
    final boolean endsBefore(Expiring other) {
        if (deadlineMillis != other.deadlineMillis) {
            return deadlineMillis < other.deadlineMillis;
        }
        if (kind != other.kind) {
            return kind.compareTo(other.kind) < 0;
        }
        return id != other.id ? id < other.id : name().compareTo(other.name()) < 0;
    }

    /** The lock that is held; empty for the other kinds. */
    public String name() {
        return "";
    }
}
