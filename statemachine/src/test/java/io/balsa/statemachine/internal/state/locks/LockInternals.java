package io.balsa.statemachine.internal.state.locks;

import io.balsa.statemachine.internal.state.sessions.NamedLock;
import java.util.Collection;

/** Shows package-private details to the tests that check the whole state. */
public final class LockInternals {
    private LockInternals() {}

    public static Collection<NamedLock> all(LockTable table) {
        return table.all();
    }

    public static int holderCount(LockTable table) {
        return table.holderCount();
    }

    public static long dataBytes(LockTable table) {
        return table.dataBytes();
    }
}
