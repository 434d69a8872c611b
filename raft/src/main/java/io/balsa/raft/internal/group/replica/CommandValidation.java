package io.balsa.raft.internal.group.replica;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.health.ValidatorProbe;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Lets the application reject commands before they reach the node. It is application code, so it runs on a thread of its own, and the commands keep
 * their order. Thread-safe.
 */
public final class CommandValidation implements RaftService, Task, AutoCloseable {
    private static final long CLOSE_MILLIS = 30_000;
    private static final ClientResponse CLOSED = new ClientResponse.Unavailable("the node was closed");

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final ClientResponse LEADERSHIP_ENDED = new ClientResponse.NotLeader(Optional.empty());

    /**
     * A run of commands, or a single one.
     *
     * @param next the node, or the service of the leadership to which the command is bound
     * @param single the response of a single command, which a change of leadership may complete early; null for a run
     */
    private record Pending(
            List<ClientRequest.Propose> commands,
            RaftService next,
            Responses responses,
            CompletableFuture<ClientResponse> single,
            long queuedNanos) {
        long bytes() {
            long bytes = 0;
            for (ClientRequest.Propose command : commands) {
                bytes += command.command().length;
            }
            return bytes;
        }

        void answerAll(ClientResponse response) {
            responses.take(0, Collections.nCopies(commands.size(), response));
        }
    }

    private record Probe(byte[] payload, long leaderNanos) {}

    private final Log logger = Log.ofReplica(CommandValidation.class);
    private final RaftService node;
    private final Consumer<byte[]> validator;
    private final Function<byte[], Optional<ClientResponse>> gate;
    private final RaftOptions options;
    private final TaskSlot slot;
    private final ValidatorProbe probes;
    private final AtomicReference<Probe> nextProbe = new AtomicReference<>();
    private long probeDueNanos = System.nanoTime();

    // The last command whose validation was slow, and its verdict. Its client has probably sent copies meanwhile.
    private byte[] slowCommand = new byte[0];
    private Optional<ClientResponse> slowRejection = Optional.empty();

    // Guarded by this.
    private final Queue<Pending> queue = new ArrayDeque<>();
    private long queuedCommands;
    private long queuedBytes;
    private boolean isClosed;

    /** The service of the member's current leadership; null if it has none. */
    private RaftService leadership;

    /** The command in the validator, until it is passed on; otherwise null. */
    private Pending current;

    private CommandValidation(
            RaftService node,
            Consumer<byte[]> validator,
            Function<byte[], Optional<ClientResponse>> gate,
            RaftOptions options,
            TaskSlot slot,
            ValidatorProbe probes) {
        this.node = node;
        this.validator = validator;
        this.gate = gate;
        this.options = options;
        this.slot = slot;
        this.probes = probes;
    }

    /**
     * Puts a validator in front of a node.
     *
     * @param gate gets each valid command, may block, and returns a response to keep the command from the node
     */
    public static CommandValidation before(
            RaftService node,
            Consumer<byte[]> validator,
            Function<byte[], Optional<ClientResponse>> gate,
            RaftOptions options,
            TaskSlot slot,
            ValidatorProbe probes) {
        CommandValidation validation = new CommandValidation(node, validator, gate, options, slot, probes);
        slot.start(validation, failure -> validation.logger.error("commands can't be validated any more", failure));
        probes.attach((payload, leaderNanos) -> {
            validation.nextProbe.set(new Probe(payload, leaderNanos));
            slot.signal();
        });
        return validation;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return submit(request, node);
    }

    /**
     * Rejects the commands of a leadership that has ended, which a slow validator would leave in doubt.
     *
     * @param ofLeadership the service of the next leadership; null if there is none
     * @return that service behind the validator, or null
     */
    public RaftService leadershipChanged(RaftService ofLeadership) {
        List<Pending> lapsed;
        synchronized (this) {
            leadership = ofLeadership;
            lapsed = Stream.concat(Stream.ofNullable(current), queue.stream())
                    .filter(pending -> !pending.next().equals(node))
                    .toList();
        }
        lapsed.forEach(pending -> pending.answerAll(LEADERSHIP_ENDED));
        return ofLeadership == null ? null : request -> submit(request, ofLeadership);
    }

    private CompletableFuture<ClientResponse> submit(ClientRequest request, RaftService next) {
        if (!(request instanceof ClientRequest.Propose command) || isTooLarge(command)) {
            return next.submit(request);
        }
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        Responses responses = (_, only) -> response.complete(only.getFirst());
        enqueue(new Pending(List.of(command), next, responses, response, System.nanoTime()));
        return response;
    }

    /** Keeps the run together, so its first commands wait for the validation of its last. */
    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        enqueue(new Pending(commands, node, responses, null, System.nanoTime()));
        return _ -> {};
    }

    /** Whether no command waits for the validator, or is in it. */
    public synchronized boolean isIdle() {
        return !isClosed && current == null && queue.isEmpty();
    }

    /** The node rejects such a command itself. */
    private boolean isTooLarge(ClientRequest.Propose command) {
        return SessionCommand.applicationBytes(command.command()) > options.maxCommandBytes();
    }

    private void enqueue(Pending pending) {
        Optional<ClientResponse> refusal = tryToEnqueue(pending);
        refusal.ifPresentOrElse(pending::answerAll, slot::signal);
    }

    private Optional<ClientResponse> tryToEnqueue(Pending pending) {
        synchronized (this) {
            if (isClosed) {
                return Optional.of(CLOSED);
            }
            if (!pending.next().equals(node) && !pending.next().equals(leadership)) {
                return Optional.of(LEADERSHIP_ENDED);
            }
            if (queuedCommands >= options.maxPendingProposals() || queuedBytes >= options.maxUncommittedBytes()) {
                return Optional.of(new ClientResponse.Busy(
                        "too many commands wait for the validator (maxPendingProposals, maxUncommittedBytes)"));
            }
            queue.add(pending);
            queuedCommands += pending.commands().size();
            queuedBytes += pending.bytes();
            return Optional.empty();
        }
    }

    private synchronized Pending next() {
        Pending pending = queue.poll();
        if (pending != null) {
            queuedCommands -= pending.commands().size();
            queuedBytes -= pending.bytes();
        }
        current = pending;
        return pending;
    }

    @Override
    public int doWork() {
        probe();
        Pending pending = next();
        if (pending == null) {
            return 0;
        }
        if (pending.single() == null) {
            passRun(pending);
        } else if (!pending.single().isDone()) {
            passSingle(pending);
        }
        return 1;
    }

    private void passRun(Pending run) {
        List<ClientRequest.Propose> commands = run.commands();
        int first = 0;
        for (int i = 0; i <= commands.size(); i++) {
            boolean isEnd = i == commands.size();
            Optional<ClientResponse> rejection = isEnd ? Optional.empty() : check(commands.get(i));
            if (isEnd || rejection.isPresent()) {
                if (first < i) {
                    node.submitAll(commands.subList(first, i), run.responses().from(first));
                }
                if (!isEnd) {
                    run.responses().take(i, List.of(rejection.get()));
                }
                first = i + 1;
            }
        }
        synchronized (this) {
            current = null;
        }
    }

    private Optional<ClientResponse> check(ClientRequest.Propose command) {
        return isTooLarge(command)
                ? Optional.empty()
                : validate(command.command()).or(() -> gate.apply(command.command()));
    }

    private void passSingle(Pending pending) {
        long startNanos = System.nanoTime();
        ClientRequest.Propose command = pending.commands().getFirst();
        byte[] payload = command.command();
        boolean isCopy = SessionCommand.areCopies(payload, slowCommand);
        Optional<ClientResponse> verdict = isCopy ? slowRejection : validate(payload);
        long endNanos = System.nanoTime();
        if (endNanos - startNanos >= SLOW_NANOS) {
            slowCommand = payload;
            slowRejection = verdict;
        }
        Optional<ClientResponse> rejection = verdict.or(() -> gate.apply(payload));
        synchronized (this) {
            current = null;
        }
        if (rejection.isPresent()) {
            pending.answerAll(rejection.get());
        } else {
            CompletableFuture<?> unused = pending.next().submit(command).thenAccept(response -> {
                if (!isCopy && response instanceof ClientResponse.Applied applied) {
                    probes.validated(applied.index(), endNanos - startNanos, endNanos - pending.queuedNanos());
                }
                pending.answerAll(response);
            });
        }
    }

    /** Probes take at most a quarter of the time, since this member's own commands wait for them. */
    private void probe() {
        Probe probe = nextProbe.getAndSet(null);
        if (probe != null && System.nanoTime() - probeDueNanos >= 0) {
            long startNanos = System.nanoTime();
            boolean isValid = validate(probe.payload()).isEmpty();
            long nanos = System.nanoTime() - startNanos;
            // A validator that fails quickly would make a worse leader.
            probes.compared(isValid ? nanos : Long.MAX_VALUE, probe.leaderNanos());
            probeDueNanos = startNanos + 4 * nanos;
        }
    }

    private Optional<ClientResponse> validate(byte[] payload) {
        try {
            byte[] command = SessionCommand.applicationCommand(payload);
            if (command != null) {
                validator.accept(command);
            }
            return Optional.empty();
        } catch (Throwable failure) {
            // A poison command may cause an error too, such as a stack overflow.
            return Optional.of(
                    new ClientResponse.Invalid("the validator rejected it: " + StateLayerException.describe(failure)));
        }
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
            pending.answerAll(CLOSED);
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
