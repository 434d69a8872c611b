package io.balsa.spring.internal.config;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.UnicodeText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Each key below a prefix is one property: {@code db/pool-size} is {@code db.pool-size}. */
final class KeyPerProperty implements KeyLayout {
    private static final Log LOG = Log.of(ImportedProperties.class);

    /** {@code servers/0/host} is an element of a list, {@code servers[0].host}. */
    private static final Pattern INDEX = Pattern.compile("/(\\d+)(?=/|$)");

    private Map<String, Object> last = Map.of();
    /** Of all values that were read. */
    private long lastRevision;

    @Override
    public Map<String, Object> propertiesOf(Map<String, KeyValue> values) {
        Map<String, Object> next = new LinkedHashMap<>();
        values.forEach((key, value) -> {
            String name = INDEX.matcher(key).replaceAll("[$1]").replace('/', '.');
            Object text = text(value, last.get(name));
            if (text != null) {
                next.put(name, text);
            }
        });
        last = next;
        lastRevision =
                values.values().stream().mapToLong(KeyValue::revision).max().orElse(0);
        return next;
    }

    private Object text(KeyValue value, Object before) {
        try {
            return UnicodeText.decode("the value", value.value());
        } catch (IllegalArgumentException e) {
            if (value.revision() > lastRevision) {
                LOG.warn("the value of '{}' is no property, since it is not text in UTF-8", value.key());
            }
            return before;
        }
    }
}
