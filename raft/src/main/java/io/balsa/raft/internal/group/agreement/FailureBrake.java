package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps undos from taking more than half of a leader's time. After each, the sessions whose commands have failed rest
 * for as long as the restore took. Their commands then go in rounds, which grow while none fails. Other sessions never
 * wait here. It serves one leadership. Thread-safe; it never blocks.
 */
final class FailureBrake {
    /** Restores may run ahead of their share by this much, so that a rare failure of a small state delays nothing. */
    private static final long ALLOWANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The sessions are free again once a round may have this many commands, or after this time without a failure. */
    private static final int FREE_ROUND = 256;

    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Held(ClientRequest.Propose command, RaftService next, CompletableFuture<ClientResponse> response) {
        void pass() {
            CompletableFuture<?> unused = next.submit(command).thenAccept(response::complete);
        }
    }

    private final Timer timer;
    private final RaftOptions options;
    private final Set<Long> sessions = new HashSet<>();
    private final Queue<Held> held = new ArrayDeque<>();
    private volatile boolean isEngaged;
    private long heldBytes;
    private long failedNanos;
    private long restedNanos;
    private int round;
    private boolean isRoundOpen;
    private boolean hasEnded;
    private String lastCommand = "";

    /** When a command last had to wait for a rest; empty if none has. */
    private Optional<Long> delayedNanos = Optional.empty();

    FailureBrake(Timer timer, RaftOptions options) {
        this.timer = timer;
        this.options = options;
        this.restedNanos = timer.nanoTime() - ALLOWANCE_NANOS;
    }

    /** Whether commands must pass {@link #submit}. */
    boolean isEngaged() {
        return isEngaged;
    }

    synchronized void undone(long session, String command, long restoreNanos) {
        failedNanos = timer.nanoTime();
        long creditNanos = Math.min(ALLOWANCE_NANOS, failedNanos - restoreNanos - restedNanos);
        restedNanos = failedNanos + restoreNanos - creditNanos;
        if (!hasEnded && (isEngaged || restedNanos - failedNanos > 0)) {
            sessions.add(session);
            lastCommand = command;
            round = Math.clamp(ALLOWANCE_NANOS / Math.max(1, restoreNanos), 1, FREE_ROUND / 4);
            isEngaged = true;
        }
    }

    CompletableFuture<ClientResponse> submit(ClientRequest.Propose command, RaftService next) {
        return tryToHold(command, next).orElseGet(() -> next.submit(command));
    }

    private synchronized Optional<CompletableFuture<ClientResponse>> tryToHold(
            ClientRequest.Propose command, RaftService next) {
        boolean isQuiet = timer.nanoTime() - Math.max(restedNanos - failedNanos, 0) - failedNanos >= QUIET_NANOS;
        if (!isRoundOpen && held.isEmpty() && (round >= FREE_ROUND || isQuiet)) {
            sessions.clear();
            isEngaged = false;
        }
        byte[] payload = command.command();
        SessionCommand envelope = SessionCommand.isIn(payload) ? SessionCommand.of(payload) : null;
        if (envelope == null ? !sessions.contains(0L) : envelope.isOpen() || !sessions.contains(envelope.session())) {
            return Optional.empty();
        }
        if (held.size() >= options.maxPendingProposals() || heldBytes >= options.maxUncommittedBytes()) {
            return Optional.of(CompletableFuture.completedFuture(
                    new ClientResponse.Busy("too many commands wait, since " + lastCommand + " keeps throwing")));
        }
        Held waiting = new Held(command, next, new CompletableFuture<>());
        held.add(waiting);
        heldBytes += payload.length;
        openRound();
        return Optional.of(waiting.response());
    }

    private void openRound() {
        if (!isRoundOpen && !held.isEmpty()) {
            isRoundOpen = true;
            timer.schedule(0, this::passRound);
        }
    }

    private void passRound() {
        List<Held> commands = new ArrayList<>();
        long lastFailedNanos;
        synchronized (this) {
            long nowNanos = timer.nanoTime();
            if (restedNanos - nowNanos > 0 && !hasEnded) {
                delayedNanos = Optional.of(nowNanos);
                timer.schedule(restedNanos - nowNanos, this::passRound);
                return;
            }
            while (!held.isEmpty() && (commands.size() < round || round >= FREE_ROUND)) {
                commands.add(held.remove());
                heldBytes -= commands.getLast().command().command().length;
            }
            lastFailedNanos = failedNanos;
        }
        commands.forEach(Held::pass);
        CompletableFuture<?> unused = CompletableFuture.allOf(
                        commands.stream().map(Held::response).toArray(CompletableFuture[]::new))
                .thenRun(() -> closeRound(commands.size(), lastFailedNanos));
    }

    private synchronized void closeRound(int commands, long lastFailedNanos) {
        isRoundOpen = false;
        if (failedNanos == lastFailedNanos) {
            round = Math.min(FREE_ROUND, round + commands);
        }
        openRound();
    }

    /** Completes "node n1 …" while commands are delayed, and for a moment afterwards. */
    synchronized Optional<String> warning() {
        long nowNanos = timer.nanoTime();
        return delayedNanos
                .filter(nanos -> nowNanos - nanos < QUIET_NANOS || restedNanos - nowNanos > 0)
                .map(_ -> "delays the commands of callers whose " + lastCommand
                        + " has thrown, since each undo restores the whole state; the log has the stack trace."
                        + " Correct that command, or let it throw a RejectedException");
    }

    /** Passes all commands on, so that the node sends their clients to the next leader. */
    void end() {
        List<Held> all;
        synchronized (this) {
            hasEnded = true;
            isEngaged = false;
            sessions.clear();
            all = List.copyOf(held);
            held.clear();
        }
        if (!all.isEmpty()) {
            timer.schedule(0, () -> all.forEach(Held::pass));
        }
    }
}
