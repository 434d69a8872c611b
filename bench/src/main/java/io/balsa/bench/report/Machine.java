package io.balsa.bench.report;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The machine of a run. Made when the run begins, for the load before it counts. */
public final class Machine {
    private static final Logger LOG = LoggerFactory.getLogger(Machine.class);
    private static final long LOAD_SAMPLE_NANOS = 500_000_000;

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final int cores = system.getAvailableProcessors();
    private final double load = coresUsedByOthers();
    private final String before = processorTime();

    /**
     * Its hardware and software, and why figures since then say little, if they do.
     *
     * @param data the directory that nodes write to
     */
    public String describe(Path data) throws IOException {
        return String.format(
                        Locale.ROOT,
                        "%s, %d cores, %.1f GiB, %s %s, %s, JDK %s; commit %s. %s",
                        line("/proc/cpuinfo", "model name").replaceFirst(".*: ", ""),
                        cores,
                        system.getTotalMemorySize() / (double) (1 << 30),
                        system.getName(),
                        system.getVersion(),
                        Files.getFileStore(Files.createDirectories(data)).type(),
                        System.getProperty("java.version"),
                        commit(data),
                        String.join(" ", warnings(load, cores, stolen(before, processorTime()))))
                .strip();
    }

    /** The load average would still show the build or the run before this one. */
    private double coresUsedByOthers() {
        String first = processorTime();
        long ownNanos = system.getProcessCpuTime();
        LockSupport.parkNanos(LOAD_SAMPLE_NANOS);
        double own = (double) (system.getProcessCpuTime() - ownNanos) / LOAD_SAMPLE_NANOS;
        return first.isEmpty() ? system.getSystemLoadAverage() : cores * busy(first, processorTime()) - own;
    }

    static List<String> warnings(double load, int cores, double stolen) {
        List<String> warnings = new ArrayList<>();
        if (load > 0.3 * cores) {
            warnings.add("The machine was busy when the run began: a load of " + Estimate.number(load) + " on " + cores
                    + " cores. Don't quote these figures.");
        }
        if (stolen > 0.03) {
            warnings.add("Other machines on the same host took " + percent(stolen)
                    + " of the processors' time during the run. Don't quote these figures.");
        }
        return warnings;
    }

    private static String percent(double share) {
        return Double.isNaN(share) ? "unknown" : String.format(Locale.ROOT, "%.0f%%", 100 * share);
    }

    private static String processorTime() {
        return line("/proc/stat", "cpu ");
    }

    /**
     * Which part of the processors' time other machines on the same host took, from 0 to 1; NaN where the system does not tell.
     *
     * @param before the time in each state since the machine's start, as Linux writes it
     * @param after the same, later
     */
    static double stolen(String before, String after) {
        return share(before, after, 8, 8);
    }

    /** Likewise, the share that the processes of this machine used. */
    static double busy(String before, String after) {
        return share(before, after, 1, 3);
    }

    private static double share(String before, String after, int firstState, int lastState) {
        // user, nice, system, idle, iowait, irq, softirq, steal; what follows is part of the first two.
        int states = 8;
        String[] first = before.split("\\s+", -1);
        String[] last = after.split("\\s+", -1);
        if (first.length <= states) {
            return Double.NaN;
        }
        IntToLongFunction ticks = state -> Long.parseLong(last[state]) - Long.parseLong(first[state]);
        return (double) IntStream.rangeClosed(firstState, lastState)
                        .mapToLong(ticks)
                        .sum()
                / IntStream.rangeClosed(1, states).mapToLong(ticks).sum();
    }

    /** The first that begins like this; empty where the system has no such file. */
    private static String line(String file, String start) {
        try (Stream<String> lines = Files.lines(Path.of(file))) {
            return lines.filter(line -> line.startsWith(start)).findFirst().orElse("");
        } catch (IOException e) {
            LOG.debug("can't read {}", file, e);
            return "";
        }
    }

    /** What Balsa was built from, as git tells. */
    private static String commit(Path directory) {
        String[] command = {"git", "describe", "--always", "--abbrev=8", "--exclude=*", "--dirty=, with changes"};
        try {
            Process git = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String commit = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return commit.isEmpty() ? "unknown: not in a git tree" : commit;
        } catch (IOException e) {
            LOG.debug("can't run git", e);
            return "unknown: git is not installed";
        }
    }
}
