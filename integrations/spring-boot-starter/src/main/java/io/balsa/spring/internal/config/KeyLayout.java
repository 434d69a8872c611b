package io.balsa.spring.internal.config;

import io.balsa.statemachine.session.KeyValue;
import java.util.Map;

/** Turns the keys of an import into properties. Remembers the last value of each key that it could read. Not thread-safe. */
interface KeyLayout {
    /**
     * Returns the properties. A key that can't be read contributes what it did before, and is reported once.
     *
     * @param values by key, without the prefix of the import
     */
    Map<String, Object> propertiesOf(Map<String, KeyValue> values);

    /** Whether a message about a property may contain a decrypted value. */
    default boolean mayRevealSecret(String property, String message) {
        return false;
    }
}
