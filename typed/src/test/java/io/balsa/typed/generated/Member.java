package io.balsa.typed.generated;

import io.balsa.raft.port.Verifiable;
import io.balsa.typed.generated.GraphMatcher.Rule;
import io.balsa.typed.generated.ObjectGraph.Node;
import io.balsa.typed.internal.state.AdoptionPlan;
import io.balsa.typed.internal.state.CallFormat;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A member of a group, without the group. The calls that may refuse a state throw a {@link Refusal}. */
final class Member {
    private final Build build;
    private final TypedState<GeneratedState> state;
    private long index;

    private Member(Build build, TypedState<GeneratedState> state, long index) {
        this.build = build;
        this.state = state;
        this.index = index;
    }

    /** The first member of a new group that begins with this object. */
    static Member importing(Build build, GeneratedState value) {
        var schema = build.schema();
        return new Member(build, Refusal.possibleIn(() -> TypedState.adopted(schema, value)), 0);
    }

    /** A member that has applied nothing, not even the first adoption. */
    static Member empty(Build build) {
        return new Member(build, new TypedState<>(build.schema(), _ -> {}), 0);
    }

    GeneratedState value() {
        return state.value();
    }

    Node picture() {
        return ObjectGraph.of(value());
    }

    /** The bytes of a command, which have passed the checks before the log. */
    byte[] encode(Object command) {
        CallFormat format = build.schema().format();
        return Refusal.possibleIn(() -> {
            byte[] bytes = format.encode(command);
            format.validateCommand(bytes, Map.of());
            return bytes;
        });
    }

    byte[] apply(byte[] command) {
        state.advance(++index, 0);
        return state.apply(command);
    }

    /** Applies a command, and returns its result. */
    Object call(Object command) {
        return build.schema().format().result(command, apply(encode(command)));
    }

    AdoptionPlan plan() {
        return withoutChange("a plan", state::plan);
    }

    /** A snapshot that has passed its trial, and so may replace the log. */
    byte[] snapshot() {
        return withoutChange(
                "a snapshot",
                () -> Refusal.possibleIn(() -> {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    state.writeSnapshot(bytes).readBack(inputOf(bytes.toByteArray()));
                    return bytes.toByteArray();
                }));
    }

    /** Starts a build from a snapshot of this member. */
    Member start(Build next, byte[] snapshot) {
        TypedState<GeneratedState> restored = new TypedState<>(next.schema(), _ -> {});
        return Refusal.possibleIn(() -> {
            restored.readState(inputOf(snapshot));
            return new Member(next, restored, index);
        });
    }

    /** Takes a snapshot, which may be refused, and starts the same build from it, which must then work. */
    Member restarted() {
        byte[] snapshot = snapshot();
        try {
            return start(build, snapshot);
        } catch (Refusal refusal) {
            throw new AssertionError("a snapshot has passed its trial, but can't be read", refusal);
        }
    }

    /** The records of the digest, whose order does not count. */
    List<String> digest() {
        List<String> records = new ArrayList<>();
        try {
            state.digest(new Verifiable.Digest() {
                @Override
                public void add(Object... fields) {
                    records.add(Arrays.deepToString(fields));
                }

                @Override
                public void resumeCommands() {}
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return records.stream().sorted().toList();
    }

    /** Fails unless another member has an equal state, and an equal digest. */
    void requireEqual(Rule rule, Member other, String subject) {
        GraphMatcher.requireEqual(rule, picture(), other.picture(), subject);
        if (!digest().equals(other.digest())) {
            throw new AssertionError(subject + " is equal, but has another digest");
        }
    }

    void requireValid(String subject) {
        if (!value().isValid()) {
            throw new AssertionError(subject + " fails the isValid() of its shape");
        }
    }

    private <T> T withoutChange(String subject, Supplier<T> call) {
        Node before = picture();
        try {
            return call.get();
        } finally {
            GraphMatcher.requireEqual(Rule.EXACT, before, picture(), "the state after " + subject);
        }
    }

    private static DataInputStream inputOf(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }
}
