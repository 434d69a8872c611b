package io.balsa.raft.internal.hosts;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.Restore;
import java.util.Optional;

/**
 * What the application has set up for the trial of a restore. The next start uses it, since the application may have taken an exclusive resource
 * for it, which it releases only when that replica stops.
 *
 * @param loaded a state in memory that has the restored data
 */
record TriedSetup<G>(Restore order, ReplicaSetup<G> setup, Optional<Replica<?>> loaded) {

    /** Whether a replica can start with this setup. The one that the trial has stopped needs an empty state. */
    boolean fits(CatalogEntry entry) {
        return order.isFor(entry)
                || (setup.machine == null
                        && setup.properties().equals(entry.incarnation().givenProperties()));
    }

    /** Closes a state in memory that no replica will use, if it is {@link AutoCloseable}. The application has no other chance to. */
    static void discard(String group, Replica<?> replica) {
        if (replica.store().isEmpty() && replica.state().get() instanceof AutoCloseable state) {
            try {
                state.close();
            } catch (Exception failure) {
                Log.ofGroup(TriedSetup.class, group)
                        .warn("the state of a restore's trial has failed to close", failure);
            }
        }
    }
}
