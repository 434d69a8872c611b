package io.balsa.typed.internal.state;

import io.balsa.typed.Command;
import io.balsa.typed.Migration;
import io.balsa.typed.Query;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.SchemaLine;
import io.balsa.typed.internal.codec.TypeUse;
import io.balsa.typed.internal.codec.TypeWalk;
import java.util.ArrayList;
import java.util.List;

/**
 * A record that is a migration.
 *
 * @param name the stored one, by which a group remembers that it has run
 * @param line such as {@code migration MakeStrict}
 */
record MigrationType(String name, SchemaLine line, Migration<?> instance, boolean isRetired) {
    /** The migrations among the classes that a schema lists, in that order. The walk gets their problems. */
    static List<MigrationType> allOf(List<Class<?>> listed, Class<?> stateType, TypeWalk walk) {
        List<MigrationType> all = new ArrayList<>();
        for (Class<?> declared : listed) {
            TypeUse.of(declared).leaves().stream()
                    .map(TypeUse::raw)
                    .filter(Migration.class::isAssignableFrom)
                    .forEach(type -> walk.attempt(type.getSimpleName(), () -> {
                                requireOnePlace(type, declared, listed);
                                return of(type, stateType, walk);
                            })
                            .ifPresent(all::add));
        }
        return List.copyOf(all);
    }

    /** The JDK does not specify the order of {@link Class#getPermittedSubclasses}. */
    private static void requireOnePlace(Class<?> type, Class<?> declared, List<Class<?>> listed) {
        if (type != declared) {
            throw new UnfitValueException("migrations run in the order of their listing, which the sealed type "
                    + declared.getSimpleName() + " does not have; pass each of them to Schema.of by itself");
        }
        if (listed.indexOf(type) != listed.lastIndexOf(type)) {
            throw new UnfitValueException("a migration runs only once, so list it once");
        }
    }

    private static MigrationType of(Class<?> type, Class<?> stateType, TypeWalk walk) {
        if (Command.class.isAssignableFrom(type) || Query.class.isAssignableFrom(type)) {
            throw new UnfitValueException(
                    "a migration can't also be a Command or a Query, since no client may send it; use two records");
        }
        if (!type.isRecord() || type.getRecordComponents().length > 0) {
            throw new UnfitValueException("a migration must be a record without components, since no caller gives it"
                    + " arguments" + TypeWalk.adviceForKotlin(type));
        }
        Class<?> target = TypeUse.of(type).as(Migration.class).argument(0).raw();
        if (!target.isAssignableFrom(stateType)) {
            throw new UnfitValueException(
                    "it is for the state " + target.getSimpleName() + ", and not for " + stateType.getSimpleName());
        }
        String name = walk.nameOf(TypeUse.of(type));
        return new MigrationType(
                name,
                walk.line("migration " + name),
                (Migration<?>) TypeWalk.instanceOf(type),
                TypeWalk.isRetired(type));
    }

    /** Changes a state. If the migration throws, its member must undo it. */
    @SuppressWarnings("unchecked") // The schema has only migrations for this state.
    void run(Object state) {
        TypedState.undoably("the migration " + name, () -> {
            ((Migration<Object>) instance).apply(state);
            return null;
        });
    }
}
