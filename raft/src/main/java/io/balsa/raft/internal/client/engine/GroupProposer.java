package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;

/**
 * Sends the commands of one client of a group through a session, so that each takes effect once and in the order of the calls, or not at all.
 *
 * <p>The session is opened for the first command. It needs no keep-alives: if the group has expired it, the commands that were certainly not applied
 * move to the next one. That opens only when all commands of the last one have ended, which keeps their order. The public methods may be called from
 * any thread; everything else belongs to the loop.
 */
public final class GroupProposer {
    private static final int MAX_COMMANDS = 16 << 10;
    private static final long MAX_BYTES = 64L << 20;
    private static final Duration OPENING_TIMEOUT = Duration.ofMinutes(1);

    /** As much as a group stores for retries. A leader can't delay a result, and drops those that exceed its memory. */
    private static final int MAX_RESULT_BYTES_IN_FLIGHT = 16 << 20;

    private static final int AVERAGED_RESULTS = 16;
    private static final String NOT_APPLIED = "the command was not applied: ";

    private final Dispatcher dispatcher;
    private final Optional<String> member;
    private final LongConsumer onApplied;
    private final CallRoom capacity = new CallRoom(MAX_COMMANDS, MAX_BYTES);
    private final BlockingCallers callers;

    /** The commands that are in no window, in the order of their calls. */
    private final TreeSet<GroupCommand> waiting = new TreeSet<>(Comparator.comparingLong(command -> command.number));

    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private long lastNumber;

    /** The current leadership of the member; null if it has none. */
    private volatile LeadershipBinding leadership;

    // The binding of the last command, and the number of the first of the latest commands that all have it.
    private LeadershipBinding lastBinding;
    private long lastBindingSince;

    /** A moving average, which predicts the size of the next results. */
    private long resultBytes;

    /** Null if there is none. */
    private Session session;

    private long lastSessionId;

    /** The call that opens the next session; null if none is in flight. */
    private Call<?> opening;

    private boolean isSending;
    /** Why no more commands are accepted; null while they are. */
    private String whyDraining;

    /** The commands in flight. */
    final class Session {
        final long id;

        private final CommandWindow window;
        private int inFlight;
        private boolean isOver;

        private Session(long id) {
            this.id = id;
            this.window = new CommandWindow(
                    dispatcher,
                    CommandWindow.Limits.WITHOUT_SESSION,
                    CommandWindow.Guarantee.IN_ORDER,
                    OPENING_TIMEOUT,
                    () -> isOver);
        }
    }

    /**
     * @param member the address of the member in this process; empty for a client outside of the group
     * @param onApplied gets the index of each applied command, before its future completes
     */
    public GroupProposer(RaftClient client, Optional<String> member, LongConsumer onApplied) {
        this.dispatcher = Dispatcher.of(client);
        this.member = member;
        this.onApplied = onApplied;
        this.callers = new BlockingCallers(dispatcher, NOT_APPLIED);
        dispatcher.loop().onFailure(this::repair);
    }

    /** Proposes a command, whose bytes must not change any more. */
    public CompletableFuture<byte[]> propose(byte[] bytes, long timeoutNanos) {
        return propose(null, bytes, timeoutNanos);
    }

    /** Like {@link #propose}, for a command that may enter the log only during the leadership with this token. */
    public CompletableFuture<byte[]> proposeAsLeader(long fencingToken, byte[] bytes, long timeoutNanos) {
        LeadershipBinding current = leadership;
        boolean isCurrent = current != null && current.fencingToken == fencingToken;
        return propose(isCurrent ? current : LeadershipBinding.ended(fencingToken), bytes, timeoutNanos);
    }

    /**
     * Like {@link #propose}, but waits for capacity and for the result, and throws the failure. It copies the bytes
     * only once it has capacity, so that waiting callers take no further heap.
     */
    public byte[] call(byte[] bytes, long timeoutNanos) {
        if (!capacity.canEverHold(bytes.length)) {
            throw tooLarge(bytes);
        }
        long sinceNanos = dispatcher.nanoTime();
        callers.enter(bytes.length, sinceNanos, timeoutNanos);
        GroupCommand command;
        try {
            command = GroupCommand.blocking(this, bytes.clone(), sinceNanos, timeoutNanos);
        } catch (OutOfMemoryError full) {
            callers.leave(bytes.length);
            throw full;
        }
        submit(command);
        try {
            return command.result.get();
        } catch (ExecutionException failure) {
            throw Futures.rethrown(failure);
        } catch (InterruptedException _) {
            RequestException failure = interrupted(command);
            Thread.currentThread().interrupt();
            throw failure;
        }
    }

    /** A command that was sent stays in its window, which keeps the order and counts it until it ends. */
    private RequestException interrupted(GroupCommand command) {
        String reason = BlockingCallers.INTERRUPTED;
        if (!command.withdraw()) {
            return Dispatcher.because(
                    new OutcomeUnknownException("the command may or may not be applied: " + reason), reason);
        }
        dispatcher.loop().execute(() -> {
            if (waiting.remove(command)) {
                command.cancelAlarm.run();
                complete(command, null, notApplied(reason));
                sendWaiting();
            }
        });
        return notApplied(reason);
    }

    /**
     * Notes that a leadership of the member has begun or ended. The calls must not overlap.
     *
     * @param service see {@code RaftNode.followLeadership}
     * @param fencingToken 0 if the member does not lead
     */
    public void leadershipChanged(RaftService service, long fencingToken) {
        LeadershipBinding ended = leadership;
        leadership = fencingToken == 0 ? null : new LeadershipBinding(fencingToken, member.orElseThrow(), service);
        if (ended != null) {
            ended.end();
            dispatcher.loop().execute(this::failLapsed);
        }
    }

    private CompletableFuture<byte[]> propose(LeadershipBinding binding, byte[] bytes, long timeoutNanos) {
        String whyClosed = dispatcher.whyClosed();
        if (whyClosed != null) {
            return CompletableFuture.failedFuture(notApplied(whyClosed));
        }
        GroupCommand command = new GroupCommand(this, binding, bytes, dispatcher.nanoTime(), timeoutNanos);
        if (!capacity.enter(bytes.length)) {
            complete(
                    command,
                    null,
                    capacity.canEverHold(bytes.length)
                            ? notApplied("too many commands are in flight: " + capacity.limitMet())
                            : tooLarge(bytes));
            return command.result;
        }
        submit(command);
        return command.result;
    }

    private static RequestException tooLarge(byte[] command) {
        return new MalformedRequestException("the command was rejected: " + command.length
                + " bytes exceed the limit for all commands in flight; split it");
    }

    private void submit(GroupCommand command) {
        dispatcher.loop().execute(() -> {
            try {
                accept(command);
            } catch (RuntimeException | Error defect) {
                complete(command, null, new OutcomeUnknownException("the client has failed with " + defect));
                throw defect;
            }
        });
    }

    /**
     * Rejects later commands.
     *
     * @return completes when the earlier ones have ended
     */
    public CompletableFuture<Void> drain(String reason) {
        dispatcher.loop().execute(() -> {
            whyDraining = reason;
            sendWaiting();
        });
        return drained;
    }

    private void accept(GroupCommand command) {
        command.number = ++lastNumber;
        String whyRejected = dispatcher.whyClosed() == null ? whyDraining : dispatcher.whyClosed();
        if (whyRejected != null) {
            complete(command, null, notApplied(whyRejected));
            return;
        }
        if (command.hasLapsed()) {
            reject(command);
            return;
        }
        if (!Objects.equals(command.binding(), lastBinding)) {
            lastBinding = command.binding();
            lastBindingSince = command.number;
        }
        if (waiting.isEmpty() && fits(command)) {
            send(command);
        } else {
            enqueue(command);
            sendWaiting();
        }
    }

    private void reject(GroupCommand lapsed) {
        complete(lapsed, null, notApplied(lapsed.binding().whyEnded()));
    }

    /** These commands must not wait for a leader, since the application may be waiting for them in order to stop. */
    private void failLapsed() {
        List<GroupCommand> lapsed = waiting.stream().filter(Entrant::hasLapsed).toList();
        for (GroupCommand command : lapsed) {
            waiting.remove(command);
            command.cancelAlarm.run();
        }
        if (session != null) {
            session.window.failLapsed();
        }
        lapsed.forEach(this::reject);
        sendWaiting();
    }

    private void enqueue(GroupCommand command) {
        waiting.add(command);
        command.cancelAlarm = dispatcher.loop().schedule(command.restNanos(dispatcher.nanoTime()), () -> {
            if (waiting.remove(command)) {
                complete(command, null, timedOut(command));
                sendWaiting();
            }
        });
    }

    private RequestException timedOut(GroupCommand command) {
        String within = TimedCall.inWords(command.fixedTimeoutNanos());
        if (session != null || opening == null) {
            return notApplied("it was queued behind earlier commands for " + within);
        }
        return notApplied("no leader answered within " + within + (opening.reasons() == null ? "" : opening.reasons()));
    }

    private GroupCommand nextWaiting() {
        GroupCommand command = waiting.pollFirst();
        command.cancelAlarm.run();
        return command;
    }

    private boolean fits(GroupCommand command) {
        return session != null && !session.isOver && session.window.fits(command);
    }

    private void send(GroupCommand command) {
        if (!command.markSent()) {
            complete(command, null, notApplied(BlockingCallers.INTERRUPTED));
            return;
        }
        command.session = session;
        session.inFlight++;
        session.window.add(command);
    }

    /** A command that ends meanwhile does not start this again, or the stack would grow. */
    private void sendWaiting() {
        if (isSending) {
            return;
        }
        isSending = true;
        try {
            while (step()) {
                // Each step may have made way for another.
            }
        } finally {
            isSending = false;
        }
        if (whyDraining != null && waiting.isEmpty() && (session == null || session.inFlight == 0)) {
            drained.complete(null);
        }
    }

    private boolean step() {
        if (session != null && session.isOver && session.inFlight == 0) {
            session = null;
        }
        if (waiting.isEmpty()) {
            return false;
        }
        if (dispatcher.whyClosed() != null) {
            failWaiting(notApplied(dispatcher.whyClosed()));
        } else if (fits(waiting.first())) {
            GroupCommand command = nextWaiting();
            if (CallQueue.isTooLate(command.restNanos(dispatcher.nanoTime()), command.fixedTimeoutNanos())) {
                complete(command, null, timedOut(command));
            } else {
                send(command);
            }
        } else if (session != null || opening != null) {
            return false;
        } else {
            open();
        }
        return true;
    }

    private void open() {
        long nonce = new SecureRandom().nextLong();
        byte[] open = SessionCommand.open(lastSessionId, nonce);
        ProposeCall call = new ProposeCall(dispatcher, open, OPENING_TIMEOUT.toNanos(), true, false);
        opening = call;
        call.completeInLoop();
        dispatcher.loop().when(dispatcher.submitUncharged(call), (applied, failure) -> {
            opening = null;
            if (failure == null) {
                lastSessionId = SessionCommand.idOf(applied.index(), nonce);
                session = new Session(lastSessionId);
            } else if (failure instanceof MalformedRequestException
                    || failure instanceof AccessDeniedException
                    || failure instanceof StateFullException) {
                failWaiting((RequestException) failure);
            }
            sendWaiting();
        });
    }

    private void failWaiting(RequestException failure) {
        while (!waiting.isEmpty()) {
            complete(nextWaiting(), null, failure);
        }
    }

    /** The next session replaces this one, so a command that was given up here can't follow a later one. */
    private void repair(Throwable failure) {
        String reason = "a task of the client has failed with " + failure;
        failWaiting(notApplied(reason));
        Session damaged = session;
        session = null;
        if (damaged != null) {
            damaged.window.end(reason);
        }
        sendWaiting();
    }

    // ---- for the commands in flight --------------------------------------------------------------------------------

    boolean maySendBehind(int sent) {
        return sent * resultBytes < MAX_RESULT_BYTES_IN_FLIGHT
                || (member.isPresent() && member.equals(dispatcher.endpoints().leader()));
    }

    /** Whether a later command has another binding. */
    boolean isFollowedByOthers(GroupCommand command) {
        return lastBindingSince > command.number;
    }

    void applied(GroupCommand command, long index, byte[] result) {
        resultBytes += (result.length - resultBytes) / AVERAGED_RESULTS;
        onApplied.accept(index);
        ended(command, result, null);
    }

    void ended(GroupCommand command, byte[] result, RequestException failure) {
        command.session.inFlight--;
        complete(command, result, failure);
        sendWaiting();
    }

    /** Called when the group does not know a command's session. */
    void expired(GroupCommand command) {
        command.session.isOver = true;
    }

    /** Moves a command that was certainly not applied to the next session. */
    void retry(GroupCommand command) {
        command.session.inFlight--;
        if (command.hasLapsed()) {
            reject(command);
        } else {
            enqueue(command);
        }
        sendWaiting();
    }

    /** A command counts until its future completes. If the executor is stuck, new commands therefore fail, and its queue does not grow. */
    private void complete(GroupCommand command, byte[] result, RequestException failure) {
        if (command.isCompleted) {
            return;
        }
        command.isCompleted = true;
        if (command.isBlocking()) {
            // Its future has no continuation, so it needs no executor, whose only thread may be the caller.
            callers.leave(command.bytes.length);
            Futures.complete(command.result, result, failure);
            return;
        }
        dispatcher.complete(() -> {
            capacity.leave(command.bytes.length);
            if (failure == null) {
                command.result.complete(result);
            } else {
                command.result.completeExceptionally(failure);
            }
        });
    }

    static RequestException notApplied(String reason) {
        return Dispatcher.because(new NotAppliedException(NOT_APPLIED + reason), reason);
    }
}
