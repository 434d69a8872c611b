package io.balsa.raft;

import io.balsa.raft.internal.hosts.ReplicaSetup;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The state and the options of one replica that a host is about to start; see {@link RaftGroups.Builder#eachGroup}. Not thread-safe. */
public final class GroupSetup {
    private final ReplicaSetup<RaftGroup<?>> setup;

    GroupSetup(ReplicaSetup<RaftGroup<?>> setup) {
        this.setup = setup;
    }

    /** The name of the group. */
    public String name() {
        return setup.name();
    }

    /** What was given to {@link RaftGroups#create(String, java.util.Collection, Map)}; the same on each host and at each start. */
    public Map<String, String> properties() {
        return setup.properties();
    }

    /** Like {@link RaftGroup.Builder#state}. */
    public GroupSetup state(Supplier<? extends ReplicatedState> newState) {
        Objects.requireNonNull(newState, "state");
        setup.state(newState);
        return this;
    }

    /** Like {@link RaftGroup.Builder#diskState}. */
    public GroupSetup diskState(DiskState.Opener<? extends DiskState> opener) {
        Objects.requireNonNull(opener, "opener");
        setup.diskState(opener);
        return this;
    }

    /**
     * Like {@link RaftGroup.Builder#stateMachine}. A replica can restart in a running process, for example when it
     * moves away and back, and then replays its log. <b>So empty the machine's store before each call.</b>
     */
    public GroupSetup stateMachine(StateMachine machine) {
        Objects.requireNonNull(machine, "stateMachine");
        setup.stateMachine(machine, () -> ReplicatedStateMachine.replicaOf(machine));
        return this;
    }

    /**
     * Gets the replica once it has started, to add listeners or bind {@link GroupMetrics}. It is called on the thread that has started it, and must
     * not wait for the group. If it throws, the replica closes and counts as failed.
     */
    public GroupSetup onStart(Consumer<RaftGroup<?>> action) {
        setup.onStart(Objects.requireNonNull(action, "action"));
        return this;
    }

    /** Changes the host's options of Raft for this replica. */
    public GroupSetup options(UnaryOperator<RaftOptions.Builder> change) {
        setup.options(Objects.requireNonNull(change, "change"));
        return this;
    }
}
