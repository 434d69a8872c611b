package io.balsa.raft;

import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The state and the options of one replica that a host is about to start; see {@link RaftGroups.Builder#eachGroup}. Not thread-safe. */
public final class GroupSetup {
    private final String name;
    private final Map<String, String> properties;
    private final GroupDescription<?> description;

    /** Takes the replica's data directory. */
    Function<Optional<Path>, Replica<?>> newReplica;

    /** Null unless the state was given as an object. */
    StateMachine machine;

    UnaryOperator<RaftOptions.Builder> options = UnaryOperator.identity();
    Consumer<RaftGroup<?>> onStart = replica -> {};

    GroupSetup(String name, Map<String, String> properties, GroupDescription<?> description) {
        this.name = name;
        this.properties = properties;
        this.description = description;
    }

    /** The name of the group. */
    public String name() {
        return name;
    }

    /** What was given to {@link RaftGroups#create(String, java.util.Collection, Map)}; the same on each host and at each start. */
    public Map<String, String> properties() {
        return properties;
    }

    /** Like {@link RaftGroup.Builder#state}. */
    public GroupSetup state(Supplier<? extends ReplicatedState> newState) {
        Objects.requireNonNull(newState, "state");
        newReplica = directory -> Replica.of(newState);
        return this;
    }

    /** Like {@link RaftGroup.Builder#diskState}. */
    public GroupSetup diskState(DiskState.Opener<? extends DiskState> opener) {
        Objects.requireNonNull(opener, "opener");
        newReplica = directory -> Replica.onDisk(opener, description, name, directory);
        return this;
    }

    /**
     * Like {@link RaftGroup.Builder#stateMachine}. A replica can restart in a running process, for example when it
     * moves away and back, and then replays its log. <b>So empty the machine's store before each call.</b>
     */
    public GroupSetup stateMachine(StateMachine machine) {
        this.machine = Objects.requireNonNull(machine, "stateMachine");
        newReplica = directory -> Replica.of(machine);
        return this;
    }

    /**
     * Gets the replica once it has started, to add listeners or bind {@link GroupMetrics}. It is called on the thread that has started it, and must
     * not wait for the group. If it throws, the replica closes and counts as failed.
     */
    public GroupSetup onStart(Consumer<RaftGroup<?>> action) {
        onStart = onStart.andThen(Objects.requireNonNull(action, "action"));
        return this;
    }

    /** Changes the host's options of Raft for this replica. */
    public GroupSetup options(UnaryOperator<RaftOptions.Builder> change) {
        options = Objects.requireNonNull(change, "change");
        return this;
    }
}
