package io.balsa.statemachine.session;

import java.util.Optional;

/** Gets the values of a key. Each watch calls its listener one call at a time, on a shared pool. It may block. */
public interface KeyListener extends WatchListener {
    /**
     * Called first with the present value, and then after changes. It gets the latest value and not every one.
     *
     * @param value empty if the key has no value
     */
    void onValue(Optional<KeyValue> value);
}
