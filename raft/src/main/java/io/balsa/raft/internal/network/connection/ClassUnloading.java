package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.base.logging.Log;
import io.netty.util.internal.PlatformDependent;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * Lets the JVM unload the classes of an application that is redeployed, together with its Balsa and its Netty. This requires that no
 * object of the JVM itself refers to one of these classes.
 */
final class ClassUnloading {
    private static final Log LOG = Log.of(ClassUnloading.class);

    /** A system property that Netty reads once. */
    private static final String FLIGHT_RECORDER = "io.netty.jfr.enabled";

    /** Since this version, the JDK does not keep the classes of records in memory. */
    private static final int RECORDS_ARE_FREE = 19;

    private ClassUnloading() {}

    /**
     * Prevents the buffer allocators of Netty from registering with the Flight Recorder of the JVM, which they never undo. Has no effect
     * if Netty was used before, or if the user has set the property. An application on the class path is never unloaded, and keeps the
     * events of Netty.
     */
    static void prepare() {
        if (PlatformDependent.class.getClassLoader() == ClassLoader.getSystemClassLoader()) {
            return;
        }
        // Other applications in this JVM may do the same at the same time, for their own Netty.
        synchronized (System.getProperties()) {
            if (System.getProperty(FLIGHT_RECORDER) != null) {
                return;
            }
            System.setProperty(FLIGHT_RECORDER, "false");
            try {
                PlatformDependent.javaVersion();
            } finally {
                System.clearProperty(FLIGHT_RECORDER);
            }
        }
    }

    /**
     * Makes the JDK forget the record class whose {@code equals}, {@code hashCode} or {@code toString} it linked last (JDK-8078641). The
     * JDK remembers one class, so linking these methods for a class of the JDK replaces it.
     */
    static void finish() {
        if (Runtime.version().feature() >= RECORDS_ARE_FREE
                || ClassUnloading.class.getClassLoader() == ClassLoader.getSystemClassLoader()) {
            return;
        }
        MethodHandle text = MethodHandles.identity(String.class);
        try {
            for (String method : List.of("equals", "hashCode", "toString")) {
                ObjectMethods.bootstrap(
                        MethodHandles.publicLookup(), method, MethodHandle.class, String.class, "text", text);
            }
        } catch (Throwable e) {
            LOG.debug("the JDK may keep the classes of this application until another record is compared", e);
        }
    }
}
