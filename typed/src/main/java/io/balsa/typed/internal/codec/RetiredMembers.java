package io.balsa.typed.internal.codec;

import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the parts of a digest that depend on what a build has retired. Another build may still write there. */
public final class RetiredMembers {
    private final Predicate<SchemaLine> schema;

    private RetiredMembers(Predicate<SchemaLine> schema) {
        this.schema = schema;
    }

    /** The paths of those members of a state, at any depth, that a schema still has. */
    public static Set<String> pathsAffectedIn(ClassCodec state, Predicate<SchemaLine> schema) {
        return new RetiredMembers(schema).affectedIn(state);
    }

    private Set<String> affectedIn(ClassCodec state) {
        Set<String> paths = new HashSet<>();
        if (!holdsRetired(state)) {
            return paths;
        }
        state.membersWithin(schema)
                .filter(member -> member.isRetired() || holdsRetired(member.codec()))
                .forEach(member -> paths.add(member.path()));
        // The builds may also differ in how many objects they hold there.
        Stream.concat(
                        state.membersWithin(schema)
                                .filter(StoredMember::isRetired)
                                .map(StoredMember::codec),
                        state.typesWithin(schema).filter(this::mayMergeKeys))
                .flatMap(type -> type.membersWithin(schema))
                .forEach(member -> paths.add(member.path()));
        return paths;
    }

    private boolean holdsRetired(Codec type) {
        return type.membersWithin(schema).anyMatch(StoredMember::isRetired);
    }

    private boolean mayMergeKeys(Codec type) {
        return type instanceof CollectionCodec collection
                && !List.class.isAssignableFrom(collection.declared)
                && !Queue.class.isAssignableFrom(collection.declared)
                && holdsRetired(collection.keys);
    }
}
