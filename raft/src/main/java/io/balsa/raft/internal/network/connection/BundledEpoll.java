package io.balsa.raft.internal.network.connection;

import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * The copy of Netty's library for epoll that {@code balsa.jar} contains. An application with that jar on its class path
 * has not asked for native code, and Java would warn when it loads the library without native access.
 */
final class BundledEpoll {
    /** Only {@code balsa.jar} has this file beside the library. */
    private static final String MARKER = "io/balsa/server/Balsa.class";

    private BundledEpoll() {}

    /** Whether native access is disabled, and the application has no copy of the library but that of the jar. */
    static boolean wouldWarn() {
        ClassLoader loader = BundledEpoll.class.getClassLoader();
        return loader != null && !BundledEpoll.class.getModule().isNativeAccessEnabled() && isOnlyCopy(loader);
    }

    static boolean isOnlyCopy(ClassLoader loader) {
        try {
            List<String> copies = placesOf(libraryName(), loader);
            return !copies.isEmpty() && placesOf(MARKER, loader).containsAll(copies);
        } catch (IOException unreadable) {
            // Netty searches the same places, and reports the failure.
            return false;
        }
    }

    static String libraryName() {
        return "META-INF/native/libnetty_transport_native_epoll_" + PlatformDependent.normalizedArch() + ".so";
    }

    /** The jars and directories that have a resource. */
    private static List<String> placesOf(String resource, ClassLoader loader) throws IOException {
        return Collections.list(loader.getResources(resource)).stream()
                .map(url -> url.toString().replace(resource, ""))
                .toList();
    }
}
