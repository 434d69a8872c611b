package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.base.logging.Log;
import io.netty.util.internal.PlatformDependent;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Proxy;
import java.lang.runtime.ObjectMethods;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

/**
 * Lets the JVM unload the classes of an application that is redeployed, together with its Balsa and its Netty. This requires that no
 * object of the JVM itself refers to one of these classes.
 */
final class ClassUnloading {
    private static final Log LOG = Log.of(ClassUnloading.class);

    /** A system property that Netty reads once. */
    private static final String FLIGHT_RECORDER = "io.netty.jfr.enabled";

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
     * Makes the JDK forget the record class whose {@code equals}, {@code hashCode} or {@code toString} it linked last.
     * The JDK keeps a soft reference to one class that can be unloaded, so linking these methods for another such class
     * replaces it.
     */
    static void finish() {
        if (ClassUnloading.class.getClassLoader() == ClassLoader.getSystemClassLoader()) {
            return;
        }
        try (URLClassLoader empty = new URLClassLoader(new URL[0], null)) {
            Class<?> other = Proxy.newProxyInstance(empty, new Class<?>[] {Runnable.class}, (_, _, _) -> null)
                    .getClass();
            MethodHandle self = MethodHandles.identity(other);
            for (String method : List.of("equals", "hashCode", "toString")) {
                ObjectMethods.bootstrap(MethodHandles.publicLookup(), method, MethodHandle.class, other, "self", self);
            }
        } catch (Throwable e) {
            LOG.debug("the JDK may keep the classes of this application until another record is compared", e);
        }
    }
}
