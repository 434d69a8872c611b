package io.balsa.bench.command;

import io.balsa.raft.internal.storage.log.RuntimeFlags;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The flags of the JVMs that are measured. They stand for applications, so a product gets only those that its own
 * documents ask for. Native access or {@code sun.misc.Unsafe} would change how Netty allocates its buffers.
 */
final class ForkFlags {
    /** The launcher passes these to the harness. {@code --jvm} passes them to the forks. */
    private static final List<String> OF_THE_LAUNCHER =
            List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED");

    /** For the buffers and checksums of Agrona. */
    private static final List<String> OF_AERON = List.of(
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/java.util.zip=ALL-UNNAMED");

    private ForkFlags() {}

    /** The flags of this JVM that a fork inherits, such as those of {@code BALSA_JAVA_OPTS}. */
    static List<String> inherited() {
        return inherited(ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    static List<String> inherited(List<String> ofHarness) {
        return ofHarness.stream()
                .filter(flag -> !OF_THE_LAUNCHER.contains(flag))
                .toList();
    }

    /**
     * The flags of one trial.
     *
     * @param ofBenchmark those of its annotation, which opens the packages that any of its products needs
     */
    static List<String> of(List<String> ofBenchmark, Map<String, String> parameters) {
        List<String> flags = new ArrayList<>(ofBenchmark);
        flags.removeIf(flag -> flag.startsWith("--add-"));
        if (parameters.containsValue("balsa-chronicle") || parameters.containsValue("CHRONICLE")) {
            flags.addAll(RuntimeFlags.needed());
        }
        if (parameters.containsValue("aeron-cluster")) {
            flags.addAll(OF_AERON);
        }
        return List.copyOf(flags);
    }
}
