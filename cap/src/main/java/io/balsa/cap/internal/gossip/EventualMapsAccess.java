package io.balsa.cap.internal.gossip;

import io.balsa.cap.map.EventualMaps;
import java.lang.invoke.MethodHandles;
import java.util.function.Function;

/** Connects an {@link EventualMaps} with its {@link GossipDriver}, which applications don't see. */
public final class EventualMapsAccess {
    private static volatile Function<GossipDriver, EventualMaps> constructor;

    private EventualMapsAccess() {}

    /** Only the static initializer of {@link EventualMaps} calls this. */
    public static void install(Function<GossipDriver, EventualMaps> newConstructor) {
        constructor = newConstructor;
    }

    /** Creates the front of a driver. */
    public static EventualMaps over(GossipDriver driver) {
        try {
            MethodHandles.lookup().ensureInitialized(EventualMaps.class);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return constructor.apply(driver);
    }
}
