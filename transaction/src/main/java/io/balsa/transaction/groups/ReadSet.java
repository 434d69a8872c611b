package io.balsa.transaction.groups;

import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Participant.Observation;
import io.balsa.statemachine.transaction.TransactionConflictException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What one call of a function has read in several groups. There is always an instant at which all of it held. Not thread-safe.
 *
 * <p>Groups share no revisions. So for each group it keeps a horizon: a revision that the group had reached by that instant. A key that has not changed
 * since the horizon had its value at the instant too. A newer one moves the instant to the time of its own read, provided that the keys read before are
 * still unchanged. So the usual cost is to read them again once per group.
 */
final class ReadSet {
    private static final int MAX_READS_IN_FLIGHT = 64;

    record Name(String group, String key) {}

    private final GroupTransactions groups;
    private final Map<Name, Observation> reads = new LinkedHashMap<>();
    private final Map<String, Long> horizons = new HashMap<>();
    private boolean isOutdated;

    ReadSet(GroupTransactions groups) {
        this.groups = groups;
    }

    /** @throws TransactionConflictException if the key never had its value together with those read before */
    Optional<KeyValue> get(Name name) {
        Observation known = reads.get(name);
        if (known != null) {
            return known.value();
        }
        Observation read = groups.await(observe(name));
        if (isOutdated || read.sinceRevision() > horizons.getOrDefault(name.group(), 0L)) {
            isOutdated = isOutdated || !areUnchanged();
            if (isOutdated) {
                throw new TransactionConflictException(
                        "others have changed what this function has read; it will be called again");
            }
            horizons.put(name.group(), read.revision());
        }
        reads.put(name, read);
        return read.value();
    }

    private boolean areUnchanged() {
        List<Name> names = List.copyOf(reads.keySet());
        for (int from = 0; from < names.size(); from += MAX_READS_IN_FLIGHT) {
            List<Name> chunk = names.subList(from, Math.min(names.size(), from + MAX_READS_IN_FLIGHT));
            List<CompletableFuture<Observation>> again = new ArrayList<>();
            chunk.forEach(name -> again.add(observe(name)));
            for (int i = 0; i < chunk.size(); i++) {
                Observation now = groups.await(again.get(i));
                Observation before = reads.get(chunk.get(i));
                if (now.sinceRevision() > before.revision()
                        || now.value().isPresent() != before.value().isPresent()) {
                    return false;
                }
                reads.put(chunk.get(i), now);
            }
        }
        return true;
    }

    private CompletableFuture<Observation> observe(Name name) {
        return groups.participant(name.group()).observe(name.key());
    }

    /** Whether the function must be called again, whatever it has done with the exception of its read. */
    boolean isOutdated() {
        return isOutdated;
    }

    /** A transaction that requires all keys to be unchanged. */
    GroupTransaction asConditions() {
        GroupTransaction transaction = groups.transaction();
        reads.forEach((name, read) -> transaction.when(
                name.group(),
                read.value().isPresent()
                        ? new Condition.KeyHasRevision(name.key(), read.sinceRevision())
                        : new Condition.KeyExists(name.key(), false)));
        return transaction;
    }
}
