package io.balsa.raft.internal.platform.pools;

/**
 * Keeps applications that share Balsa's classes apart. A thread that they share has Balsa's own class loader as its
 * context, and runs each task with that of the thread that submitted it.
 */
public final class ContextLoaders {
    private static final ClassLoader OWN = ContextLoaders.class.getClassLoader();

    private ContextLoaders() {}

    /** Takes the loader of the application that happened to create a thread away from it. */
    public static Thread neutral(Thread thread) {
        thread.setContextClassLoader(OWN);
        return thread;
    }

    /** Binds a task for a {@link #neutral} thread to the caller's loader, if that knows more classes than Balsa's. */
    public static Runnable carry(Runnable task) {
        ClassLoader callers = Thread.currentThread().getContextClassLoader();
        if (isOwnOrParent(callers)) {
            return task;
        }
        return Urgent.like(task, () -> {
            Thread thread = Thread.currentThread();
            ClassLoader before = thread.getContextClassLoader();
            thread.setContextClassLoader(callers);
            try {
                task.run();
            } finally {
                thread.setContextClassLoader(before);
            }
        });
    }

    private static boolean isOwnOrParent(ClassLoader loader) {
        for (ClassLoader own = OWN; own != null; own = own.getParent()) {
            if (own.equals(loader)) {
                return true;
            }
        }
        return loader == null;
    }
}
