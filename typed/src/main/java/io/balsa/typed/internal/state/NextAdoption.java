package io.balsa.typed.internal.state;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.ChangedFields;
import io.balsa.typed.internal.codec.ClassCodec;
import io.balsa.typed.internal.codec.Conversion;
import io.balsa.typed.internal.codec.Conversion.InitialValues;
import io.balsa.typed.internal.codec.SnapshotReader;
import io.balsa.typed.internal.codec.SnapshotWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.core.JsonParser;

/** Plans or applies the adoption that follows a state's current schema. It needs the state to itself. */
final class NextAdoption {
    private final BuildSchema<?> build;
    private final Object state;
    private final SchemaProgress progress;
    private final GroupSchema base;
    private final Log logger;

    /** The added members in which commands had stored something before the adoption. */
    private final Set<String> overwritten = new TreeSet<>();

    NextAdoption(BuildSchema<?> build, Object state, SchemaProgress progress, Log logger) {
        this.build = build;
        this.state = state;
        this.progress = progress;
        this.base = progress.schema();
        this.logger = logger;
    }

    /** Rehearses the conversion, so that the log gets no adoption that an old build can't replay and that fails. */
    AdoptionPlan plan() {
        Optional<String> objection = build.objectionToAdoptionFrom(base);
        GroupSchema offered = build.offered();
        if (objection.isPresent() || offered.fingerprint() == base.fingerprint()) {
            return new AdoptionPlan(base, Optional.empty(), objection);
        }
        Map<String, byte[]> values = initialValues(offered);
        List<String> pending = unmigrated(false);
        if (base.isEmpty() || !pending.isEmpty()) {
            // A migration may clear the way for what is dropped, so only the additions can be rehearsed.
            Optional<String> obstacle = base.isEmpty()
                    ? Optional.empty()
                    : obstacleTo(base.with(offered), new InitialValues(values, offered));
            List<String> waived = base.isEmpty() ? unmigrated(true) : List.of();
            Adoption adoption = new Adoption(base.fingerprint(), offered.texts(), values, pending, waived);
            return new AdoptionPlan(
                    base, obstacle.isEmpty() ? Optional.of(adoption.encode()) : Optional.empty(), obstacle);
        }
        Optional<String> obstacle = obstacleTo(offered, new InitialValues(values, offered));
        GroupSchema next = offered;
        if (obstacle.isPresent()) {
            // The additions need not wait, and may bring the command that clears the way.
            next = base.with(offered);
            values = initialValues(next);
            if (offered.isWithin(base)
                    || base.isWithin(offered)
                    || obstacleTo(next, new InitialValues(values, next)).isPresent()) {
                return new AdoptionPlan(base, Optional.empty(), obstacle);
            }
        }
        return new AdoptionPlan(
                base, Optional.of(new Adoption(base.fingerprint(), next.texts(), values).encode()), obstacle);
    }

    /** The names of this build's migrations that the group has not run, in their order. */
    private List<String> unmigrated(boolean isRetired) {
        return build.migrations().stream()
                .filter(it -> it.isRetired() == isRetired)
                .map(MigrationType::name)
                .filter(name -> !progress.migrated().contains(name))
                .toList();
    }

    private Optional<String> obstacleTo(GroupSchema next, InitialValues initial) {
        try {
            new Conversion(state, build.state(), base, next, initial).rehearse();
            return Optional.empty();
        } catch (NotInSchemaException stillStored) {
            return Optional.of("the state still holds " + stillStored.getMessage()
                    + "; replace or remove those values with a command or a migration");
        } catch (UnfitValueException unfit) {
            return Optional.of("a stored value does not fit it: " + unfit.getMessage()
                    + "; change that value with a command, or deploy a build that accepts it");
        }
    }

    private Map<String, byte[]> initialValues(GroupSchema next) {
        Map<String, byte[]> values = new TreeMap<>();
        if (base.isEmpty()) {
            values.put(
                    Adoption.WHOLE_STATE,
                    Cbor.bytes(to -> SnapshotWriter.write(to, build.newState(), build.state(), next)));
        } else {
            build.codecs(ClassCodec.class)
                    .forEach(codec ->
                            values.putAll(new ChangedFields(codec, base, next).initialValues(build.isInCalls(codec))));
        }
        return values;
    }

    /** Returns the progress afterwards. */
    SchemaProgress apply(Adoption adoption, long index) {
        if (adoption.base() != base.fingerprint()) {
            return progress;
        }
        GroupSchema wanted = build.resolve(adoption.lines());
        List<MigrationType> migrations = migrationsOf(adoption);
        InitialValues initial = new InitialValues(adoption.initial(), wanted);
        GroupSchema next = wanted;
        if (base.isEmpty()) {
            try (JsonParser from = Cbor.parser(adoption.initial().get(Adoption.WHOLE_STATE))) {
                SnapshotReader.readInto(state, build.state(), from, wanted);
            }
            migrations.forEach(migration -> migration.run(state));
        } else {
            next = migrations.isEmpty() ? convert(wanted, initial) : migrate(wanted, initial, migrations);
        }
        List<String> migrated = new ArrayList<>(progress.migrated());
        if (next.fingerprint() != base.fingerprint()) {
            migrated.addAll(adoption.migrations());
            migrated.addAll(adoption.waived());
            if (!base.isEmpty()) {
                report(next, index);
            }
        }
        Map<String, byte[]> defaults = new HashMap<>(adoption.initial());
        defaults.putAll(progress.defaults());
        defaults.keySet().retainAll(Set.copyOf(next.texts()));
        // What has stopped an adoption may be a comparator that a later build corrects, so no replay may meet it. Nor
        // may one meet a migration, whose code a later build changes or removes.
        boolean isReplayable = base.droppedBy(next).isEmpty() && wanted.isWithin(next) && migrations.isEmpty();
        return new SchemaProgress(next, defaults, migrated, index, isReplayable ? progress.droppedIndex() : index);
    }

    private List<MigrationType> migrationsOf(Adoption adoption) {
        return adoption.migrations().stream()
                .filter(name -> !progress.migrated().contains(name))
                .map(this::runnable)
                .toList();
    }

    /** The method of a retired migration may be empty, so running it would lose in silence what the group has done. */
    private MigrationType runnable(String name) {
        return build.migrations().stream()
                .filter(it -> it.name().equals(name) && !it.isRetired())
                .findFirst()
                .orElseThrow(() -> new StateLayerException(
                        "the log still has the migration " + name + ", which this build has retired. The data is"
                                + " unchanged. Start the former build until this member has caught up",
                        null));
    }

    /** Returns the schema that the state has afterwards. */
    private GroupSchema convert(GroupSchema wanted, InitialValues initial) {
        // A command may have stored something in the way since the plan. Every member comes to the same verdict.
        for (GroupSchema next : base.isWithin(wanted) ? List.of(wanted) : List.of(wanted, base.with(wanted))) {
            if (next.fingerprint() != base.fingerprint() && tryConversion(base, next, initial)) {
                return next;
            }
        }
        return base;
    }

    /** Like {@link #convert}, with migrations between the additions and the removals, so that they see both. */
    private GroupSchema migrate(GroupSchema wanted, InitialValues initial, List<MigrationType> migrations) {
        GroupSchema both = base.with(wanted);
        if (!tryConversion(base, both, initial)) {
            return base;
        }
        migrations.forEach(migration -> migration.run(state));
        return base.isWithin(wanted) || tryConversion(both, wanted, initial) ? wanted : both;
    }

    /** Returns false if something is in the way, and the state is as it was. */
    private boolean tryConversion(GroupSchema from, GroupSchema to, InitialValues initial) {
        try {
            overwritten.addAll(new Conversion(state, build.state(), from, to, initial).run());
            return true;
        } catch (NotInSchemaException | UnfitValueException _) {
            // The leader's next rehearsal names the obstacle.
            return false;
        }
    }

    private void report(GroupSchema next, long index) {
        logger.info(
                "The group has adopted a schema at index {}. It adds {}, and drops {}",
                index,
                next.without(base).texts(),
                base.droppedBy(next).texts());
        List<String> varying = new ArrayList<>();
        build.codecs(ClassCodec.class).forEach(codec -> {
            List<String> fields = new ChangedFields(codec, base, next).varyingFields();
            // No command need have written there, and a state is only one object.
            fields.forEach(overwritten::remove);
            varying.addAll(codec.equals(build.state()) ? List.of() : fields);
        });
        if (!varying.isEmpty()) {
            logger.warn(
                    "Each construction gives {} another value, but all objects that the state had at index {} get the"
                            + " same one. If they must differ, set them by a migration",
                    varying,
                    index);
        }
        List<String> missed = unmigrated(true);
        if (!missed.isEmpty()) {
            logger.warn(
                    "This build has retired the migrations {}, but the group has never run them. If its data needs"
                            + " them, deploy a build that lists them without @Retired",
                    missed);
        }
        if (!overwritten.isEmpty()) {
            logger.warn(
                    "{} begin with their initial values at index {}. What commands wrote there before all members ran"
                            + " this build is discarded, since the members did not agree on it",
                    overwritten,
                    index);
        }
    }
}
