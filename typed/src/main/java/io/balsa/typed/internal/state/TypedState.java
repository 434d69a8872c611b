package io.balsa.typed.internal.state;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.port.StateMachine;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.Timed;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.ClassCodec;
import io.balsa.typed.internal.codec.Conversion;
import io.balsa.typed.internal.codec.NotInSchemaException;
import io.balsa.typed.internal.codec.ValueReader;
import io.balsa.typed.internal.codec.ValueWriter;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;

/**
 * The application's object, with the schema that its group has adopted. It has the threading of any replicated state.
 *
 * @param <S> the class of the object
 */
public final class TypedState<S> implements LayeredState {
    private static final byte[] NO_RESULT = new byte[0];

    private final Log logger = Log.ofReplica(TypedState.class);
    private final BuildSchema<S> build;
    private final S value;
    private final Consumer<SchemaProgress> listener;
    private SchemaProgress progress = SchemaProgress.NONE;

    /** The current entry; 0 until this object has got one, which a copy for a trial never does. */
    private long index;

    /** @param listener gets the progress with the first entry, and after each adoption. It must not block */
    public TypedState(BuildSchema<S> build, Consumer<SchemaProgress> listener) {
        this(build, build.newState(), listener);
    }

    private TypedState(BuildSchema<S> build, S value, Consumer<SchemaProgress> listener) {
        this.build = build;
        this.value = value;
        this.listener = listener;
    }

    /** Wraps an object as if its group had adopted this build's schema, for an import or a test. */
    public static <S> TypedState<S> adopted(BuildSchema<S> build, S value) {
        TypedState<S> state = new TypedState<>(build, value, _ -> {});
        state.progress = new SchemaProgress(build.offered(), 0, 0);
        return state;
    }

    @Override
    public S value() {
        return value;
    }

    @Override
    public void advance(long newIndex, long timeMillis) {
        if (index == 0) {
            // A restored group may count its entries from a lower index than the backup did.
            listener.accept(new SchemaProgress(progress.schema(), 0, Math.min(progress.droppedIndex(), newIndex)));
        }
        index = newIndex;
        if (value instanceof Timed timed && build.givesTime(progress.schema())) {
            timed.advance(newIndex, timeMillis);
        }
    }

    @Override
    public long nextDeadlineMillis() {
        return value instanceof Timed timed && build.givesTime(progress.schema())
                ? timed.nextDeadlineMillis()
                : StateMachine.NO_DEADLINE;
    }

    @Override
    @SuppressWarnings("unchecked") // The schema has only commands for this state.
    public byte[] apply(byte[] bytes) {
        if (Adoption.isIn(bytes)) {
            adopt(Adoption.decode(bytes));
            return NO_RESULT;
        }
        Command<? super S, ?> command;
        try {
            command = (Command<? super S, ?>) build.format().decodeCommand(bytes, progress.schema());
        } catch (NotInSchemaException outside) {
            return CallFormat.notInSchema(outside);
        } catch (RuntimeException failure) {
            // This may depend on the build. As a rejection, it would drop an acknowledged command in a replay.
            throw new StateLayerException(
                    "this build can't read the command: " + failure.getMessage() + ". Start a build that accepts all"
                            + " commands of earlier ones. If the group had no typed state before, start its former"
                            + " state, and move that with Schema.importState",
                    failure);
        }
        try {
            return build.format().respond(command, () -> command.apply(value));
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError failure) {
            throw new StateLayerException(
                    "the command " + command.getClass().getSimpleName() + " threw " + failure + ". Correct it so that"
                            + " it returns, or throws a RejectedException, and start all members with it",
                    failure);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // The schema has only queries for this state.
    public byte[] query(byte[] bytes) {
        Query<? super S, ?> query;
        try {
            query = (Query<? super S, ?>) build.format().decodeQuery(bytes);
        } catch (NotInSchemaException unknown) {
            throw new IllegalArgumentException(
                    "this member's build has no query with " + unknown.getMessage(), unknown);
        }
        return build.format().respond(query, () -> query.read(value));
    }

    /** Plans the next adoption. It rehearses the conversion, since a failure in the log would halt all members. */
    public AdoptionPlan plan() {
        GroupSchema base = progress.schema();
        GroupSchema next = build.offered();
        Optional<String> obstacle = base.isEmpty() ? Optional.empty() : obstacleTo(next);
        if (obstacle.isPresent()) {
            // The additions need not wait, and may bring the command that clears the way.
            next = obstacleTo(base.with(next)).isPresent() ? base : base.with(next);
        }
        Optional<byte[]> command = next.fingerprint() == base.fingerprint()
                ? Optional.empty()
                : Optional.of(new Adoption(base.fingerprint(), next.texts(), initialValues(next)).encode());
        return new AdoptionPlan(base, command, obstacle);
    }

    private Optional<String> obstacleTo(GroupSchema next) {
        try {
            Conversion.rehearse(value, build.state(), progress.schema(), next);
            return Optional.empty();
        } catch (NotInSchemaException stillStored) {
            return Optional.of("the state still holds " + stillStored.getMessage()
                    + "; replace or remove those values with a command");
        } catch (RuntimeException failure) {
            return Optional.of("a stored value does not fit it: " + failure.getMessage()
                    + "; deploy a build that accepts that value");
        }
    }

    private Map<String, byte[]> initialValues(GroupSchema next) {
        Map<String, byte[]> values = new TreeMap<>();
        if (progress.schema().isEmpty()) {
            values.put(Adoption.WHOLE_STATE, Cbor.bytes(to -> build.state()
                    .write(build.newState(), ValueWriter.ofSnapshot(to, next))));
        } else {
            build.codecs(ClassCodec.class)
                    .forEach(codec -> values.putAll(codec.initialValues(progress.schema(), next)));
        }
        return values;
    }

    private void adopt(Adoption adoption) {
        GroupSchema base = progress.schema();
        if (adoption.base() != base.fingerprint()) {
            return;
        }
        GroupSchema next = build.resolve(adoption.lines());
        if (base.isEmpty()) {
            try (JsonParser from = Cbor.parser(adoption.initial().get(Adoption.WHOLE_STATE))) {
                ValueReader in = ValueReader.ofSnapshot(from, next);
                build.state().readInto(value, in);
                in.finish();
            }
        } else {
            next = convert(base, next, adoption.initial());
        }
        progress = new SchemaProgress(next, index, base.isWithin(next) ? progress.droppedIndex() : index);
        listener.accept(progress);
    }

    /** Returns the schema that the state has afterwards. */
    private GroupSchema convert(GroupSchema base, GroupSchema wanted, Map<String, byte[]> initial) {
        // A command may have stored something in the way since the plan. Every build comes to the same verdict.
        GroupSchema next = Stream.of(wanted, base.with(wanted))
                .filter(it -> fits(base, it))
                .findFirst()
                .orElse(base);
        if (next.fingerprint() == base.fingerprint()) {
            return base;
        }
        Set<String> overwritten = Conversion.run(value, build.state(), base, next, wanted, initial);
        logger.info(
                "The group has adopted a schema at index {}. It adds {}, and drops {}",
                index,
                next.without(base).texts(),
                base.without(next).texts());
        if (!overwritten.isEmpty()) {
            logger.warn(
                    "{} begin with their initial values at index {}. What commands wrote there"
                            + " before all members ran this"
                            + " build is discarded, since the members did not agree on it",
                    overwritten,
                    index);
        }
        return next;
    }

    private boolean fits(GroupSchema base, GroupSchema next) {
        try {
            Conversion.rehearse(value, build.state(), base, next);
            return true;
        } catch (NotInSchemaException _) {
            return false;
        }
    }

    // The node passes streams.
    @Override
    public void writeState(DataOutput output) throws IOException {
        TypedSnapshot.write(build, progress, value, (OutputStream) output);
    }

    @Override
    public void readState(DataInput input) throws IOException {
        progress = TypedSnapshot.read(build, value, (InputStream) input);
    }

    @Override
    public void restored() {
        // Only the next entry shows whether the group still counts as it did when it dropped lines.
        listener.accept(new SchemaProgress(progress.schema(), 0, 0));
    }

    @Override
    public WrittenSnapshot writeSnapshot(OutputStream output) throws IOException {
        return TypedSnapshot.writeForTrial(build, progress, value, output);
    }

    @Override
    public void digest(Digest digest) throws IOException {
        TypedSnapshot.digest(build, progress, value, digest);
    }
}
