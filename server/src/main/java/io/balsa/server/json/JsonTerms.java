package io.balsa.server.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Terms in a JSON object. Each part is a field. */
final class JsonTerms implements Terms {
    private final JsonFields fields;
    private final List<String> known = new ArrayList<>();

    JsonTerms(JsonFields fields) {
        this.fields = fields;
    }

    @Override
    public String choose(String... names) {
        for (String name : names) {
            if (fields.has(name) || fields.has(name + JsonFields.BASE64)) {
                return name;
            }
        }
        throw new IllegalArgumentException(shown() + " needs one of the fields " + String.join(", ", names));
    }

    @Override
    public boolean hasOptional(String name) {
        known.add(name);
        return fields.has(name);
    }

    @Override
    public boolean flag(String name) {
        known.add(name);
        return fields.flag(name);
    }

    @Override
    public String text(String name) {
        known.add(name);
        return fields.text(name).orElseThrow(() -> missing(name));
    }

    @Override
    public long number(String name) {
        known.add(name);
        return fields.number(name).orElseThrow(() -> missing(name));
    }

    @Override
    public byte[] value(String name) {
        known.add(name);
        known.add(name + JsonFields.BASE64);
        return fields.value(name).orElseThrow(() -> missing(name));
    }

    @Override
    public void mark(String name) {
        known.add(name);
        if (!fields.flag(name)) {
            throw new IllegalArgumentException("the field '" + name + "' can only be true, in " + shown());
        }
    }

    private IllegalArgumentException missing(String name) {
        return new IllegalArgumentException("the field '" + name + "' is missing in " + shown());
    }

    @Override
    public Supplier<String> end() {
        fields.requireOnly(known);
        return this::shown;
    }

    private String shown() {
        return Terms.shown(List.of(fields.toString()));
    }
}
