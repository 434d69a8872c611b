package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/**
 * The members of a class or record, in the order of their names. A snapshot has an array with those of its schema, and
 * a message has a map from their names.
 */
final class MemberList {
    /** Does something with the value of one member. */
    interface Action {
        void accept(StoredMember member);
    }

    /**
     * The members that a snapshot has, in its order. Those that can lead to an object of a class come last. So within a
     * cycle, the constructors and hash codes that meet an unfinished object find its plain values.
     *
     * @param plainCount how many can't lead to one
     */
    record Layout(List<StoredMember> order, int plainCount) {}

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
            byTag.put(member.tag().getValue(), member);
        }
    }

    List<StoredMember> all() {
        return all;
    }

    List<Codec.Component> components() {
        return components;
    }

    /** The line that says that the owner exists. */
    SchemaLine ownerLine() {
        return components.getFirst().line();
    }

    StoredMember named(String tag) {
        return byTag.get(tag);
    }

    /** An estimate for one object of the owner. */
    long heapBytes() {
        return 16 + 6L * all.size();
    }

    Layout layoutIn(Predicate<SchemaLine> schema) {
        Map<Boolean, List<StoredMember>> byLeadsToClass = all.stream()
                .filter(member -> schema.test(member.line()))
                .collect(Collectors.partitioningBy(member -> member.codec() instanceof ClassCodec
                        || member.codec().reaches(it -> it.isIn(schema), ClassCodec.class::isInstance)));
        List<StoredMember> plain = byLeadsToClass.get(false);
        return new Layout(
                Stream.concat(plain.stream(), byLeadsToClass.get(true).stream()).toList(), plain.size());
    }

    long hash(Object value, ContentDigest digest) {
        long hash = 0;
        for (StoredMember member : all) {
            try {
                if (digest.schema.test(member.line())) {
                    hash = ContentDigest.mix(hash, digest.ofMember(value, member));
                }
            } catch (UnfitValueException unfit) {
                throw unfit.in(member.path());
            }
        }
        return hash;
    }

    /** @param times how often the map has a member */
    static void writeByName(
            List<StoredMember> order, MessageWriter out, ToIntFunction<StoredMember> times, Action writeValue) {
        out.startMap();
        for (StoredMember member : order) {
            for (int left = times.applyAsInt(member); left > 0; left--) {
                out.to.writeName(member.tag());
                run(writeValue, member);
            }
        }
        out.to.writeEndObject();
    }

    static void writeByPosition(List<StoredMember> order, SnapshotWriter out, Action writeValue) {
        out.to.writeStartArray();
        for (StoredMember member : order) {
            run(writeValue, member);
        }
        out.to.writeEndArray();
    }

    /**
     * Reads the array at the current token, and returns how many of the members it has.
     *
     * @param readValue is called at the first token of a member's value
     */
    static int readByPosition(List<StoredMember> order, SnapshotReader in, Action readValue) {
        in.at(JsonToken.START_ARRAY);
        String outer = in.member;
        int count = 0;
        while (in.nextElement()) {
            StoredMember member = order.get(count++);
            in.member = member.path();
            run(readValue, member);
        }
        in.member = outer;
        return count;
    }

    /** Like {@link #readByPosition}, for a map whose first name or whose end is the current token. */
    void readByName(MessageReader in, boolean isOfClass, Action readValue) {
        String outer = in.member;
        for (; !in.from.hasToken(JsonToken.END_OBJECT); in.next()) {
            String tag = in.from.currentName();
            StoredMember member = byTag.get(tag);
            in.next();
            if (member != null && in.schema.test(member.line())) {
                in.member = member.path();
                run(readValue, member);
            } else {
                in.skipUnknown(owner, tag, isOfClass);
            }
        }
        in.member = outer;
    }

    static void run(Action action, StoredMember member) {
        try {
            action.accept(member);
        } catch (UnfitValueException unfit) {
            throw unfit.in(member.path());
        }
    }
}
