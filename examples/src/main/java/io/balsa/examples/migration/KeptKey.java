package io.balsa.examples.migration;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.key;

import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import java.util.List;

/**
 * A key that stays while its process lives, like Curator's {@code PersistentNode}. It returns after an outage, after a
 * deletion, and once a twin's key is gone. It never overwrites a key that exists.
 */
public final class KeptKey implements AutoCloseable {
    private final Session session;
    private final String name;
    private final byte[] value;
    private final KeyWatch watch;

    /** Guarded by this, so that no write begins after {@link #close}. */
    private boolean isClosed;

    /** Begins to keep the key, and returns at once. Close this object before the session. */
    public KeptKey(Session session, String name, byte[] value) {
        this.session = session;
        this.name = name;
        this.value = value.clone();
        this.watch = session.keyValues().watch(KeyRange.ofKey(name), this::restore);
    }

    /** If the write throws, the watch backs off and calls this again. */
    private synchronized void restore(KeyChanges changes) {
        List<KeyChange> all = changes.changes();
        if (!isClosed && (all.isEmpty() || all.get(all.size() - 1).value().isEmpty())) {
            session.keyValues().compareAndSet(name, Expected.absent(), value, Lifetime.session());
        }
    }

    /** Deletes the key, unless it belongs to another session. If that throws, the key ends with the session. */
    @Override
    public synchronized void close() {
        isClosed = true;
        watch.close();
        session.keyValues()
                .get(name)
                .filter(present -> present.session() == session.id())
                .ifPresent(own -> session.transaction()
                        .when(key(name).hasRevision(own.revision()))
                        .then(delete(name))
                        .commit());
    }
}
