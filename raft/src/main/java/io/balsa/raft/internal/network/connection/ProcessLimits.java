package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.port.NettyVersions;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the JVM and the operating system allow this process for its connections. */
public final class ProcessLimits {
    /** For the log, snapshots, jars, other members and the HTTP port; on a small limit, half of it. */
    public static final int RESERVED_DESCRIPTORS = 4_096;

    /** Connections whose handshake is in flight. Further ones wait in the kernel. */
    private static final int MAX_HANDSHAKES = 256;

    /** Where the limit is unknown: that to which the JVM raises itself on macOS. */
    private static final long ASSUMED_DESCRIPTORS = 10_240;

    private static final Pattern OPEN_FILES = Pattern.compile("(?m)^Max open files +([0-9]{1,18}) ");

    private ProcessLimits() {}

    /** The maximum direct memory in bytes: {@code -XX:MaxDirectMemorySize}, or else the maximum heap. */
    public static long directBytes() {
        // This is the first use of Netty in a node.
        ClassUnloading.prepare();
        long bytes = NettyVersions.require("Balsa", () -> PlatformDependent.maxDirectMemory());
        return bytes > 0 ? bytes : Runtime.getRuntime().maxMemory();
    }

    /** The maximum number of open files. The JDK's own way to ask needs a module that applications may lack. */
    public static long descriptors() {
        try {
            Matcher line =
                    OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits"), StandardCharsets.US_ASCII));
            return line.find() ? Long.parseLong(line.group(1)) : ASSUMED_DESCRIPTORS;
        } catch (IOException notLinux) {
            return descriptorsByManagement();
        }
    }

    /** By reflection, so that its module stays optional. */
    private static long descriptorsByManagement() {
        try {
            Object system = Class.forName("java.lang.management.ManagementFactory")
                    .getMethod("getOperatingSystemMXBean")
                    .invoke(null);
            Class<?> unix = Class.forName("com.sun.management.UnixOperatingSystemMXBean");
            long max = unix.isInstance(system)
                    ? (long) unix.getMethod("getMaxFileDescriptorCount").invoke(system)
                    : 0;
            return max > 0 ? max : ASSUMED_DESCRIPTORS;
        } catch (ReflectiveOperationException withoutModule) {
            return ASSUMED_DESCRIPTORS;
        }
    }

    /** How many clients may be in their handshake at once. Further ones wait in the backlog of the port. */
    public static int handshakesByDescriptors(long descriptors) {
        return (int) Math.min(MAX_HANDSHAKES, descriptors / 4);
    }

    /** How many clients may connect to a process with this limit of open files, so that its storage never runs out of them. */
    public static int connectionsByDescriptors(long descriptors) {
        // Clients in their handshake, operators and members come on top of the limit for clients.
        long clients = descriptors
                - Math.min(RESERVED_DESCRIPTORS, descriptors / 2)
                - handshakesByDescriptors(descriptors)
                - Math.min(ClientPurpose.OPERATOR.reserve(), descriptors / 16);
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, clients));
    }
}
