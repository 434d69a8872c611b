package io.balsa.raft.internal.platform.threads;

/** Tells a {@link Task} that there is work for it. Thread-safe. */
@FunctionalInterface
public interface Signal {
    /**
     * Gives the task another turn soon. Publish the work before you call this, since the task looks for work at each turn. Cheap
     * while the task has turns anyway. A signal that comes before the task is started counts as well.
     */
    void signal();
}
