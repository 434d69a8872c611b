package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.GossipNode;
import java.lang.invoke.MethodHandles;
import java.util.function.Function;

/** Connects a {@link GossipNode} with its {@link GossipDriver}, which applications don't see. */
public final class GossipNodeAccess {
    private static volatile Function<GossipDriver, GossipNode> constructor;
    private static volatile Function<GossipNode, GossipDriver> getter;

    private GossipNodeAccess() {}

    /** Only the static initializer of {@link GossipNode} calls this. */
    public static void install(
            Function<GossipDriver, GossipNode> newConstructor, Function<GossipNode, GossipDriver> newGetter) {
        constructor = newConstructor;
        getter = newGetter;
    }

    /** Creates the front of a driver. */
    public static GossipNode over(GossipDriver driver) {
        try {
            MethodHandles.lookup().ensureInitialized(GossipNode.class);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return constructor.apply(driver);
    }

    /** The driver behind a front. */
    public static GossipDriver driverOf(GossipNode node) {
        return getter.apply(node);
    }
}
