package io.balsa.raft.internal.group.layer;

import io.balsa.raft.RaftGroup;
import java.util.Optional;
import java.util.function.Function;

/** Gives Balsa's other modules the layer behind a {@link RaftGroup}. */
public final class StateLayerAccess {
    /** Set when {@link RaftGroup} is initialized, and so before any group exists. */
    private static volatile Function<RaftGroup<?>, Optional<StateLayer>> layers;

    private StateLayerAccess() {}

    public static void install(Function<RaftGroup<?>, Optional<StateLayer>> layerOfGroup) {
        layers = layerOfGroup;
    }

    public static Optional<StateLayer> layerOf(RaftGroup<?> group) {
        return layers.apply(group);
    }
}
