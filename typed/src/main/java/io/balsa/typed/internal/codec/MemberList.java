package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.core.JsonToken;

/**
 * The members of a class or record, in the order of their names. A snapshot has an array with those of its schema, and
 * a message has a map from their names.
 */
final class MemberList {
    private final String owner;
    private final List<StoredMember> all;
    private final Map<String, StoredMember> byTag = new HashMap<>();
    private final List<Codec.Component> components = new ArrayList<>();

    /** @param kind says whether the owner is a class or a record, whose snapshots differ */
    MemberList(String owner, SchemaLine kind, List<StoredMember> members) {
        this.owner = owner;
        this.all = members.stream()
                .sorted(Comparator.comparing(member -> member.tag().getValue()))
                .toList();
        components.add(new Codec.Component(kind, null, false));
        for (StoredMember member : all) {
            components.add(member.component());
            if (byTag.put(member.tag().getValue(), member) != null) {
                throw new UnfitValueException("two fields have this name; give one @StoredAs").in(member.path());
            }
        }
    }

    List<StoredMember> all() {
        return all;
    }

    List<Codec.Component> components() {
        return components;
    }

    /** @param isOmitted whether a message leaves a member out */
    void write(ValueWriter out, Predicate<StoredMember> isOmitted, Consumer<StoredMember> writeValue) {
        if (out.isSnapshot()) {
            out.to.writeStartArray();
        } else {
            out.to.writeStartObject();
        }
        for (StoredMember member : all) {
            if (!out.schema.test(member.line()) || (!out.isSnapshot() && isOmitted.test(member))) {
                continue;
            }
            if (!out.isSnapshot()) {
                out.to.writeName(member.tag());
            }
            run(writeValue, member);
        }
        if (out.isSnapshot()) {
            out.to.writeEndArray();
        } else {
            out.to.writeEndObject();
        }
    }

    /** @param readValue is called at the first token of a member's value */
    void read(ValueReader in, Consumer<StoredMember> readValue) {
        if (in.isSnapshot()) {
            in.at(JsonToken.START_ARRAY);
            for (StoredMember member : all) {
                if (in.schema.test(member.line())) {
                    in.next();
                    run(readValue, member);
                }
            }
            in.next(JsonToken.END_ARRAY);
            return;
        }
        in.at(JsonToken.START_OBJECT);
        while (in.next() != JsonToken.END_OBJECT) {
            String tag = in.from.currentName();
            StoredMember member = byTag.get(tag);
            in.next();
            if (member != null && in.schema.test(member.line())) {
                run(readValue, member);
            } else if (in.skipsUnknownMembers) {
                in.from.skipChildren();
            } else {
                throw new NotInSchemaException(owner + "." + tag);
            }
        }
    }

    private static void run(Consumer<StoredMember> action, StoredMember member) {
        try {
            action.accept(member);
        } catch (UnfitValueException unfit) {
            throw unfit.in(member.path());
        }
    }
}
