package io.balsa.cap.internal.manager;

import io.balsa.cap.CapManager;
import java.lang.invoke.MethodHandles;
import java.util.function.Function;

/** Connects a {@link CapManager} with its {@link ModeDriver}, which applications don't see. */
public final class CapManagerAccess {
    private static volatile Function<ModeDriver, CapManager> constructor;

    private CapManagerAccess() {}

    /** Only the static initializer of {@link CapManager} calls this. */
    public static void install(Function<ModeDriver, CapManager> newConstructor) {
        constructor = newConstructor;
    }

    /** Creates the front of a driver. */
    public static CapManager over(ModeDriver driver) {
        try {
            MethodHandles.lookup().ensureInitialized(CapManager.class);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return constructor.apply(driver);
    }
}
