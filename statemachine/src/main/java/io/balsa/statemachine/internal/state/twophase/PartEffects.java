package io.balsa.statemachine.internal.state.twophase;

import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.counters.CounterTable;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.sessions.EndingValue;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import io.balsa.statemachine.internal.state.transactions.TransactionExecutor;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * The actions of a prepared part. What they will do is computed when the part is prepared, and nothing can refuse them later: what they name is locked,
 * and the room that they need is kept.
 */
public final class PartEffects {
    private final ReplicatedClock clock;
    private final KeyValueStore keyValues;
    private final CounterTable counterTable;
    private final TransactionExecutor transactions;
    private final IntSupplier usedFormat;

    public PartEffects(
            ReplicatedClock clock,
            KeyValueStore keyValues,
            CounterTable counterTable,
            TransactionExecutor transactions,
            IntSupplier usedFormat) {
        this.clock = clock;
        this.keyValues = keyValues;
        this.counterTable = counterTable;
        this.transactions = transactions;
        this.usedFormat = usedFormat;
    }

    /** Checks the conditions and the actions of a part, and computes its result, without an effect. */
    Result preview(Transact part) throws Refused {
        TouchedNames.of(part, new Lasting());
        return transactions.preview(part);
    }

    /** Keeps the room that the actions of a part need. */
    void reserve(Transact part) {
        reserve(part, 1);
    }

    /** Gives the room back. The part has been locked since {@link #reserve}, so it needs as much as then. */
    void free(Transact part) {
        reserve(part, -1);
    }

    private void reserve(Transact part, int sign) {
        long keys = 0;
        long bytes = 0;
        for (Put put : puts(part)) {
            KeyValue present = keyValues.find(put.getKey());
            keys += present == null ? 1 : 0;
            byte[] key = KeyValueStore.bytesOf(put.getKey());
            bytes += key.length + (long) put.getValue().size();
            keyValues.table().largeValues().count(key, put.getValue().size(), sign);
        }
        keyValues.reserve(sign * keys, sign * bytes);
        int counters = 0;
        for (Action action : part.getThenList()) {
            UpdateCounter update = action.getUpdateCounter();
            if (action.hasUpdateCounter()
                    && counterTable
                                    .find(new CounterKey(update.getKind(), update.getName()))
                                    .value()
                            == 0) {
                counters++;
            }
        }
        counterTable.reserve(sign * counters);
    }

    /** Executes the actions of a part after {@link #free}. */
    void execute(Transact part) {
        transactions.finish(part);
    }

    private static List<Put> puts(Transact part) {
        return part.getThenList().stream()
                .filter(Action::hasPut)
                .map(Action::getPut)
                .toList();
    }

    /**
     * Rejects values that may be deleted while the part is prepared. From format 8 on, {@link PreparedParts} suspends a TTL instead. It can't keep a
     * session open.
     */
    private final class Lasting implements TouchedNames {
        @Override
        public void key(String key, boolean isWritten) throws Refused {
            if (!(keyValues.find(key) instanceof EndingValue value)) {
                return;
            }
            if (value.session() != null || usedFormat.getAsInt() < FormatVersions.EIGHTH) {
                throw Refused.expiringValue(key);
            }
            if (value.deadlineMillis() <= clock.millis()) {
                // Otherwise parts that overlap could keep the value forever.
                throw Refused.locked(key);
            }
        }

        @Override
        public void keys(String prefix, boolean areWritten) {
            // A part has none.
        }

        @Override
        public void counter(CounterKey counter, boolean isWritten) {
            // Counters stay.
        }
    }
}
