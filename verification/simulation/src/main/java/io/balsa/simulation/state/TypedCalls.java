package io.balsa.simulation.state;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.simulation.state.StateSimulation.Command;
import io.balsa.typed.RejectedException;
import io.balsa.typed.Schema;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.CallType;
import io.balsa.typed.internal.state.SchemaAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws and prints the commands and queries of a schema. Only a simulation of a typed state loads this class. */
final class TypedCalls<S> implements Notation {
    private final BuildSchema<S> build;

    /** The kinds for which the test supplies no values. */
    private final List<CallType> generated;

    private final List<Command> supplied = new ArrayList<>();

    TypedCalls(Schema<S> schema) {
        build = SchemaAccess.buildOf(schema);
        generated = new ArrayList<>(build.calls());
        generated.removeIf(CallType::isRetired);
    }

    Copy<S> newCopy() {
        return TypedMachine.copyOf(build);
    }

    /** Not for simulated clusters, which run in parallel and share the enum constants. */
    Supplier<Copy<S>> copiesThatWatchConstants() {
        ConstantFields constants = new ConstantFields(build.enumTypes());
        return () -> TypedMachine.copyOf(build, constants);
    }

    OtherMachines.Reloader reloader() {
        return new TypedReloader(build);
    }

    /** @param kind a record, or an interface that stands for all its records */
    void supply(Class<?> kind, boolean isCommand, Function<RandomGenerator, ?> draw) {
        List<CallType> covered = build.calls().stream()
                .filter(call -> call.isCommand() == isCommand && kind.isAssignableFrom(call.type()))
                .toList();
        if (covered.isEmpty()) {
            throw new IllegalArgumentException(kind.getName() + " is no " + (isCommand ? "command" : "query")
                    + " of this schema; see the classes that Schema.of got");
        }
        generated.removeAll(covered);
        supplied.add(new Command(kind.getSimpleName(), random -> build.format().encode(draw.apply(random))));
    }

    /** All kinds that clients send. */
    List<Command> kinds() {
        return Stream.concat(
                        generated.stream()
                                .map(call -> new Command(call.type().getSimpleName(), random -> draw(call, random))),
                        supplied.stream())
                .toList();
    }

    private byte[] draw(CallType call, RandomGenerator random) {
        try {
            return build.format().encode(call.codec().sample(random));
        } catch (UnfitValueException rejected) {
            String name = call.type().getSimpleName();
            throw new IllegalStateException(
                    "StateSimulation can't make a " + name + " from random values: " + rejected.getMessage()
                            + ". Supply valid ones with ." + (call.isCommand() ? "command(" : "query(") + name
                            + ".class, random -> new " + name + "(...))",
                    rejected);
        }
    }

    @Override
    public String command(byte[] command) {
        return ValueText.of(TypedMachine.callIn(build, command));
    }

    @Override
    public String result(byte[] command, byte[] result) {
        return outcomeOf(build, TypedMachine.callIn(build, command), result);
    }

    static String outcomeOf(BuildSchema<?> build, Object call, byte[] response) {
        if (response.length == 0) {
            return "an exception";
        }
        try {
            return ValueText.of(build.format().result(call, response));
        } catch (RejectedException rejected) {
            return "rejected: " + rejected.getMessage();
        } catch (NotAppliedException _) {
            return "not applied, since it uses something retired";
        } catch (OutcomeUnknownException | IllegalStateException lost) {
            return lost.getMessage();
        }
    }

    @Override
    public boolean isTyped() {
        return true;
    }
}
