package io.balsa.typed.internal.state;

import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.typed.Command;
import io.balsa.typed.Migration;
import io.balsa.typed.Query;
import io.balsa.typed.Timed;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.ClassCodec;
import io.balsa.typed.internal.codec.Codec;
import io.balsa.typed.internal.codec.Codec.Component;
import io.balsa.typed.internal.codec.FieldCopies;
import io.balsa.typed.internal.codec.OrderLines;
import io.balsa.typed.internal.codec.RecordCodec;
import io.balsa.typed.internal.codec.SchemaLine;
import io.balsa.typed.internal.codec.TypeUse;
import io.balsa.typed.internal.codec.TypeWalk;
import io.balsa.typed.internal.codec.TypeWalk.Objection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The types of a state, its calls and its migrations, as this build declares them. Immutable.
 *
 * @param <S> the class of the state
 */
public final class BuildSchema<S> {
    private final Supplier<? extends S> newState;
    private final List<Class<?>> declaredCalls;
    private final Class<?> stateType;
    private final ClassCodec state;
    private final List<CallType> calls;
    private final CallFormat format;
    private final FieldCopies copies;
    private final List<MigrationType> migrations;

    /** The state gets the time once the group has this line, so that all members begin at the same entry. */
    private final SchemaLine timed;

    /** All that can be reached from the state and the arguments of commands, retired or not. */
    private final Set<Component> stored;

    /** The same for the arguments of commands and queries. */
    private final Set<Component> sent;

    private final Map<String, SchemaLine> known;
    private final OrderLines orders;
    private final List<Objection> objections;
    private final GroupSchema offered;
    private final GroupSchema ofState;

    private record Types(
            TypeWalk walk,
            ClassCodec state,
            List<CallType> calls,
            List<MigrationType> migrations,
            List<Objection> objections) {}

    /** @throws UnfitValueException if a type would not come back exactly. It has one line per problem */
    public BuildSchema(Supplier<? extends S> newState, List<Class<?>> declaredCalls) {
        this.newState = newState;
        this.declaredCalls = declaredCalls;
        S sample = Objects.requireNonNull(newState.get(), "the supplier of the state returned null");
        stateType = sample.getClass();
        Types types = walk();
        TypeWalk walk = types.walk();
        state = types.state();
        calls = types.calls();
        migrations = types.migrations();
        objections = types.objections();
        format = new CallFormat(calls);
        copies = new FieldCopies(state, newState);
        timed = walk.line(state.name() + " is timed");
        sent = Codec.closureOf(
                calls.stream().map(it -> new Component(null, it.codec(), false)).toList(), _ -> true);
        List<Component> roots = new ArrayList<>(
                List.of(new Component(null, state, false), new Component(SchemaLine.FORMAT_2, null, false)));
        if (sample instanceof Timed) {
            roots.add(new Component(timed, null, false));
        }
        migrations.forEach(it -> roots.add(new Component(it.line(), null, it.isRetired())));
        GroupSchema typesOfState = schemaOf(roots, _ -> true);
        List<CallType> commands = calls.stream().filter(CallType::isCommand).toList();
        commands.forEach(it -> roots.add(new Component(it.line(), it.codec(), it.isRetired())));
        stored = Codec.closureOf(roots, _ -> true);
        orders = new OrderLines(codecs(Codec.class));
        commands.forEach(it -> roots.add(new Component(it.line(), it.result(), it.isRetired())));
        ofState = withOrders(typesOfState, walk);
        offered = withOrders(schemaOf(roots, component -> !component.isRetired()), walk);
        known = withOrders(schemaOf(roots, _ -> true), walk).lines().stream()
                .collect(Collectors.toUnmodifiableMap(SchemaLine::text, Function.identity()));
    }

    /** A delegate that can't be stored is only an objection, since a group may have its class without it. */
    private Types walk() {
        try {
            return walk(new TypeWalk(true));
        } catch (UnfitValueException _) {
            return walk(new TypeWalk(false));
        }
    }

    private Types walk(TypeWalk walk) {
        ClassCodec codec = walk.ofState(stateType, newState);
        List<CallType> all = declaredCalls.stream()
                .flatMap(declared -> TypeUse.of(declared).leaves().stream())
                .map(TypeUse::raw)
                .filter(type -> !Migration.class.isAssignableFrom(type))
                .distinct()
                .sorted(Comparator.comparing(Class::getName))
                .flatMap(call -> walk.attempt(call.getSimpleName(), () -> callType(walk, call)).stream())
                .toList();
        return new Types(walk, codec, all, MigrationType.allOf(declaredCalls, stateType, walk), walk.finish());
    }

    private CallType callType(TypeWalk walk, Class<?> type) {
        boolean isCommand = Command.class.isAssignableFrom(type);
        if (!type.isRecord() || isCommand == Query.class.isAssignableFrom(type)) {
            throw new UnfitValueException(type.getName()
                    + " must be a record that is either a Command or a Query, or a sealed interface of such records"
                    + TypeWalk.adviceForKotlin(type));
        }
        TypeUse declared = TypeUse.of(type).as(isCommand ? Command.class : Query.class);
        if (!declared.argument(0).raw().isAssignableFrom(stateType)) {
            throw new UnfitValueException("it is for the state "
                    + declared.argument(0).raw().getSimpleName() + ", and not for " + stateType.getSimpleName());
        }
        Codec codec = walk.of(TypeUse.of(type));
        Codec result = resultOf(walk, type, declared.argument(1));
        SchemaLine line = walk.line(codec.name() + " returns " + result.name());
        return new CallType(type, isCommand, line, codec, result, TypeWalk.isRetired(type));
    }

    private static Codec resultOf(TypeWalk walk, Class<?> call, TypeUse result) {
        try {
            return walk.of(result);
        } catch (UnfitValueException unfit) {
            throw unfit.in("the result of " + call.getSimpleName());
        }
    }

    private static GroupSchema schemaOf(List<Component> roots, Predicate<Component> follows) {
        return new GroupSchema(Codec.closureOf(roots, follows).stream()
                .map(Component::line)
                .filter(Objects::nonNull)
                .toList());
    }

    private GroupSchema withOrders(GroupSchema types, TypeWalk walk) {
        return types.with(new GroupSchema(orders.textsFor(types).map(walk::line).toList()));
    }

    public S newState() {
        return newState.get();
    }

    /** See {@link FieldCopies#detach}. */
    public <R> R detach(R value, Object live) {
        return copies.detach(value, live);
    }

    public Class<?> stateType() {
        return stateType;
    }

    /** The classes that the application has named. */
    public List<Class<?>> declaredCalls() {
        return declaredCalls;
    }

    /** The commands and queries, in the order of their class names. */
    public List<CallType> calls() {
        return calls;
    }

    /** In the order of their listing, retired or not. */
    List<MigrationType> migrations() {
        return migrations;
    }

    public CallFormat format() {
        return format;
    }

    /** The schema that this build wants its group to have: all that it knows, except what is retired. */
    public GroupSchema offered() {
        return offered;
    }

    /** The enums that the state and the arguments of commands can hold. */
    public Stream<Class<?>> enumTypes() {
        return codecs(Codec.class).flatMap(Codec::enumType).distinct();
    }

    ClassCodec state() {
        return state;
    }

    boolean givesTime(GroupSchema schema) {
        return schema.test(timed);
    }

    /**
     * Whether a group should adopt this build's schema without delay. One that only lacks commands waits for their
     * first use, so that a rollback stays possible until then.
     */
    public boolean isDueFrom(GroupSchema schema) {
        return ofState.tellsApart(schema, offered) || !schema.droppedBy(offered).isEmpty();
    }

    /** The codecs of one kind that the state and the commands use. */
    <C extends Codec> Stream<C> codecs(Class<C> kind) {
        return stored.stream()
                .map(Component::codec)
                .filter(kind::isInstance)
                .map(kind::cast)
                .distinct();
    }

    /** Whether the arguments of a command or query may hold objects of a class. */
    boolean isInCalls(ClassCodec codec) {
        return sent.stream().anyMatch(it -> codec.equals(it.codec()));
    }

    /**
     * The whole check of compatibility: this build must know each line of the group's schema, and contradict none of
     * its orders.
     *
     * @throws StateLayerException with the lines that it lacks or contradicts
     */
    GroupSchema resolve(List<String> lines) {
        List<String> unknown =
                lines.stream().filter(line -> !known.containsKey(line)).toList();
        List<String> lacking =
                unknown.stream().filter(line -> !OrderLines.isOne(line)).toList();
        if (!lacking.isEmpty()) {
            throw new StateLayerException(
                    "this build of " + stateType.getSimpleName() + " lacks '" + String.join("', '", lacking)
                            + "', which the group's schema has. The data is unchanged. Start a build that has it."
                            + " To rename something, keep its former name with @StoredAs."
                            + " To remove or retype it, mark it @Retired in one build, and delete it in the next",
                    null);
        }
        List<String> contradictions = unknown.stream()
                .flatMap(line -> orders.contradictionOf(line).stream())
                .toList();
        if (!contradictions.isEmpty()) {
            throw new StateLayerException(
                    "in this build of " + stateType.getSimpleName() + ", " + String.join(". Also, ", contradictions)
                            + ". The data is unchanged",
                    null);
        }
        return new GroupSchema(lines.stream()
                .map(line -> known.getOrDefault(line, new SchemaLine(SchemaLine.NO_ID, line)))
                .toList());
    }

    /** Why a group with this schema may not adopt this build's. */
    Optional<String> objectionToAdoptionFrom(GroupSchema schema) {
        return objections(offered.and(schema.negate()));
    }

    /** What is unsafe in the lines that a group has adopted already. */
    public Optional<String> objectionTo(GroupSchema schema) {
        return objections(schema);
    }

    private Optional<String> objections(Predicate<SchemaLine> lines) {
        return objections.stream()
                .filter(it -> lines.test(it.line()))
                .map(Objection::text)
                .reduce((one, other) -> one + ". " + other);
    }

    /** Fails a start that could read the snapshot, but whose additions could never be adopted, or break a replay. */
    void requireFittingAdditions(GroupSchema schema) {
        codecs(RecordCodec.class).forEach(codec -> codec.requireOptional(schema));
        // A group without a schema yet may have one in its log.
        Optional<String> objection = schema.isEmpty() ? Optional.empty() : objectionToAdoptionFrom(schema);
        if (objection.isPresent()) {
            throw new StateLayerException(objection.get() + ". The data is unchanged", null);
        }
    }
}
