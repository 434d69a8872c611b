package io.balsa.raft.internal.port;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep the process running. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** A factory for an executor. All its threads have the same name. */
    public static ThreadFactory named(String name) {
        return task -> create(name, task);
    }

    /** A thread that is not started yet. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
