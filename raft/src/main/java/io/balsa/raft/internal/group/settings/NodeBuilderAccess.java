package io.balsa.raft.internal.group.settings;

import io.balsa.raft.NodeBuilder;
import io.balsa.raft.internal.assembly.NodeSettings;
import java.util.function.Function;

/** Gives Balsa's other packages the settings behind a {@link NodeBuilder}. */
public final class NodeBuilderAccess {
    /** Set when {@link NodeBuilder} is initialized, and so before any builder exists. */
    private static volatile Function<NodeBuilder<?>, NodeSettings> settings;

    private NodeBuilderAccess() {}

    public static void install(Function<NodeBuilder<?>, NodeSettings> settingsOfBuilder) {
        settings = settingsOfBuilder;
    }

    public static NodeSettings settingsOf(NodeBuilder<?> builder) {
        return settings.apply(builder);
    }
}
