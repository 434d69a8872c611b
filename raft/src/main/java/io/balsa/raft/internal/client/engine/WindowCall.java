package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A command that has a number in its {@link CommandWindow}. Its {@link CommandOrder} says when it is sent. */
final class WindowCall extends Call<ClientResponse.Applied> {
    private static final Backoff WHILE_BLOCKED = Backoff.ofMillis(2, 200);
    private static final String OUT_OF_ORDER = "an earlier command of the session has not arrived";
    private static final String BLOCKED = "the state machine can't execute it yet";

    /** Once a leader has rejected a command as too late, one with less time than this would probably be rejected too. */
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    final Entrant entrant;
    final long sequence;

    // Of CommandOrder.
    WindowCall earlier;
    WindowCall later;
    boolean isOrdered;
    boolean isSent;
    long lastWrite;
    long lastOrdinary;

    /** Whether the last response said that the command has waited too long for its turn. */
    boolean isOverloaded;

    private final CommandWindow window;
    private final CommandOrder order;
    private final CommandWindow.Slot slot;

    /** Of the last response. */
    private Entrant.Verdict verdict = Entrant.Verdict.FINAL;

    private boolean hadPredecessor;
    private boolean wasUpkeep;
    private boolean givesUp;
    private boolean isRejected;
    private boolean isNoOp;

    WindowCall(
            Dispatcher dispatcher, CommandWindow window, CommandOrder order, Entrant entrant, CommandWindow.Slot slot) {
        super(
                dispatcher,
                CallRoom.Kind.COMMAND,
                "the command",
                entrant.bytes(),
                entrant.sinceNanos,
                entrant.fixedTimeoutNanos() == Entrant.NO_FIXED_TIMEOUT
                        ? window.timeoutNanos()
                        : entrant.fixedTimeoutNanos());
        this.window = window;
        this.order = order;
        this.entrant = entrant;
        this.slot = slot;
        this.sequence = slot.sequence;
    }

    static boolean isUpkeep(Entrant entrant) {
        return entrant.rank() == Entrant.Rank.RELEASE || entrant.rank() == Entrant.Rank.RENEWAL;
    }

    @Override
    boolean isUpkeep() {
        return isUpkeep(entrant);
    }

    @Override
    ClientRequest.Propose request(long remainingNanos) {
        long after = !isOrdered ? Entrant.UNORDERED : earlier == null ? 0 : earlier.sequence;
        hadPredecessor = after > 0;
        // Upkeep overtakes on links and in servers, so a release goes as such only if nothing else is ahead of it.
        boolean isUpkeep = isRepeatable() && isUpkeep(entrant) && (!isOrdered || order.isPast(lastOrdinary));
        wasUpkeep |= isUpkeep;
        return new ClientRequest.Propose(
                entrant.encode(sequence, after, Math.min(window.acknowledged(), sequence - 1)),
                isUpkeep,
                trace(),
                announcesTimeout() ? ReadCall.toMillis(remainingNanos) : 0,
                true);
    }

    /**
     * Whether the leader learns when to reject the command as not applied. Only commands that may wait for long name
     * their timeout.
     */
    private boolean announcesTimeout() {
        if (hasFixedTimeout()) {
            return true;
        }
        // The later commands of a session are rejected with its first one, which is retried before its time is over.
        return entrant.hasTimeout()
                && (isRepeatable()
                        ? isOrdered && earlier == null && (isInDoubt() || isOverloaded)
                        : entrant.bytes() > CommandWindow.SMALL_BYTES);
    }

    @Override
    ClientResponse interpret(String address, ClientResponse response) {
        givesUp = false;
        ClientResponse.Code code =
                response instanceof ClientResponse.Busy busy ? busy.code() : ClientResponse.Code.OTHER;
        isOverloaded = code == ClientResponse.Code.OVERLOADED || code == ClientResponse.Code.CONGESTED;
        if (code == ClientResponse.Code.CONGESTED) {
            order.noteCongestion();
        }
        if (code == ClientResponse.Code.REPLACED) {
            order.reopen();
            dispatcher.loop().execute(window::startWaiting);
        }
        verdict = response instanceof ClientResponse.Applied applied ? entrant.judge(applied) : Entrant.Verdict.FINAL;
        if (verdict == Entrant.Verdict.FINAL) {
            return response;
        }
        if (verdict == Entrant.Verdict.NO_SESSION) {
            return new ClientResponse.Invalid("the session has expired");
        }
        String reason = verdict == Entrant.Verdict.BLOCKED ? BLOCKED : OUT_OF_ORDER;
        if (wasUpkeep) {
            // A slow link sends upkeep twice, and the other copy may still be applied.
            return new ClientResponse.Unknown(reason);
        }
        givesUp = verdict == Entrant.Verdict.BLOCKED
                && (entrant.yieldsWhenBlocked() || (order.isBlockedTooLong(this) && entrant.hasTimeout()));
        return new ClientResponse.Busy(reason);
    }

    @Override
    Optional<ClientResponse.Applied> success(ClientResponse response) {
        return response instanceof ClientResponse.Applied applied ? Optional.of(applied) : Optional.empty();
    }

    @Override
    Optional<RequestException> rejectionOf(ClientResponse response) {
        Optional<RequestException> rejection =
                givesUp ? Optional.of(new BusyException(BLOCKED)) : super.rejectionOf(response);
        return rejection.isEmpty() && entrant.hasLapsed()
                ? Optional.of(GroupProposer.notApplied(binding().whyEnded()))
                : rejection;
    }

    @Override
    LeadershipBinding binding() {
        return entrant.binding();
    }

    /** Ends a command that {@linkplain Entrant#hasLapsed has lapsed}. Only an attempt in flight can still be applied. */
    void lapse() {
        String why = binding().whyEnded();
        if (isInFlight()) {
            abandon(why + ", and this member does not know yet whether the command was committed");
        } else {
            super.rejected(why, GroupProposer.notApplied(why));
        }
    }

    /** A former leader that hangs or was removed never learns the outcome, while other commands can go elsewhere. */
    @Override
    void onSilence() {
        if (!hasEnded() && entrant.hasLapsed() && entrant.holdsUpOthers()) {
            lapse();
        }
    }

    /** Whether it is certainly not applied, and would probably time out at a busy leader, with an unknown outcome. */
    boolean isTooLateForQueue() {
        if (isInDoubt() || isInFlight()) {
            return false;
        }
        noteProgress();
        long restNanos = restNanos(dispatcher.nanoTime());
        return hasFixedTimeout()
                ? restNanos < Math.min(QUEUE_NANOS, timeoutNanos / 2)
                : entrant.hasTimeout() && CallQueue.isTooLate(restNanos, timeoutNanos);
    }

    /** Fails the command, so that the leader's capacity goes to those that can still succeed. */
    void shed(FailedAttempts reasons) {
        String why = "the leader is overloaded, and too little of the timeout is left" + reasons;
        super.rejected(why, Dispatcher.because(new BusyException("the command was not applied: " + why), why));
    }

    /** A bound command has one attempt in flight, since its member is in this process and loses none. */
    @Override
    boolean isRepeatable() {
        return window.hasSession() && binding() == null;
    }

    @Override
    boolean provesLeader() {
        return true;
    }

    @Override
    long attemptTimeoutNanos() {
        return dispatcher.attemptNanos();
    }

    @Override
    long progressNanos(long sinceNanos) {
        return isOrdered ? order.progressNanos(this, sinceNanos) : sinceNanos;
    }

    @Override
    boolean hasFixedTimeout() {
        return entrant.fixedTimeoutNanos() != Entrant.NO_FIXED_TIMEOUT;
    }

    @Override
    boolean waitsForItsTurn(Optional<String> notLeader) {
        // A verdict comes from a leader's state machine.
        if (isOrdered && order.goBackTo(this, verdict == Entrant.Verdict.FINAL ? notLeader : Optional.empty())) {
            return true;
        }
        if (isOverloaded && isTooLateForQueue()) {
            shed(reasons());
        }
        return hasEnded();
    }

    @Override
    void sentToLeader(String address) {
        if (isOrdered && order.followTo(this, address)) {
            dispatcher.loop().execute(window::startWaiting);
        }
    }

    @Override
    long backoffNanos(int retries) {
        if (verdict == Entrant.Verdict.BLOCKED) {
            return WHILE_BLOCKED.delayNanos(retries);
        }
        // The predecessor was rejected, and the next attempt names none.
        return verdict == Entrant.Verdict.OUT_OF_ORDER && hadPredecessor ? 0 : super.backoffNanos(retries);
    }

    @Override
    FailedAttempts reasons() {
        return super.reasons() == null && isOrdered ? order.reasonsOfFirst() : super.reasons();
    }

    @Override
    void rejected(String reason, RequestException rejection) {
        if (isInDoubt() && isRepeatable() && !isNoOp && entrant.becomesNoOp(rejection)) {
            isNoOp = true;
            if (!waitsForItsTurn(Optional.empty())) {
                resume();
            }
        } else {
            isRejected = true;
            super.rejected(reason, rejection);
        }
    }

    @Override
    boolean outlastsTimeout() {
        return entrant.outlastsTimeout(isInDoubt() || isInFlight());
    }

    @Override
    void onTimeout() {
        if (entrant.hasLapsed()) {
            lapse();
        } else if (outlastsTimeout()) {
            takeBackIfUnsent();
        }
        if (hasEnded()) {
            return;
        }
        if (!outlastsTimeout()) {
            super.onTimeout();
            return;
        }
        extendTimeout();
        if (!isBusy()) {
            entrant.overdue();
        }
    }

    @Override
    void deliver(ClientResponse.Applied response, RequestException failure) {
        if (slot.isFree()) {
            return;
        }
        if (isOrdered && failure == null && !isNoOp) {
            order.unblock();
        }
        window.leave(slot, failure == null || isRejected || verdict == Entrant.Verdict.BLOCKED);
        if (failure == null) {
            entrant.applied(sequence, response);
        } else {
            entrant.failed(failure);
        }
        window.startWaiting();
    }
}
