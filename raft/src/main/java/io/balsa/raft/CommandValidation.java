package io.balsa.raft;

import io.balsa.raft.logging.Log;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.sessions.SessionCommand;
import io.balsa.raft.threads.Task;
import io.balsa.raft.threads.TaskSlot;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lets the application reject commands before they reach the node. It is application code, so it runs on a thread of its own, and the commands keep
 * their order. Thread-safe.
 */
final class CommandValidation implements RaftService, Task, AutoCloseable {
    private static final Log LOG = Log.of(CommandValidation.class);
    private static final long CLOSE_MILLIS = 30_000;
    private static final ClientResponse CLOSED = new ClientResponse.Unavailable("the node was closed");

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Pending(ClientRequest.Propose command, CompletableFuture<ClientResponse> response) {}

    private final RaftService node;
    private final Consumer<byte[]> validator;
    private final RaftOptions options;
    private final TaskSlot slot;

    // The last command whose validation was slow, and its verdict. Its client has probably sent copies meanwhile.
    private byte[] slowCommand = new byte[0];
    private Optional<ClientResponse> slowRejection = Optional.empty();

    // Guarded by this.
    private final Queue<Pending> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean isClosed;

    private CommandValidation(RaftService node, Consumer<byte[]> validator, RaftOptions options, TaskSlot slot) {
        this.node = node;
        this.validator = validator;
        this.options = options;
        this.slot = slot;
    }

    static CommandValidation before(RaftService node, Consumer<byte[]> validator, RaftOptions options, TaskSlot slot) {
        CommandValidation validation = new CommandValidation(node, validator, options, slot);
        slot.start(validation, failure -> LOG.error("commands can't be validated any more", failure));
        return validation;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Propose command)
                || SessionCommand.applicationBytes(command.command()) > options.maxCommandBytes()) {
            return node.submit(request);
        }
        Pending pending = new Pending(command, new CompletableFuture<>());
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.completedFuture(CLOSED);
            }
            if (queue.size() >= options.maxPendingProposals() || queuedBytes >= options.maxUncommittedBytes()) {
                return CompletableFuture.completedFuture(new ClientResponse.Busy(
                        "too many commands wait for the validator (maxPendingProposals, maxUncommittedBytes)"));
            }
            queue.add(pending);
            queuedBytes += command.command().length;
        }
        slot.signal();
        return pending.response();
    }

    private synchronized Pending next() {
        Pending pending = queue.poll();
        queuedBytes -= pending == null ? 0 : pending.command().command().length;
        return pending;
    }

    @Override
    public int doWork() {
        Pending pending = next();
        if (pending == null) {
            return 0;
        }
        Optional<ClientResponse> rejection = validate(pending.command().command());
        if (rejection.isPresent()) {
            pending.response().complete(rejection.get());
        } else {
            CompletableFuture<?> unused = node.submit(pending.command()).thenAccept(pending.response()::complete);
        }
        return 1;
    }

    private Optional<ClientResponse> validate(byte[] payload) {
        if (SessionCommand.areCopies(payload, slowCommand)) {
            return slowRejection;
        }
        long startNanos = System.nanoTime();
        Optional<ClientResponse> rejection = Optional.empty();
        try {
            byte[] command = SessionCommand.applicationCommand(payload);
            if (command != null) {
                validator.accept(command);
            }
        } catch (Throwable failure) {
            // A poison command may cause an error too, such as a stack overflow.
            rejection = Optional.of(new ClientResponse.Invalid("the validator rejected it: " + failure));
        }
        if (System.nanoTime() - startNanos >= SLOW_NANOS) {
            slowCommand = payload;
            slowRejection = rejection;
        }
        return rejection;
    }

    @Override
    public long idleNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public void onClose() {
        synchronized (this) {
            isClosed = true;
        }
        for (Pending pending = next(); pending != null; pending = next()) {
            pending.response().complete(CLOSED);
        }
    }

    /** Waits for the validator as a node waits for its state. */
    @Override
    public void close() {
        slot.stop();
        onClose();
        try {
            slot.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
