package io.balsa.typed.internal.state;

import io.balsa.raft.internal.base.logging.Log;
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
import tools.jackson.core.JsonParser;

/** Plans or applies the adoption that follows a state's current schema. It needs the state to itself. */
final class NextAdoption {
    private final BuildSchema<?> build;
    private final Object state;
    private final SchemaProgress progress;
    private final GroupSchema base;
    private final Log logger;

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
        Optional<String> obstacle = base.isEmpty() ? Optional.empty() : obstacleTo(offered, values);
        GroupSchema next = offered;
        if (obstacle.isPresent()) {
            // The additions need not wait, and may bring the command that clears the way.
            next = base.with(offered);
            values = initialValues(next);
            if (offered.isWithin(base)
                    || base.isWithin(offered)
                    || obstacleTo(next, values).isPresent()) {
                return new AdoptionPlan(base, Optional.empty(), obstacle);
            }
        }
        return new AdoptionPlan(
                base, Optional.of(new Adoption(base.fingerprint(), next.texts(), values).encode()), obstacle);
    }

    private Optional<String> obstacleTo(GroupSchema next, Map<String, byte[]> values) {
        try {
            new Conversion(state, build.state(), base, next, new InitialValues(values, next)).rehearse();
            return Optional.empty();
        } catch (NotInSchemaException stillStored) {
            return Optional.of("the state still holds " + stillStored.getMessage()
                    + "; replace or remove those values with a command");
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
        GroupSchema next = wanted;
        if (base.isEmpty()) {
            try (JsonParser from = Cbor.parser(adoption.initial().get(Adoption.WHOLE_STATE))) {
                SnapshotReader.readInto(state, build.state(), from, wanted);
            }
        } else {
            next = convert(wanted, new InitialValues(adoption.initial(), wanted), index);
        }
        Map<String, byte[]> defaults = new HashMap<>(adoption.initial());
        defaults.putAll(progress.defaults());
        defaults.keySet().retainAll(Set.copyOf(next.texts()));
        // What has stopped an adoption may be a comparator that a later build corrects, so no replay may meet it.
        boolean isReplayable = base.droppedBy(next).isEmpty() && wanted.isWithin(next);
        return new SchemaProgress(next, defaults, index, isReplayable ? progress.droppedIndex() : index);
    }

    /** Returns the schema that the state has afterwards. */
    private GroupSchema convert(GroupSchema wanted, InitialValues initial, long index) {
        // A command may have stored something in the way since the plan. Every member comes to the same verdict.
        for (GroupSchema next : base.isWithin(wanted) ? List.of(wanted) : List.of(wanted, base.with(wanted))) {
            try {
                if (next.fingerprint() != base.fingerprint()) {
                    report(next, new Conversion(state, build.state(), base, next, initial).run(), index);
                    return next;
                }
            } catch (NotInSchemaException | UnfitValueException _) {
                // The leader's next rehearsal names the obstacle.
            }
        }
        return base;
    }

    private void report(GroupSchema next, Set<String> overwritten, long index) {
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
                            + " same one. If they must differ, set them by a command",
                    varying,
                    index);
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
