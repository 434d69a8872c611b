package io.balsa.cap;

import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.internal.gossip.ClusterMembers;
import io.balsa.cap.internal.gossip.EventualMapsAccess;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.MemberGossip;
import io.balsa.cap.internal.options.StrategyChecks;
import io.balsa.cap.map.EventualMap;
import io.balsa.cap.map.EventualMapOptions;
import io.balsa.cap.map.EventualMaps;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Optional;

/** Opens replicated maps as {@link CapOptions} say. */
public final class CapMaps {
    private CapMaps() {}

    /** How maps are merged and spread. */
    public static MapOptions optionsOf(CapOptions options) {
        SynchronizationOptions synchronization = options.synchronization();
        return MapOptions.DEFAULT
                .withStrategy(options.recovery().merge())
                .withSynchronization(
                        synchronization.strategy(), synchronization.interval().toMillis())
                .withMaxItems(synchronization.batchSize());
    }

    /**
     * Begins to keep maps on a node, together with all present members of its cluster. The maps use the connections of the nodes. All
     * nodes need them.
     *
     * @throws IllegalStateException if the library for the compression is missing, or the node keeps such maps already
     */
    public static EventualMaps of(CoordinationNode node, CapOptions options) {
        GossipDriver driver = new GossipDriver(
                new MemberGossip(node.memberMessages(), "maps"),
                new ClusterMembers(node),
                options.synchronization().compression(),
                CoordinationNodeAccess.running(node).memory());
        node.services().register(FallibleTask.PREFIX + "maps", (FallibleTask) driver::failure);
        return EventualMapsAccess.over(driver);
    }

    /**
     * Opens a map. It is merged and spread as the options say. With the strategy {@code ap} for the whole cluster, they also say how many
     * nodes answer; otherwise that is for the replicated log.
     *
     * @param usual for all that the options do not say; with {@code data_merge_strategy: version_vector} it needs a function for conflicts
     * @throws IllegalArgumentException if the map has the strategy {@code cp} or {@code ca}, or that function is missing
     * @throws IllegalStateException if the map is open already, or the maps are closed
     */
    public static <V> EventualMap<V> open(
            EventualMaps maps, CapOptions options, String name, EventualMapOptions<V> usual) {
        StrategyChecks.requireAvailable(options, name);
        boolean isForMaps = options.strategy() == CapStrategy.AP;
        return maps.open(
                name,
                new EventualMapOptions<>(
                        usual.format(),
                        optionsOf(options),
                        usual.limits(),
                        isForMaps ? options.consistency().write() : usual.writes(),
                        isForMaps ? options.consistency().read() : usual.reads(),
                        options.recovery().merge() == MergeStrategy.VERSION_VECTOR
                                ? usual.conflicts()
                                : Optional.empty()));
    }
}
