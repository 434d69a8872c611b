package io.balsa.statemachine;

/** A session, a holding, a wait or a token of a user that ends at its deadline by the replicated clock. {@link Deadlines} orders them. */
abstract class Expiring extends Chain.Link {
    /** Elements with the same deadline end in this order. */
    enum Kind {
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
    Expiring(Kind kind, long id) {
        this.kind = kind;
        this.id = id;
    }

    final Kind kind() {
        return kind;
    }

    final long id() {
        return id;
    }

    /** The index of the entry from which it has existed in this form. */
    long sinceIndex() {
        return id;
    }

    final long deadlineMillis() {
        return deadlineMillis;
    }

    final void deadlineMillis(long newDeadlineMillis) {
        deadlineMillis = newDeadlineMillis;
    }

    final int position() {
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
    String name() {
        return "";
    }
}
