package io.balsa.server.command;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The processes of a job: its command, each process that has inherited the job's environment variable, and their
 * descendants.
 *
 * <p>The variable's name is random, so no other process has it, and a nested job has those of all enclosing jobs.
 * Unlike a process group, it survives {@code setsid}, and leaves the terminal to the job. Only Linux shows the
 * environment of other processes.
 */
final class JobProcesses {
    private static final long KILL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final String variable = "BALSA_JOB_" + UUID.randomUUID().toString().replace("-", "");
    private final String mark = variable + "=1";
    private final boolean usesProc;
    private final Optional<JobGuard> guard;

    /** The result of the last search. They stay in the job, whatever becomes of their parents. Guarded by this. */
    private List<ProcessHandle> known = List.of();

    /**
     * Starts the guard of a job that has no process yet.
     *
     * @param usesProc whether {@code /proc} describes the processes
     * @param onUnguarded gets the reason if a system other than Windows can't run the guard
     */
    JobProcesses(boolean usesProc, Consumer<String> onUnguarded) {
        this.usesProc = usesProc;
        this.guard = PlatformFiles.IS_WINDOWS ? Optional.empty() : startGuard(onUnguarded);
    }

    private Optional<JobGuard> startGuard(Consumer<String> onUnguarded) {
        if (ProcessStates.isProcForeign()) {
            onUnguarded.accept("/proc belongs to another PID namespace");
            return Optional.empty();
        }
        try {
            return Optional.of(JobGuard.start(mark, usesProc));
        } catch (IOException e) {
            onUnguarded.accept(e.getMessage());
            return Optional.empty();
        }
    }

    /** What the command's environment must have. */
    Map<String, String> environment() {
        return Map.of(variable, "1");
    }

    /** Whether {@link #find} also finds a process whose parent has exited since the last search. */
    boolean findsOrphans() {
        return usesProc;
    }

    synchronized void setCommand(ProcessHandle command) {
        remember(List.of(command));
    }

    /** The processes that run now. It reads all processes of the system. */
    synchronized List<ProcessHandle> find() {
        List<ProcessHandle> found = search();
        // One search can miss a process that forks and exits meanwhile.
        remember(found.isEmpty() ? search() : found);
        return known;
    }

    private void remember(List<ProcessHandle> processes) {
        if (!processes.equals(known)) {
            known = processes;
            guard.ifPresent(each -> each.track(processes));
        }
    }

    private List<ProcessHandle> search() {
        return running(usesProc ? searchProc() : searchDescendants());
    }

    private Set<ProcessHandle> searchProc() {
        long ownStartTicks = ProcessStates.stat(ProcessHandle.current().pid())
                .map(ProcessStates.Stat::startTicks)
                .orElse(0L);
        Set<ProcessHandle> found = new LinkedHashSet<>(running(known));
        Map<Long, List<ProcessHandle>> children = new HashMap<>();
        // A handle has its process's start time, so it never signals a later process with the same ID.
        ProcessHandle.allProcesses().forEach(process -> ProcessStates.stat(process.pid())
                .filter(stat -> stat.startTicks() >= ownStartTicks)
                .ifPresent(stat -> {
                    children.computeIfAbsent(stat.parent(), parent -> new ArrayList<>())
                            .add(process);
                    if (!found.contains(process) && ProcessStates.hasVariable(stat, mark)) {
                        found.add(process);
                    }
                }));
        Queue<ProcessHandle> parents = new ArrayDeque<>(found);
        for (ProcessHandle parent = parents.poll(); parent != null; parent = parents.poll()) {
            children.getOrDefault(parent.pid(), List.of()).stream()
                    .filter(found::add)
                    .forEach(parents::add);
        }
        return found;
    }

    private Set<ProcessHandle> searchDescendants() {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (ProcessHandle root : known) {
            // The ID of a process that has exited may belong to another one by now.
            if (root.isAlive() && found.add(root)) {
                root.descendants().forEach(found::add);
            }
        }
        return found;
    }

    /** Sends SIGKILL, and returns when each process that this user may signal has exited. */
    void kill() {
        // The guard goes first, since Java can't stop a process from forking during a search.
        guard.ifPresent(JobGuard::killJob);
        while (killEach(find())) {
            LockSupport.parkNanos(KILL_POLL_NANOS);
        }
    }

    private static boolean killEach(List<ProcessHandle> processes) {
        boolean hasSignalled = false;
        for (ProcessHandle process : processes) {
            hasSignalled |= process.destroyForcibly();
        }
        return hasSignalled;
    }

    /** Lets the remaining processes outlive this one. */
    void detach() {
        guard.ifPresent(JobGuard::dismiss);
    }

    static List<ProcessHandle> running(Collection<ProcessHandle> processes) {
        return processes.stream().filter(JobProcesses::isRunning).toList();
    }

    /** Java counts a zombie as alive, and the first process of a container may never reap it. */
    static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !ProcessStates.isZombie(process.pid());
    }
}
