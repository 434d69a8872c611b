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

    StoredMember named(String tag) {
        return byTag.get(tag);
    }

    /**
     * The members that a snapshot has, in its order. Those that can lead to an object of a class come last. So within a
     * cycle, the constructors and hash codes that meet an unfinished object find its plain values.
     */
    List<StoredMember> orderIn(Predicate<SchemaLine> schema) {
        Predicate<Codec.Component> isStored = it -> it.line() == null || schema.test(it.line());
        return all.stream()
                .filter(member -> schema.test(member.line()))
                .sorted(Comparator.comparing(member -> Codec.closureOf(List.of(member.component()), isStored).stream()
                        .anyMatch(it -> it.codec() instanceof ClassCodec)))
                .toList();
    }

    /** @param isOmitted whether a message leaves a member out */
    void write(ValueWriter out, Predicate<StoredMember> isOmitted, Consumer<StoredMember> writeValue) {
        if (out.isSnapshot()) {
            writeByPosition(out.orderOf(this), out, writeValue);
            return;
        }
        out.to.writeStartObject();
        for (StoredMember member : all) {
            if (out.schema.test(member.line()) && !isOmitted.test(member)) {
                out.to.writeName(member.tag());
                run(writeValue, member);
            }
        }
        out.to.writeEndObject();
    }

    static void writeByPosition(List<StoredMember> order, ValueWriter out, Consumer<StoredMember> writeValue) {
        out.to.writeStartArray();
        order.forEach(member -> run(writeValue, member));
        out.to.writeEndArray();
    }

    static void readByPosition(List<StoredMember> order, ValueReader in, Consumer<StoredMember> readValue) {
        in.at(JsonToken.START_ARRAY);
        for (StoredMember member : order) {
            in.next();
            run(readValue, member);
        }
        in.next(JsonToken.END_ARRAY);
    }

    /** @param readValue is called at the first token of a member's value */
    void read(ValueReader in, Consumer<StoredMember> readValue) {
        if (in.isSnapshot()) {
            readByPosition(in.orderOf(this), in, readValue);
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

    static void run(Consumer<StoredMember> action, StoredMember member) {
        try {
            action.accept(member);
        } catch (UnfitValueException unfit) {
            throw unfit.in(member.path());
        }
    }
}
