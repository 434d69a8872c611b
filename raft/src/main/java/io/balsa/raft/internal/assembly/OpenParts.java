package io.balsa.raft.internal.assembly;

import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.port.NodeServices;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The open parts of an object, such as a node. {@link #close} closes each of them once, in the reverse order. */
public final class OpenParts implements AutoCloseable {
    private static final Log LOG = Log.of(OpenParts.class);

    private final String owner;
    private final Deque<Part> parts = new ArrayDeque<>();
    /** Held while parts are being closed, so that a second caller of {@link #close} waits for that. */
    private final Object closing = new Object();

    private boolean isClosed;
    private Optional<NodeServices> services = Optional.empty();

    private record Part(String name, AutoCloseable closeable) {}

    /** @param owner the name of the object in messages, such as "node n1" */
    public OpenParts(String owner) {
        this.owner = owner;
    }

    /** Creates an object from parts. If that fails, the parts that it has are closed. */
    public static <T> T create(String owner, Function<OpenParts, T> creation) {
        OpenParts parts = new OpenParts(owner);
        boolean isCreated = false;
        try {
            T created = creation.apply(parts);
            isCreated = true;
            return created;
        } finally {
            if (!isCreated) {
                parts.close();
            }
        }
    }

    /**
     * Adds a part. It is closed before the parts that were added earlier.
     *
     * @throws IllegalStateException if another thread has already closed all parts; this part is then closed too
     */
    public <T extends AutoCloseable> T keep(String name, T part) {
        if (!add(new Part(name, part))) {
            close(new Part(name, part));
            throw new IllegalStateException(owner + " is closed");
        }
        return part;
    }

    private synchronized boolean add(Part part) {
        if (!isClosed) {
            parts.push(part);
            report(part);
        }
        return !isClosed;
    }

    /** Registers the parts that are background tasks, now and later, so that their failures become warnings. */
    public synchronized void reportTasksTo(NodeServices ofNode) {
        services = Optional.of(ofNode);
        parts.forEach(this::report);
    }

    private void report(Part part) {
        if (part.closeable() instanceof FallibleTask task) {
            services.ifPresent(ofNode -> ofNode.register(FallibleTask.PREFIX + part.name(), task));
        }
    }

    /** Removes parts that another owner will close. */
    public synchronized void release(Predicate<AutoCloseable> those) {
        parts.removeIf(part -> those.test(part.closeable()));
    }

    private synchronized Part next() {
        isClosed = true;
        return parts.poll();
    }

    /** Closes the parts that were added after the one with this name, and leaves the others to {@link #close}. */
    public void closeAfter(String name) {
        synchronized (closing) {
            for (Part part = nextAfter(name); part != null; part = nextAfter(name)) {
                close(part);
            }
        }
    }

    private synchronized Part nextAfter(String name) {
        return parts.isEmpty() || parts.peek().name().equals(name) ? null : parts.poll();
    }

    /** Returns when all parts are closed, even if another thread closes them. */
    @Override
    public void close() {
        synchronized (closing) {
            for (Part part = next(); part != null; part = next()) {
                try {
                    close(part);
                } catch (Error failure) {
                    // The other parts include the lock of the data directory.
                    close();
                    throw failure;
                }
            }
        }
    }

    private void close(Part part) {
        try {
            part.closeable().close();
        } catch (Exception e) {
            LOG.warn("{}: closing its {} failed", owner, part.name(), e);
        }
    }
}
