package io.balsa.simulation;

import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.GroupDefinition;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The backup of a {@link CounterMachine} with this value, and what the application makes of it. */
record SimulatedBackup(long value, Flaw flaw, GroupDefinition definition) {
    enum Flaw {
        NONE,
        /** Its trial outlasts the timeout. */
        SLOW,
        NEVER_OPENS,
        OPENS_ONLY_IN_TRIAL,
        OPENS_ON_ONE_HOST
    }

    boolean opens() {
        return flaw != Flaw.NEVER_OPENS;
    }

    boolean isGood() {
        return flaw == Flaw.NONE || flaw == Flaw.SLOW;
    }

    long trialMillis() {
        return flaw == Flaw.SLOW ? 6_000 : 50;
    }

    boolean starts(CatalogEntry replica) {
        return isGood() || (flaw == Flaw.OPENS_ON_ONE_HOST && !replica.joins());
    }

    /** Writes the data of the first replica. */
    void seed(Incarnation restored, HardStateStorage votes, SnapshotStorage snapshots) {
        long first = 1_000_000 * (restored.number() + 1);
        votes.save(new HardState(first, Optional.empty()));
        try (SnapshotStorage.Writing writing =
                snapshots.write(new SnapshotMetadata(first, first, 0, restored.initial()))) {
            writing.output().write(CounterMachine.bytes(first));
            writing.output().write(CounterMachine.bytes(value));
            writing.publish();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
