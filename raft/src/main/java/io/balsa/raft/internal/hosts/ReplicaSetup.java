package io.balsa.raft.internal.hosts;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The state and the options that the application gives one replica before its start. Not thread-safe.
 *
 * @param <G> what the application gets for a replica that runs
 */
public final class ReplicaSetup<G> {
    private final String name;
    private final Map<String, String> properties;
    private final GroupSettings description;

    /** Takes the replica's data directory. */
    private Function<Optional<Path>, Replica<?>> newReplica;

    /** Null unless the state was given as an object. */
    StateMachine machine;

    UnaryOperator<RaftOptions.Builder> options = UnaryOperator.identity();
    Consumer<G> onStart = replica -> {};

    private ReplicaSetup(String name, Map<String, String> properties, GroupSettings description) {
        this.name = name;
        this.properties = properties;
        this.description = description;
    }

    /** Asks the application. */
    static <G> ReplicaSetup<G> from(
            Consumer<ReplicaSetup<G>> eachGroup, String group, Incarnation incarnation, GroupSettings description) {
        ReplicaSetup<G> setup = new ReplicaSetup<>(group, incarnation.givenProperties(), description);
        eachGroup.accept(setup);
        if (setup.newReplica == null) {
            throw new IllegalStateException("eachGroup(…) has given it no state");
        }
        return setup;
    }

    public String name() {
        return name;
    }

    public Map<String, String> properties() {
        return properties;
    }

    public void state(Supplier<? extends ReplicatedState> newState) {
        newReplica = directory -> Replica.of(newState);
    }

    public void diskState(DiskState.Opener<? extends DiskState> opener) {
        newReplica = directory -> Replica.onDisk(opener, description, name, directory);
    }

    /**
     * Uses an application's own state machine.
     *
     * @param replica creates a replica whose state is that machine
     */
    public void stateMachine(StateMachine given, Supplier<Replica<?>> replica) {
        machine = given;
        newReplica = directory -> replica.get();
    }

    public void onStart(Consumer<G> action) {
        onStart = onStart.andThen(action);
    }

    public void options(UnaryOperator<RaftOptions.Builder> change) {
        options = change;
    }

    Replica<?> newReplica(Optional<Path> directory) {
        return Log.inGroup(name, () -> newReplica.apply(directory));
    }
}
