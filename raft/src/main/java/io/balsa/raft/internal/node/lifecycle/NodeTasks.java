package io.balsa.raft.internal.node.lifecycle;

import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** The tasks of one node, which are started together and stopped together. */
public final class NodeTasks {
    private record Entry(Task task, TaskSlot slot) {}

    private final List<Entry> entries = new ArrayList<>();

    /**
     * Adds a task.
     *
     * @param slot runs it
     * @param maker makes it; the slot is its signal
     */
    public <T extends Task> T add(TaskSlot slot, Function<TaskSlot, T> maker) {
        T task = maker.apply(slot);
        entries.add(new Entry(task, slot));
        return task;
    }

    public void start(Consumer<Throwable> onFailure) {
        entries.forEach(entry -> entry.slot.start(entry.task, onFailure));
    }

    public void stop() {
        entries.forEach(entry -> entry.slot.stop());
    }

    /**
     * Waits for all tasks to end.
     *
     * @param millis at most this long in all
     * @return whether all have ended and the caller runs in none of them
     */
    public boolean join(long millis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean ended = true;
        boolean interrupted = false;
        for (Entry entry : entries) {
            try {
                long left = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
                ended &= entry.slot.join(left) && !entry.slot.isCurrent();
            } catch (InterruptedException interruption) {
                interrupted = true;
                ended = false;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return ended;
    }
}
