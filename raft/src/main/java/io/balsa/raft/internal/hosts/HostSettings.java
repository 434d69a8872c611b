package io.balsa.raft.internal.hosts;

import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.hosts.catalog.ManualStarts;
import io.balsa.raft.node.RaftOptions;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The settings of a host of many groups.
 *
 * @param <G> what the application gets for a replica that runs
 */
public final class HostSettings<G> extends GroupSettings {
    public static final String CLUSTER_ID = "raft-groups";

    /** The queues of one group among many are smaller than those of a group that has the process for itself. */
    private static final long UNDER_WAY_BYTES = 16L << 20;

    private static final long CACHED_BYTES = 1L << 20;

    public Optional<Consumer<ReplicaSetup<G>>> eachGroup = Optional.empty();
    public Optional<Boolean> balancesLeaders = Optional.empty();

    public HostSettings(NodeSettings node) {
        super(node);
    }

    @Override
    public String nameOf(String group) {
        return "group '" + group + "' of node " + id;
    }

    @Override
    public String wayOut() {
        return "leave the data directory in place, since the other groups need it. Remove this member from"
                + " this group with changeMembers on another host;"
                + " then join(group) gives this host a new replica"
                + (eachGroup.isPresent() ? "" : ManualStarts.HERE);
    }

    /** The options of one replica, which its setup may change. */
    RaftOptions checkedOptionsOfReplica(UnaryOperator<RaftOptions.Builder> change) {
        return checkedOptions(
                HeapBounds.ofThisProcess()
                        .raftOptions()
                        .inboxBytes(UNDER_WAY_BYTES)
                        .maxUncommittedBytes(UNDER_WAY_BYTES)
                        .maxCachedBytes(CACHED_BYTES),
                change);
    }
}
