package io.balsa.typed.internal.member;

import io.balsa.raft.internal.group.layer.LayerMember;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.port.ClientResponse;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.GroupSchema;
import io.balsa.typed.internal.state.SchemaProgress;
import io.balsa.typed.internal.state.TypedState;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Connects the typed state of one replica with its member. Thread-safe.
 *
 * @param <S> the class of the state
 */
public final class TypedLayer<S> implements StateLayer {
    private final BuildSchema<S> build;

    /** As of the last applied entry. */
    private volatile SchemaProgress progress = SchemaProgress.NONE;

    /** Null until the member runs. */
    private volatile SchemaAdopter adopter;

    private volatile String memberName = "this member";

    public TypedLayer(BuildSchema<S> build) {
        this.build = build;
    }

    public BuildSchema<S> build() {
        return build;
    }

    /** The group's schema, as far as this member has applied the log. */
    public GroupSchema adopted() {
        return progress.schema();
    }

    @Override
    public TypedState<S> get() {
        return new TypedState<>(build, this::progressed);
    }

    /** Runs an encoded query on the application's object, while the caller holds that for reading. */
    public byte[] respond(byte[] query, Object state) {
        return build.format().respondToQuery(query, state, progress.defaults());
    }

    @Override
    public int digestVersion() {
        return 2;
    }

    private void progressed(SchemaProgress now) {
        progress = now;
        SchemaAdopter running = adopter;
        if (running != null) {
            running.changed();
        }
    }

    @Override
    public void begin(LayerMember member) {
        SchemaAdopter started = new SchemaAdopter(build, member, () -> progress);
        memberName = member.name();
        adopter = started;
        started.start();
    }

    /** Whether the group has adopted a command is left to the log, which also recognizes a retry. */
    @Override
    public void validate(byte[] command) {
        try {
            build.format().validateCommand(command, progress.defaults());
        } catch (NotInSchemaException unknown) {
            throw new StateLayerException(
                    unknown.getMessage() + " is not in the schema of the build on " + memberName
                            + ". If it is new, it must wait" + " until all members run the same build",
                    unknown);
        } catch (RuntimeException malformed) {
            throw new StateLayerException(
                    "it is no command for " + build.stateType().getSimpleName() + ": " + malformed.getMessage(),
                    malformed);
        }
    }

    @Override
    public Optional<ClientResponse> admit(Supplier<byte[]> command) {
        return adopter.admit(command);
    }

    @Override
    public boolean admitsAll() {
        return progress.schema().fingerprint() == build.offered().fingerprint();
    }

    @Override
    public Optional<String> failure() {
        return Optional.ofNullable(adopter).flatMap(SchemaAdopter::warning).or(() -> build.objectionTo(adopted())
                .map(objection -> "has a type that no new group may have. " + objection));
    }

    @Override
    public void close() {
        Optional.ofNullable(adopter).ifPresent(SchemaAdopter::close);
    }
}
