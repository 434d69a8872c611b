package io.balsa.raft.internal.platform.pools;

/** A task with the mark {@link Urgent}. Not a record, since queues must tell two of them apart. */
final class UrgentTask implements Runnable, Urgent {
    private final Runnable task;

    UrgentTask(Runnable task) {
        this.task = task;
    }

    @Override
    public void run() {
        task.run();
    }
}
