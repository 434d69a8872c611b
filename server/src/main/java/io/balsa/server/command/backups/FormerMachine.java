package io.balsa.server.command.backups;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.machine.FormerState;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Replays the log of a stopped node, and notices if its state is not that of Balsa but that of an application. */
final class FormerMachine implements StateMachine {
    private final CoordinationStateMachine state = new CoordinationStateMachine();
    /** Decided by the snapshot or, without one, by the first command: a node refuses commands without a format. */
    private Optional<Boolean> isForeign = Optional.empty();

    /** Whether an application has written the log, for a state machine of its own. */
    boolean isForeign() {
        return isForeign.orElse(false);
    }

    @Override
    public byte[] apply(LogEntry entry) {
        if (isForeign.isEmpty() && entry.type() == EntryType.COMMAND) {
            isForeign = Optional.of(!FormerState.isCommandOfBalsa(entry.payload()));
        }
        return isForeign() ? new byte[0] : state.apply(entry);
    }

    @Override
    public void restore(InputStream input) throws IOException {
        BufferedInputStream snapshot = new BufferedInputStream(input);
        isForeign = Optional.of(!FormerState.isOfBalsa(snapshot));
        if (!isForeign()) {
            state.restore(snapshot);
        }
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        state.read(query, reply);
    }

    @Override
    public long nextDeadlineMillis() {
        return state.nextDeadlineMillis();
    }

    @Override
    public Snapshot cutSnapshot() {
        return state.cutSnapshot();
    }
}
