package io.balsa.raft.internal.node.leadership;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Ready;
import java.util.function.LongConsumer;

/**
 * The fencing token of this server's leadership, which admits the commands that are bound to it. Thread-safe.
 *
 * <p>A leadership begins with a no-op in the log, and gets that entry's index as its token once the entry is applied.
 * The driver appends a bound command only while its token is the current one. So the command precedes the no-op of
 * every later leadership in each log that has both, and a later leader has applied it before it gets a token itself.
 */
public final class LeaderFence {
    /** The token of a server that does not lead, and of a command that is not bound. */
    public static final long NONE = 0;

    private volatile long token = NONE;

    /** The term of the last role change. */
    private volatile long term;

    // Guarded by this.
    private boolean leads;
    private long appliedTerm;
    private long appliedIndex;

    /** The no-ops of this term that have a lower index began leaderships that have ended. */
    private long minIndex;

    private LongConsumer listener = any -> {};

    /** Sets the listener, which gets the current token and then each change, in order. It must not block. */
    public synchronized void listen(LongConsumer onChange) {
        listener = onChange;
        listener.accept(token);
    }

    /** Whether the core, which is in this term, may append a command with this token. Called by the driver. */
    public boolean admits(long commandToken, long coreTerm) {
        return commandToken == NONE || (commandToken == token && coreTerm == term);
    }

    public synchronized void roleChanged(Ready.RoleChange change) {
        leads = change.role() == Role.LEADER;
        minIndex = change.term() == term ? minIndex : 0;
        term = change.term();
        update();
    }

    /** Notes the no-op with which a leader begins another leadership in the same term. */
    public synchronized void renewAt(long index) {
        minIndex = index;
    }

    public synchronized void noOpApplied(long entryTerm, long index) {
        appliedTerm = entryTerm;
        appliedIndex = index;
        update();
    }

    private void update() {
        long now = leads && appliedTerm == term && appliedIndex >= minIndex ? appliedIndex : NONE;
        if (now != token) {
            token = now;
            listener.accept(now);
        }
    }
}
