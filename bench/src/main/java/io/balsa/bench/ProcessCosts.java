package io.balsa.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What an operation costs in this JVM and in each server that it has started, as {@link Findings} named {@code PROCESS: FIGURE}. */
public final class ProcessCosts {
    /** The finding for the CPU time of all processes together. */
    public static final String CPU = "CPU";

    /** The finding for the client's part of that time, if the servers are separate processes. */
    public static final String CLIENT_SHARE = "client's CPU";

    /** The finding for their CPU time during the turns of other products, in percent of one core. */
    public static final String IDLE = "idle CPU";

    private static final double MIN_THREAD_SHARE = 0.01;

    private final Map<ProcessHandle, ProcessMeter> meters = new LinkedHashMap<>();
    private final ServerProfilers profilers;
    private long idleCpuNanos;
    private long idleNanos;

    /** @param trial JMH's name for the directory of its profiles */
    ProcessCosts(String trial) throws IOException {
        List<ProcessHandle> processes = processes();
        profilers = new ServerProfilers(processes.subList(1, processes.size()), trial);
        for (ProcessHandle process : processes) {
            meters.put(process, new ProcessMeter(process, ServerProfilers.isRequested("gc")));
        }
    }

    /** This JVM, and then the servers. Each is the only child of a shell. */
    static List<ProcessHandle> processes() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), serversOf(self)).toList();
    }

    private static Stream<ProcessHandle> serversOf(ProcessHandle parent) {
        return parent.children()
                .flatMap(ProcessHandle::children)
                .flatMap(server -> Stream.concat(Stream.of(server), serversOf(server)));
    }

    /** Begins a wait for other products, whose costs are not charged to operations. */
    void pause() throws IOException {
        for (ProcessMeter meter : meters.values()) {
            meter.pause();
        }
        idleCpuNanos -= cpuNanos();
        idleNanos -= System.nanoTime();
    }

    void resume() throws IOException {
        idleNanos += System.nanoTime();
        idleCpuNanos += cpuNanos();
        // This JVM comes last, so that reading the servers' counters is not charged to it.
        List<ProcessMeter> paused = List.copyOf(meters.values());
        for (int i = paused.size() - 1; i >= 0; i--) {
            paused.get(i).resume();
        }
    }

    private long cpuNanos() {
        return meters.keySet().stream().mapToLong(ProcessMeter::cpuNanos).sum();
    }

    /** Numbers the servers by CPU time, so the first is normally the leader. */
    void report(long operations) throws IOException {
        Map<ProcessHandle, Double> micros = new HashMap<>();
        meters.forEach((process, meter) -> micros.put(process, meter.cpuMicros()));
        if (idleNanos > 0) {
            Findings.current().put(IDLE, 100.0 * idleCpuNanos / idleNanos, "%");
        }
        double total = micros.values().stream().mapToDouble(each -> each).sum();
        List<ProcessHandle> order = new ArrayList<>(meters.keySet());
        order.subList(1, order.size()).sort(Comparator.comparing(server -> -micros.get(server)));
        put(CPU, total / operations, "us/op");
        if (order.size() > 1) {
            put(CLIENT_SHARE, 100 * micros.get(order.get(0)) / total, "%");
        }
        for (int i = 0; i < order.size(); i++) {
            String name = i == 0 ? "application: " : "server " + i + ": ";
            ProcessMeter meter = meters.get(order.get(i));
            put(name + CPU, micros.get(order.get(i)) / operations, "us/op");
            meter.threadMicros().forEach((group, used) -> {
                if (used >= MIN_THREAD_SHARE * total || group.matches("JIT|GC")) {
                    put(name + "thread " + group, used / operations, "us/op");
                }
            });
            meter.calls().forEach((kind, count) -> put(name + kind, (double) count / operations, "per op"));
        }
        // Last, since the other counters would continue meanwhile.
        for (int i = 1; i < order.size(); i++) {
            put(
                    "server " + i + ": allocated",
                    (double) profilers.stop(order.get(i), "server-" + i) / operations,
                    "B/op");
        }
    }

    private static void put(String name, double value, String unit) {
        if (value > 0) {
            Findings.current().put(name, value, unit);
        }
    }
}
