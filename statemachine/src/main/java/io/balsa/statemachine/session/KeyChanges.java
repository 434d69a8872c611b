package io.balsa.statemachine.session;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What a watch tells: first all keys of its range, then their changes. It tells all keys again if it can't tell each change.
 *
 * <pre>{@code
 * Map<String, KeyValue> copy = new ConcurrentHashMap<>();
 * session.keyValues().watch(KeyRange.of("settings/"), changes -> changes.applyTo(copy));
 * }</pre>
 *
 * @param kind whether these are all keys, and why
 * @param changes all keys, sorted; or changes, in their order. Those of one transaction are always together
 * @param revision the watch has now told everything up to this log index
 */
public record KeyChanges(Kind kind, List<KeyChange> changes, long revision) {
    public KeyChanges {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(changes, "changes");
    }

    /** Whether a watch tells changes or all keys, and why. */
    public enum Kind {
        /** The changes since the last call: each one, once. */
        CHANGES,
        /** All keys, since the watch begins. */
        FIRST_STATE,
        /**
         * All keys, since the cluster no longer has all changes after the last call. That happens after a long outage, and if a cluster is
         * restored that was restored before. Also sent if the changes of one revision do not fit into the client's
         * heap, and after the listener has thrown.
         */
        HISTORY_TOO_SHORT,
        /** All keys, since the cluster was restored from a backup or set up again. Earlier revisions are no longer valid. */
        CLUSTER_RESTORED
    }

    /** Whether these are all keys. Then a key that is not among them has no value. */
    public boolean areAllKeys() {
        return kind != Kind.CHANGES;
    }

    /** Brings a copy of the range up to date. */
    public void applyTo(Map<String, KeyValue> copy) {
        if (areAllKeys()) {
            copy.keySet().retainAll(changes.stream().map(KeyChange::key).collect(Collectors.toSet()));
        }
        for (KeyChange change : changes) {
            change.value().ifPresentOrElse(value -> copy.put(change.key(), value), () -> copy.remove(change.key()));
        }
    }
}
