package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.CounterModel;
import io.balsa.simulation.history.History;
import io.balsa.simulation.history.KeyValueModel;
import io.balsa.simulation.history.LockModel;
import io.balsa.simulation.history.Model;
import io.balsa.simulation.history.QueueModel;
import io.balsa.simulation.history.RegisterModel;
import java.util.Optional;

/** The models that Balsa provides, by name. */
public enum KnownModel {
    REGISTER,
    KV,
    LOCK,
    COUNTER,
    QUEUE,
    TXN;

    /** The model. */
    public Model<?> model() {
        return switch (this) {
            case REGISTER -> new RegisterModel();
            case KV -> new KeyValueModel();
            case LOCK -> new LockModel();
            case COUNTER -> new CounterModel();
            case QUEUE -> new QueueModel();
            case TXN -> new TransactionModel();
        };
    }

    /** The model that a form implies; empty if the form fits any model. */
    public static Optional<KnownModel> of(History.Form form) {
        return switch (form) {
            case JEPSEN_REGISTER -> Optional.of(REGISTER);
            case KEY_VALUE_EVENTS -> Optional.of(KV);
            case JSON_LINES -> Optional.empty();
        };
    }
}
