package io.balsa.spring;

import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValueCache;
import io.balsa.statemachine.session.UnicodeText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.EnumerablePropertySource;

/** The values of a cache as properties. They change with the cache. */
final class ImportedProperties extends EnumerablePropertySource<KeyValueCache> {
    private static final Logger LOG = LoggerFactory.getLogger(ImportedProperties.class);

    /** {@code servers/0/host} is an element of a list, {@code servers[0].host}. */
    private static final Pattern INDEX = Pattern.compile("/(\\d+)(?=/|$)");

    private volatile Map<String, String> properties = Map.of();
    /** Of all values that were read. */
    private long lastRevision;

    ImportedProperties(ConfigImport.Keys keys, KeyValueCache cache) {
        super(keys.toString(), cache);
        update();
    }

    /** Takes the present values of the cache. Returns the names of all properties that have changed. */
    synchronized Set<String> update() {
        Map<String, String> before = properties;
        Map<String, String> next = new LinkedHashMap<>();
        Map<String, KeyValue> values = getSource().all();
        values.forEach((key, value) -> {
            String name = INDEX.matcher(key).replaceAll("[$1]").replace('/', '.');
            String text = text(value, before.get(name));
            if (text != null) {
                next.put(name, text);
            }
        });
        properties = next;
        lastRevision =
                values.values().stream().mapToLong(KeyValue::revision).max().orElse(0);
        Set<String> changed = new TreeSet<>(before.keySet());
        changed.addAll(next.keySet());
        changed.removeIf(name -> Objects.equals(before.get(name), next.get(name)));
        return changed;
    }

    private String text(KeyValue value, String before) {
        try {
            return UnicodeText.decode("the value", value.value());
        } catch (IllegalArgumentException e) {
            if (value.revision() > lastRevision) {
                LOG.warn("the value of '{}' is no property, since it is not text in UTF-8", value.key());
            }
            return before;
        }
    }

    @Override
    public String[] getPropertyNames() {
        return properties.keySet().toArray(String[]::new);
    }

    @Override
    public boolean containsProperty(String name) {
        return properties.containsKey(name);
    }

    @Override
    public Object getProperty(String name) {
        return properties.get(name);
    }
}
