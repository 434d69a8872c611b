package io.balsa.server.command.supervision;

import io.balsa.server.command.supervision.ProcessStates.Stat;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which processes of a job must exit before the lock is released. The others are daemons.
 *
 * <ul>
 *   <li>After a normal exit, none must.
 *   <li>If only the exit code tells of a signal, all must, except sessions that have no process in the command's tree.
 *   <li>If this process got a signal, all must. But exit code 0 spares sessions whose processes all began after it.
 *   <li>If the lock is lost, all must.
 * </ul>
 *
 * <p>Only Linux shows sessions, so the exceptions apply nowhere else. Thread-safe.
 */
final class StopScope {
    private static final int MIN_SIGNAL_CODE = 129;
    private static final int MAX_SIGNAL_CODE = 192;

    /** A job may react to a signal to the whole group before this JVM gets its own copy. */
    private static final long SIGNAL_DELAY_TICKS = 10;

    private final Predicate<ProcessHandle> isInTree;

    /** The sessions that are not spared. Each stays here, since its processes may leave orphans. Guarded by this. */
    private final Set<Long> workSessions = new HashSet<>();

    /** A process that began before this tick is not spared. Empty until the job is told to stop. Guarded by this. */
    private Optional<Long> stopTicks = Optional.empty();

    /**
     * The scope of a command that has just started.
     *
     * @param isInTree whether a process descended from the command until its exit
     */
    StopScope(long command, Predicate<ProcessHandle> isInTree) {
        this.isInTree = isInTree;
        ProcessStates.stat(ProcessHandle.current().pid()).ifPresent(own -> workSessions.add(own.session()));
        // The command may start a session of its own, which then has its ID.
        workSessions.add(command);
    }

    /**
     * Notes a signal to this process. The caller must be the thread that the JVM has started for it, whose start is the
     * earliest record of the signal.
     *
     * @param job the processes that run now
     */
    synchronized void onSignal(List<ProcessHandle> job) {
        if (stopTicks.isEmpty()) {
            stopTicks = Optional.of(ProcessStates.threadStartTicks()
                    .map(ticks -> ticks - SIGNAL_DELAY_TICKS)
                    .orElse(Long.MAX_VALUE));
        }
        addSessions(job, this::beganBeforeStop);
    }

    synchronized void onLockLost() {
        stopTicks = Optional.of(Long.MAX_VALUE);
    }

    /** Whether this process got a signal, or lost the lock. */
    synchronized boolean isToldToStop() {
        return stopTicks.isPresent();
    }

    /**
     * The processes that must exit.
     *
     * @param job the processes that run now
     * @param exitCode empty while the command runs
     */
    synchronized List<ProcessHandle> select(List<ProcessHandle> job, OptionalInt exitCode) {
        if (exitCode.isEmpty()) {
            return job;
        }
        int code = exitCode.getAsInt();
        if (isToldToStop()) {
            return code == 0 ? inWorkSessions(job, this::beganBeforeStop) : job;
        }
        return code >= MIN_SIGNAL_CODE && code <= MAX_SIGNAL_CODE ? inWorkSessions(job, isInTree) : List.of();
    }

    private synchronized boolean beganBeforeStop(ProcessHandle process) {
        long ticks = stopTicks.orElseThrow();
        return ProcessStates.stat(process.pid())
                .filter(stat -> stat.startTicks() < ticks)
                .isPresent();
    }

    private List<ProcessHandle> inWorkSessions(List<ProcessHandle> job, Predicate<ProcessHandle> isWork) {
        addSessions(job, isWork);
        return job.stream()
                .filter(process -> session(process).map(workSessions::contains).orElse(true))
                .toList();
    }

    private void addSessions(List<ProcessHandle> job, Predicate<ProcessHandle> isWork) {
        job.stream().filter(isWork).forEach(process -> session(process).ifPresent(workSessions::add));
    }

    private static Optional<Long> session(ProcessHandle process) {
        return ProcessStates.stat(process.pid()).map(Stat::session);
    }
}
