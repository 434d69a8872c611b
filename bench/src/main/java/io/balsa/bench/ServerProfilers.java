package io.balsa.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.openjdk.jmh.runner.options.Options;

/** Extends JMH's profilers {@code gc}, {@code jfr} and {@code async}, which see only the benchmark's JVM, to the servers' JVMs. */
public final class ServerProfilers {
    private static final String PROPERTY = "balsa.bench.prof.";
    private static final List<String> NAMES = List.of("gc", "jfr", "async");
    private static final Pattern THREAD = Pattern.compile("allocated=(\\d+)([BKMG]) .* nid=(\\w+)");

    private final Map<ProcessHandle, Map<String, Long>> allocated = new HashMap<>();
    private final String trial;

    /** Starts the requested profilers in those servers that are JVMs. */
    ServerProfilers(List<ProcessHandle> servers, String trial) throws IOException {
        this.trial = trial;
        for (ProcessHandle server : servers) {
            if (server.info().command().orElse("").endsWith("/java")) {
                if (isRequested("jfr")) {
                    jcmd(server, "JFR.start", "name=bench", "settings=" + option("jfr", "configName", "profile"));
                }
                if (isRequested("async")) {
                    async(server, "start,event=" + option("async", "event", "cpu"));
                }
                allocated.put(server, allocatedBytes(server));
            }
        }
    }

    /** The flags to append for a fork: the user's own, and those that pass on the profilers. */
    public static List<String> forkFlags(Options jmh) {
        List<String> flags = new ArrayList<>(jmh.getJvmArgsAppend().orElse(List.of()));
        jmh.getProfilers().stream()
                .filter(profiler -> NAMES.contains(profiler.getKlass()))
                .forEach(profiler -> flags.add("-D" + PROPERTY + profiler.getKlass() + "=" + profiler.getOpts()));
        return flags;
    }

    /** Flags for a server, without which a profile charges time to the wrong methods. */
    public static String serverFlags() {
        return isRequested("jfr") || isRequested("async")
                ? " -XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints"
                : "";
    }

    static boolean isRequested(String profiler) {
        return System.getProperty(PROPERTY + profiler) != null;
    }

    static boolean isAnyRequested() {
        return NAMES.stream().anyMatch(ServerProfilers::isRequested);
    }

    /** Writes a server's profiles beside JMH's own, and returns the bytes that it has allocated, or 0 if they were not counted. */
    long stop(ProcessHandle server, String name) throws IOException {
        Map<String, Long> before = allocated.get(server);
        if (before == null) {
            return 0;
        }
        long bytes = allocatedBytes(server).entrySet().stream()
                .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                .sum();
        if (isRequested("jfr")) {
            jcmd(server, "JFR.stop", "name=bench", "filename=\"" + file("jfr", name + ".jfr") + '"');
        }
        if (isRequested("async")) {
            async(server, "stop,file=" + file("async", name + ".html"));
        }
        return bytes;
    }

    private Path file(String profiler, String name) throws IOException {
        return Files.createDirectories(Path.of(option(profiler, "dir", "."), trial))
                .resolve(name)
                .toAbsolutePath();
    }

    private static String option(String profiler, String name, String fallback) {
        Matcher value = Pattern.compile("(?:^|;)" + name + "=([^;]+)").matcher(System.getProperty(PROPERTY + profiler));
        return value.find() ? value.group(1) : fallback;
    }

    private static void async(ProcessHandle server, String command) throws IOException {
        String library = option("async", "libPath", System.mapLibraryName("asyncProfiler"));
        String output = jcmd(server, "JVMTI.agent_load", '"' + library + '"', '"' + command + '"');
        if (!output.contains("return code: 0")) {
            throw new IOException("async-profiler failed in a server; check libPath, or try event=itimer: " + output);
        }
    }

    private static Map<String, Long> allocatedBytes(ProcessHandle server) throws IOException {
        return isRequested("gc") ? allocatedBytes(jcmd(server, "Thread.print", "-e")) : Map.of();
    }

    /** Per thread of an extended thread dump, which has at least three digits of each figure. */
    static Map<String, Long> allocatedBytes(String dump) {
        Map<String, Long> bytes = new HashMap<>();
        Matcher thread = THREAD.matcher(dump);
        while (thread.find()) {
            bytes.put(thread.group(3), Long.parseLong(thread.group(1)) << (10 * "BKMG".indexOf(thread.group(2))));
        }
        return bytes;
    }

    private static String jcmd(ProcessHandle server, String... arguments) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<String> command =
                new ArrayList<>(List.of(jcmd, "-J-XX:TieredStopAtLevel=1", String.valueOf(server.pid())));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }
}
