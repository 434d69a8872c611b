package io.balsa.raft.network;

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

    /** Where there is no {@code /proc}: the limit to which the JVM raises itself on macOS. */
    private static final long ASSUMED_DESCRIPTORS = 10_240;

    private static final Pattern OPEN_FILES = Pattern.compile("(?m)^Max open files +([0-9]{1,18}) ");

    private ProcessLimits() {}

    /** The maximum direct memory in bytes: {@code -XX:MaxDirectMemorySize}, or else the maximum heap. */
    public static long directBytes() {
        // This is the first use of Netty in a node.
        ClassUnloading.prepare();
        long bytes = PlatformDependent.maxDirectMemory();
        return bytes > 0 ? bytes : Runtime.getRuntime().maxMemory();
    }

    /** The maximum number of open files. The JDK's own way to ask needs a module that applications may lack. */
    public static long descriptors() {
        try {
            Matcher line =
                    OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits"), StandardCharsets.US_ASCII));
            return line.find() ? Long.parseLong(line.group(1)) : ASSUMED_DESCRIPTORS;
        } catch (IOException notLinux) {
            return ASSUMED_DESCRIPTORS;
        }
    }

    /** How many clients may connect to a process with this limit of open files, so that its storage never runs out of them. */
    public static int connectionsByDescriptors(long descriptors) {
        // Clients in their handshake, operators and members come on top of the limit for clients.
        long clients = descriptors
                - Math.min(RESERVED_DESCRIPTORS, descriptors / 2)
                - NettyServiceServer.MAX_HANDSHAKES
                - ClientPurpose.OPERATOR.reserve();
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, clients));
    }
}
