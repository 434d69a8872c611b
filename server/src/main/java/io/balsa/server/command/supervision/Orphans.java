package io.balsa.server.command.supervision;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.server.base.LibC;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Ends the zombies of a container whose first process is this one. The first process becomes the parent of each process whose own parent has
 * ended. A JVM waits only for the children that it has started, so the others would stay as zombies until no process can begin any more.
 */
public final class Orphans {
    private static final long FIRST_PROCESS = 1;
    private static final long PERIOD_MILLIS = 500;

    private final long command;
    private Set<Long> zombies = Set.of();

    private Orphans(long command) {
        this.command = command;
    }

    /**
     * Looks for zombies from now on, until this process ends, if this is the first process.
     *
     * @param command the process that this one has started and waits for
     */
    @SuppressWarnings("FutureReturnValueIgnored")
    public static void reapIfFirstProcess(long command) {
        if (ProcessHandle.current().pid() == FIRST_PROCESS) {
            Orphans orphans = new Orphans(command);
            new SchedulingPool("balsa-orphans")
                    .scheduleWithFixedDelay(orphans::reap, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The JVM itself takes the exit codes of its children, which it does at once. So only what was a zombie before is an orphan. */
    private void reap() {
        Set<Long> present = ProcessHandle.current()
                .children()
                .map(ProcessHandle::pid)
                .filter(pid -> pid != command && ProcessStates.isZombie(pid))
                .collect(Collectors.toSet());
        present.stream().filter(zombies::contains).forEach(Orphans::reapOne);
        zombies = present;
    }

    private static void reapOne(long pid) {
        try {
            LibC.reap(pid);
        } catch (IOException failure) {
            Log.of(Orphans.class).debug("can't reap an orphan", failure);
        }
    }
}
