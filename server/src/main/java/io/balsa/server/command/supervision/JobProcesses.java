package io.balsa.server.command.supervision;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.server.command.supervision.ProcessStates.Stat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The processes of a job: its command, each process that has inherited the job's environment variable, and their
 * descendants.
 *
 * <p>The variable's name is random, so no other process has it, and a nested job has those of all enclosing jobs.
 * Unlike a process group, it survives {@code setsid}, and leaves the terminal to the job. Only Linux shows the
 * environment of other processes. A process overwrites the variable when it sets its title, so the job is also
 * {@linkplain #follow followed} while it runs.
 */
public final class JobProcesses {
    private static final long KILL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Beyond this many new IDs, listing all processes is cheaper than trying each ID. */
    private static final int MAX_TRIED_IDS = 1_000;

    /** A process has its ID shortly before {@code /proc} shows it, so the last few IDs are tried again. */
    private static final int RETRIED_IDS = 4;

    private final String variable = "BALSA_JOB_" + UUID.randomUUID().toString().replace("-", "");
    private final String mark = variable + "=1";
    private final long ownStartTicks = ProcessStates.stat(
                    ProcessHandle.current().pid())
            .map(Stat::startTicks)
            .orElse(0L);
    private final boolean usesProc;
    private final Optional<JobGuard> guard;

    /**
     * The processes found so far, with their start in ticks. They stay in the job, whatever becomes of their parents.
     * A handle has its process's start time, so it never signals a later process with the same ID. Guarded by this.
     */
    private final Map<ProcessHandle, Long> known = new LinkedHashMap<>();

    /** The known processes that were seen as the command's children. Guarded by this. */
    private final Set<ProcessHandle> commandChildren = new HashSet<>();

    /** The IDs that the last search saw, which {@link #follow} does not read again. Guarded by this. */
    private Set<Long> examined = Set.of();

    /** The system's last ID at the last search; 0 if the system does not tell. Guarded by this. */
    private long lastId = ProcessStates.lastId();

    /** The command's ID; 0 before it starts. Guarded by this. */
    private long command;

    /**
     * Starts the guard of a job that has no process yet.
     *
     * @param usesProc whether {@code /proc} describes the processes
     * @param onUnguarded gets the reason if a system other than Windows can't run the guard
     */
    public JobProcesses(boolean usesProc, Consumer<String> onUnguarded) {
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

    synchronized void setCommand(ProcessHandle process) {
        command = process.pid();
        if (command <= lastId || command > ProcessStates.lastId()) {
            // Some sandboxes make the number up.
            lastId = 0;
        }
        known.put(process, ProcessStates.stat(command).map(Stat::startTicks).orElse(-1L));
        guard.ifPresent(each -> each.track(known));
    }

    /** Adds the processes that have started since the last search. On Linux, it reads the files of no others. */
    synchronized void follow() {
        search(this::recentIds);
    }

    /** The system gives out IDs in ascending order, until it wraps around. */
    private List<Long> recentIds() {
        long previous = lastId;
        lastId = previous == 0 ? 0 : ProcessStates.lastId();
        if (lastId == 0 || lastId < previous || lastId - previous > MAX_TRIED_IDS) {
            return ProcessStates.list();
        }
        List<Long> ids = new ArrayList<>();
        for (long id = previous - RETRIED_IDS + 1; id <= lastId; id++) {
            if (ProcessStates.exists(id)) {
                ids.add(id);
            }
        }
        return ids;
    }

    /** The processes that run now. It reads all processes of the system. */
    synchronized List<ProcessHandle> find() {
        List<ProcessHandle> found = searchAll();
        // One search can miss a process that forks and exits meanwhile.
        return found.isEmpty() ? searchAll() : found;
    }

    private List<ProcessHandle> searchAll() {
        examined = Set.of();
        search(ProcessStates::list);
        return running(known.keySet());
    }

    private void search(Supplier<List<Long>> candidates) {
        if (usesProc ? searchProc(candidates.get()) : searchDescendants()) {
            known.keySet().removeIf(process -> usesProc && !ProcessStates.exists(process.pid()));
            commandChildren.retainAll(known.keySet());
            guard.ifPresent(each -> each.track(known));
        }
    }

    /** Returns whether the job has gained a process. */
    private boolean searchProc(List<Long> ids) {
        List<Stat> young = new ArrayList<>();
        for (long id : ids) {
            if (!examined.contains(id)) {
                ProcessStates.stat(id)
                        .filter(stat -> !stat.isThread() && stat.startTicks() >= ownStartTicks)
                        .ifPresent(young::add);
            }
        }
        examined = new HashSet<>(ids);
        return !young.isEmpty() && adopt(young);
    }

    /** Adds each process that has the variable, or whose parent belongs to the job. Returns whether any is new. */
    private boolean adopt(List<Stat> young) {
        Map<Long, ProcessHandle> byId = new HashMap<>();
        known.keySet().forEach(process -> byId.put(process.pid(), process));
        Map<Long, List<Stat>> children = new HashMap<>();
        Queue<Stat> found = new ArrayDeque<>();
        for (Stat stat : young) {
            ProcessHandle parent = byId.get(stat.parent());
            // The ID of a process that has exited may belong to another one by now.
            if ((parent != null && parent.isAlive()) || ProcessStates.hasVariable(stat, mark)) {
                found.add(stat);
            } else {
                children.computeIfAbsent(stat.parent(), id -> new ArrayList<>()).add(stat);
            }
        }
        int before = known.size();
        for (Stat stat = found.poll(); stat != null; stat = found.poll()) {
            add(stat);
            found.addAll(Objects.requireNonNullElse(children.remove(stat.pid()), List.of()));
        }
        return known.size() > before;
    }

    private void add(Stat stat) {
        ProcessHandle.of(stat.pid()).ifPresent(process -> {
            known.put(process, stat.startTicks());
            if (stat.parent() == command) {
                commandChildren.add(process);
            }
        });
    }

    /** Returns whether the job has gained a process. */
    private boolean searchDescendants() {
        // The ID of a process that has exited may belong to another one by now.
        known.keySet().removeIf(process -> !process.isAlive());
        Set<ProcessHandle> found = new LinkedHashSet<>();
        for (ProcessHandle root : known.keySet()) {
            if (found.add(root)) {
                root.descendants().forEach(found::add);
            }
        }
        int before = known.size();
        found.forEach(process -> known.put(process, -1L));
        return known.size() > before;
    }

    /** Whether a process is, or descends from, a child of the command. That still holds after the command's exit. */
    synchronized boolean isInTree(ProcessHandle process) {
        return commandChildren.contains(process)
                || process.parent()
                        .filter(known::containsKey)
                        .filter(this::isInTree)
                        .isPresent();
    }

    /** Makes the guard kill the job when this time is over, unless it is extended. */
    public void extendDeadline(Supplier<Duration> timeLeft) {
        guard.ifPresent(each -> each.extendDeadline(timeLeft));
    }

    /** Whether the guard has killed the job at its deadline. */
    public boolean hasExpired() {
        return guard.filter(JobGuard::hasExpired).isPresent();
    }

    /**
     * Sends SIGKILL, and returns when each process that this user may signal has exited.
     *
     * @param selection chooses from the job's processes
     */
    void kill(UnaryOperator<List<ProcessHandle>> selection) {
        // The guard goes first, since Java can't stop a process from forking during a search. It spares none.
        List<ProcessHandle> last = lastFound();
        if (selection.apply(last).equals(last)) {
            guard.ifPresent(JobGuard::killJob);
        }
        while (killEach(selection.apply(find()))) {
            LockSupport.parkNanos(KILL_POLL_NANOS);
        }
    }

    private synchronized List<ProcessHandle> lastFound() {
        return running(known.keySet());
    }

    private static boolean killEach(List<ProcessHandle> processes) {
        boolean hasSignalled = false;
        for (ProcessHandle process : processes) {
            hasSignalled |= process.destroyForcibly();
        }
        return hasSignalled;
    }

    /** Lets the remaining processes outlive this one. */
    public void detach() {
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
