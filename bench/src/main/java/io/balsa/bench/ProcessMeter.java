package io.balsa.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts from outside what one process uses from now on. A figure whose source is not available is left out. Figures per thread miss
 * the threads that exit in between.
 */
final class ProcessMeter {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessMeter.class);

    private static final Pattern COUNT = Pattern.compile("(?m)^(\\d+),,raw_syscalls:sys_enter");
    private static final String COMPILER_THREADS = "C[12] Compiler.*";
    /** The VM thread runs the serial part of each pause. */
    private static final String COLLECTOR_THREADS = "GC Thread.*|G1 .*|VM Thread";

    private final ProcessHandle process;
    private final Optional<Process> perf;
    private final Map<Task, Long> threads;
    private long readsAndWrites;
    private long cpuNanos;

    /** @param group the thread's name without numbers */
    private record Task(Path directory, String group) {}

    /** @param countsSystemCalls costs the process a little time */
    ProcessMeter(ProcessHandle process, boolean countsSystemCalls) throws IOException {
        this.process = process;
        this.perf = countsSystemCalls ? startPerf() : Optional.empty();
        this.threads = threadNanos(process);
        this.readsAndWrites = readsAndWrites();
        this.cpuNanos = cpuNanos(process);
    }

    /** Stops all counters but that of perf. The figures are valid again after {@link #resume()}. */
    void pause() throws IOException {
        cpuNanos -= cpuNanos(process);
        readsAndWrites -= readsAndWrites();
        threadNanos(process).forEach((task, nanos) -> threads.merge(task, -nanos, Long::sum));
    }

    void resume() throws IOException {
        threadNanos(process).forEach((task, nanos) -> threads.merge(task, nanos, Long::sum));
        readsAndWrites += readsAndWrites();
        cpuNanos += cpuNanos(process);
    }

    double cpuMicros() {
        return (cpuNanos(process) - cpuNanos) / 1e3;
    }

    /** CPU time per group of threads. */
    Map<String, Double> threadMicros() throws IOException {
        Map<String, Double> micros = new TreeMap<>();
        threadNanos(process)
                .forEach((task, nanos) ->
                        micros.merge(task.group(), (nanos - threads.getOrDefault(task, 0L)) / 1e3, Double::sum));
        return micros;
    }

    /** Stops counting system calls, and returns their numbers. */
    Map<String, Long> calls() throws IOException {
        Map<String, Long> calls = new TreeMap<>(Map.of("read and write calls", readsAndWrites() - readsAndWrites));
        if (perf.isPresent()) {
            perf.get().getOutputStream().close();
            Matcher count =
                    COUNT.matcher(new String(perf.get().getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
            if (count.find()) {
                calls.put("system calls", Long.parseLong(count.group(1)));
            }
        }
        return calls;
    }

    /** The CPU time of the JIT compilers so far; 0 except on Linux. */
    static double compilerSeconds(List<ProcessHandle> processes) throws IOException {
        long nanos = 0;
        for (ProcessHandle process : processes) {
            nanos += threadNanos(process).entrySet().stream()
                    .filter(thread -> thread.getKey().group().equals("JIT"))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }
        return nanos / 1e9;
    }

    static long cpuNanos(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    /** Counts until its input is closed. Its command runs, and prints a line, only once the counter is enabled. */
    private Optional<Process> startPerf() {
        try {
            Process started = new ProcessBuilder(
                            "perf",
                            "stat",
                            "-x,",
                            "--event=raw_syscalls:sys_enter",
                            "--pid=" + process.pid(),
                            "--",
                            "sh",
                            "-c",
                            "echo; cat")
                    .start();
            return started.getInputStream().read() < 0 ? Optional.empty() : Optional.of(started);
        } catch (IOException e) {
            LOG.debug("can't run perf", e);
            return Optional.empty();
        }
    }

    private static Map<Task, Long> threadNanos(ProcessHandle process) throws IOException {
        Map<Task, Long> nanos = new HashMap<>();
        Path tasks = Path.of("/proc/" + process.pid() + "/task");
        if (Files.isDirectory(tasks)) {
            try (Stream<Path> threads = Files.list(tasks)) {
                for (Path thread : threads.toList()) {
                    String group = read(thread.resolve("comm"))
                            .strip()
                            .replaceFirst(COMPILER_THREADS, "JIT")
                            .replaceFirst(COLLECTOR_THREADS, "GC")

                            // JMH does not escape brackets in the names in its JSON.
                            .replaceFirst("(-n)?[-.0-9 ]*([^-.\\w ].*)?$", "");
                    read(thread.resolve("schedstat"))
                            .lines()
                            .forEach(line -> nanos.put(new Task(thread, group), Long.parseLong(line.split(" ", 2)[0])));
                }
            }
        }
        return nanos;
    }

    private long readsAndWrites() {
        return read(Path.of("/proc/" + process.pid() + "/io"))
                .lines()
                .filter(line -> line.startsWith("sysc"))
                .mapToLong(line -> Long.parseLong(line.split(": ", 2)[1]))
                .sum();
    }

    /** Empty if the thread has ended, or the system has no such file. */
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            LOG.debug("can't read {}", file, e);
            return "";
        }
    }
}
