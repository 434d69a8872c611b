package io.balsa.typed.internal.state;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.CommandThrewException;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.group.layer.Execution.Outcome;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.port.StateMachine;
import io.balsa.typed.Command;
import io.balsa.typed.Timed;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.ContentDigest;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The application's object, with the schema that its group has adopted. It has the threading of any replicated state.
 *
 * @param <S> the class of the object
 */
public final class TypedState<S> implements LayeredState {
    private static final byte[] NO_RESULT = new byte[0];
    private static final String ADOPTION = "the adoption of a schema";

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

    /**
     * Wraps an object as if a new group had adopted this build's schema, for an import or a test. Its migrations
     * count as done.
     *
     * @throws IllegalArgumentException if no new group may have that schema
     */
    public static <S> TypedState<S> adopted(BuildSchema<S> build, S value) {
        build.objectionToAdoptionFrom(GroupSchema.EMPTY).ifPresent(objection -> {
            throw new UnfitValueException(objection);
        });
        TypedState<S> state = new TypedState<>(build, value, _ -> {});
        List<String> migrated =
                build.migrations().stream().map(MigrationType::name).toList();
        state.progress = new SchemaProgress(build.offered(), Map.of(), migrated, 0, 0);
        return state;
    }

    /**
     * The state with which a new group begins, for a simulation: the initial one, after its migrations.
     *
     * @throws CommandThrewException if a migration has thrown
     */
    public static <S> TypedState<S> ofNewGroup(BuildSchema<S> build) {
        TypedState<S> state = adopted(build, build.newState());
        build.migrations().stream().filter(it -> !it.isRetired()).forEach(it -> it.run(state.value));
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
            listener.accept(progress.restoredAt(newIndex));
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
    public Execution execute(byte[] bytes) {
        if (Adoption.isIn(bytes)) {
            return adopt(Adoption.decode(bytes));
        }
        Command<? super S, ?> command;
        try {
            command =
                    (Command<? super S, ?>) build.format().decodeCommand(bytes, progress.schema(), progress.defaults());
        } catch (NotInSchemaException outside) {
            return new Execution(outside.getMessage(), Outcome.REFUSED, CallFormat.notInSchema(outside));
        } catch (RuntimeException failure) {
            return unreadable(failure);
        }
        String name = build.format().nameOf(command);
        byte[] response = undoably(name, () -> build.format().respond(bytes, command, () -> command.apply(value)));
        return new Execution(name, CallFormat.isDone(response) ? Outcome.DONE : Outcome.REFUSED, response);
    }

    private Execution unreadable(RuntimeException failure) {
        if (progress.schema().isEmpty() || failure.getCause() instanceof LinkageError) {
            throw new StateLayerException(
                    "this build can't read the command: " + failure.getMessage() + ". Start a build that accepts all"
                            + " commands of earlier ones. If the group had no typed state before, start its former"
                            + " state, and move that with Schema.importState",
                    failure);
        }
        String name = "a command that this build can't read (" + failure.getMessage() + ")";
        return new Execution(name, Outcome.UNREADABLE, CallFormat.undone("the command", failure));
    }

    private Execution adopt(Adoption adoption) {
        GroupSchema before = progress.schema();
        progress = undoably(ADOPTION, () -> nextAdoption().apply(adoption, index));
        listener.accept(progress);
        boolean isDone = progress.schema().fingerprint() != before.fingerprint();
        return new Execution(ADOPTION, isDone ? Outcome.DONE : Outcome.REFUSED, NO_RESULT);
    }

    /** Runs the application's code. What depends on this member's heap or class path is no outcome of the command. */
    static <R> R undoably(String name, Supplier<R> change) {
        try {
            return change.get();
        } catch (LinkageError failure) {
            throw new StateLayerException(
                    name + " threw " + failure + ". Correct this member's class path or build, and start it again",
                    failure);
        } catch (StateLayerException | CommandThrewException | OutOfMemoryError | InternalError explained) {
            throw explained;
        } catch (Throwable failure) {
            throw new CommandThrewException(name, CallFormat.undone(name, failure), failure);
        }
    }

    @Override
    public void skip(byte[] bytes) {
        if (Adoption.isIn(bytes)) {
            // Neither the former build nor a corrected one may meet it in a replay.
            progress = new SchemaProgress(progress.schema(), progress.defaults(), progress.migrated(), index, index);
            listener.accept(progress);
        }
    }

    @Override
    public Map<String, Long> checksums() {
        return TypedSnapshot.checksums(
                build, progress, ContentDigest.ofState(value, build.state(), progress.schema(), () -> {}));
    }

    @Override
    public byte[] query(byte[] bytes) {
        return build.format().respondToQuery(bytes, value, progress.defaults());
    }

    /** Plans the next adoption. That may change the state and undo it, so nothing else may read it meanwhile. */
    public AdoptionPlan plan() {
        return nextAdoption().plan();
    }

    private NextAdoption nextAdoption() {
        return new NextAdoption(build, value, progress, logger);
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
        listener.accept(progress.restoredAt(0));
    }

    @Override
    public WrittenSnapshot writeSnapshot(OutputStream output) throws IOException {
        return TypedSnapshot.write(build, progress, value, output);
    }

    @Override
    public void digest(Digest digest) throws IOException {
        TypedSnapshot.digest(build, progress, value, digest);
    }
}
