package io.balsa.server.command.supervision;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.server.command.shared.Output;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Ends the zombies of a container whose first process is this one. The first process becomes the parent of each process whose own parent has
 * ended. A JVM waits only for the children that it has started, so the others would stay as zombies until no process can begin any more.
 */
public final class Orphans {
    private static final long FIRST_PROCESS = 1;
    private static final int WITHOUT_WAITING = 1; // WNOHANG
    private static final long PERIOD_MILLIS = 500;

    private final ScheduledExecutorService thread;
    private final long command;
    private final Output output;
    private Set<Long> zombies = Set.of();

    private Orphans(ScheduledExecutorService thread, long command, Output output) {
        this.thread = thread;
        this.command = command;
        this.output = output;
    }

    /**
     * Looks for zombies from now on, until this process ends, if this is the first process.
     *
     * @param command the process that this one has started and waits for
     */
    @SuppressWarnings("FutureReturnValueIgnored")
    public static void reapIfFirstProcess(long command, Output output) {
        if (ProcessHandle.current().pid() == FIRST_PROCESS) {
            Orphans orphans = new Orphans(new SchedulingPool("balsa-orphans"), command, output);
            orphans.thread.scheduleWithFixedDelay(orphans::reap, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The JVM itself takes the exit codes of its children, which it does at once. So only what was a zombie before is an orphan. */
    private void reap() {
        Set<Long> present = ProcessHandle.current()
                .children()
                .map(ProcessHandle::pid)
                .filter(pid -> pid != command && ProcessStates.isZombie(pid))
                .collect(Collectors.toSet());
        try {
            present.stream()
                    .filter(zombies::contains)
                    .forEach(pid -> LibC.waitpid(pid.intValue(), Pointer.NULL, WITHOUT_WAITING));
            zombies = present;
        } catch (LinkageError noNativeCode) {
            output.note(
                    "ended processes stay as zombies, because this is process 1 and may load no native code; start the container"
                            + " with docker run --init, or set shareProcessNamespace: true in the pod");
            thread.shutdown();
        }
    }

    private static final class LibC {
        static {
            Native.register(LibC.class, NativeLibrary.getProcess());
        }

        static native int waitpid(int pid, Pointer status, int options);
    }
}
