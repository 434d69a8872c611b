package io.balsa.typed;

import io.balsa.raft.GroupSetup;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.base.libraries.RequiredLibrary;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.StateLayerAccess;
import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.member.TypedLayer;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The class of a replicated state, with its commands, queries and migrations. Immutable, so members, clients and tests
 * can share one.
 *
 * {@snippet :
 * try (Replicated<Accounts> bank = Schema.of(Accounts::new, Op.class).start(member)) {
 *     long balance = bank.call(new Add("ann", 500));
 * }
 * }
 *
 * <p>The state's fields may hold primitives, strings, enums, records, sealed types, {@code Optional}, arrays, the JDK's
 * usual collections, the values of {@code java.time}, Protobuf messages, and classes that have a constructor
 * without parameters. A snapshot has all fields that are neither static nor transient.
 *
 * <p>A later build may add fields, commands, record components and constants. The group adopts them once all members
 * run that build. See {@link StoredAs} for renaming, {@link Retired} for removing, {@link Migration} for changing data
 * or rules, and docs/reference/typed-states.md.
 *
 * @param <S> the class of the state
 */
public final class Schema<S> {
    private static final Log LOG = Log.of(Schema.class);

    static {
        SchemaAccess.install(schema -> schema.build);
    }

    private final BuildSchema<S> build;

    private Schema(BuildSchema<S> build) {
        this.build = build;
    }

    /**
     * Describes a state.
     *
     * @param newState returns a new state at each call, such as {@code Accounts::new}
     * @param calls records that implement {@link Command} or {@link Query}, or sealed interfaces of such records;
     *     and each {@link Migration}, in the order in which they run
     * @throws IllegalArgumentException if a type would not come back from a snapshot exactly; the message names each
     *     such field
     */
    public static <S> Schema<S> of(Supplier<S> newState, Class<?>... calls) {
        Objects.requireNonNull(newState, "newState");
        RequiredLibrary.CBOR.require(() -> Cbor.requireWorking());
        return new Schema<>(new BuildSchema<>(newState, List.of(calls)));
    }

    /**
     * Starts a member with this state, as {@link RaftGroup.Builder#start} does. The builder's validator and application
     * version keep working.
     *
     * @param member has all settings but the state
     * @throws IllegalStateException if this build can't read the group's data; the message names what it lacks
     */
    public Replicated<S> start(RaftGroup.Builder<?> member) {
        return attach(member.state(new TypedLayer<>(build)).start());
    }

    /** Starts one of many groups with this state, as {@link RaftGroups#start} does. */
    public Replicated<S> start(RaftGroups host, String group) {
        return attach(host.start(group, new TypedLayer<>(build)));
    }

    /**
     * Gives a replica this state, as in {@code eachGroup(schema::setUp)}. Call it through {@link #attach}.
     *
     * @return its argument
     */
    public GroupSetup setUp(GroupSetup replica) {
        return replica.state(new TypedLayer<>(build));
    }

    /**
     * Gives a member this state without starting it, as in {@code TestGroup.start(3, schema::setUp)}. Call it through
     * {@link #attach}.
     */
    @SuppressWarnings("unchecked") // The functions of a typed replica read an object of its schema's class.
    public RaftGroup.Builder<S> setUp(RaftGroup.Builder<?> member) {
        return (RaftGroup.Builder<S>) member.state(new TypedLayer<>(build));
    }

    /**
     * The typed calls of a replica that {@link #setUp} has described, as in {@code host.group("eu",
     * Accounts.class).map(schema::attach)}. It is cheap, so look the replica up for each use.
     *
     * @throws IllegalArgumentException if the replica has no typed state of this class
     */
    @SuppressWarnings("unchecked") // The functions of a typed replica read an object of its schema's class.
    public Replicated<S> attach(RaftGroup<?> group) {
        if (StateLayerAccess.layerOf(group).orElse(null) instanceof TypedLayer<?> layer
                && layer.build().stateType() == build.stateType()) {
            return new Replicated<>((RaftGroup<S>) group, layer);
        }
        throw new IllegalArgumentException(
                "this group has no typed state of " + build.stateType().getName());
    }

    /** The typed calls of a client that is no member. Closing the result closes that client. */
    public ReplicatedClient<S> connect(RaftGroupClient client) {
        return new ReplicatedClient<>(Objects.requireNonNull(client, "client"), build.format());
    }

    /**
     * Creates the data directory of a new group's first member from an object that the application has filled, as
     * {@link RaftGroup.Builder#importState} does. This is also how a state with {@code byte[]} commands becomes a typed
     * one. The group's time begins at 0, so give a {@link Timed} state to {@link #importState(RaftGroup.Builder,
     * Object, Duration)}.
     *
     * <p>No {@link Migration} of this schema runs on the object, so fill it as they would have left it.
     *
     * @param member has all settings but the state. Pass it to {@link #start(RaftGroup.Builder)} afterwards
     */
    public void importState(RaftGroup.Builder<?> member, S loaded) {
        importState(member, loaded, Duration.ZERO);
        if (loaded instanceof Timed timed && timed.nextDeadlineMillis() != Timed.NO_DEADLINE) {
            LOG.warn(
                    "The imported {} has a deadline at {} ms, but its group's time begins at 0."
                            + " To continue the former time, pass it to importState",
                    build.stateType().getSimpleName(),
                    timed.nextDeadlineMillis());
        }
    }

    /**
     * Like {@link #importState(RaftGroup.Builder, Object)}, for a {@link Timed} state, whose deadlines keep their
     * meaning.
     *
     * @param time at which the group's time continues: the last {@code timeMillis} that the state got in its former
     *     group, or the current time since 1970 if its deadlines count from there
     * @throws IllegalArgumentException if that is negative, or over 200 years
     */
    public void importState(RaftGroup.Builder<?> member, S loaded, Duration time) {
        ReplicatedState state = TypedState.adopted(build, Objects.requireNonNull(loaded, "loaded"));
        member.state(new TypedLayer<>(build)).importState(state, time);
    }
}
