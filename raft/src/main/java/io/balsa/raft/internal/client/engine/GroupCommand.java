package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.internal.state.sessions.SessionCommand.Outcome;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/** A command of a {@link GroupProposer}, which keeps it until it fits into a window. Owned by the loop after its construction. */
final class GroupCommand extends Entrant {
    /** The loop and an interrupted caller race to end {@code QUEUED}. The other two are final. */
    private enum Stage {
        QUEUED,
        SENT,
        WITHDRAWN
    }

    final byte[] bytes;
    final CompletableFuture<byte[]> result = new CompletableFuture<>();

    // Of GroupProposer.
    long number;
    GroupProposer.Session session;
    Runnable cancelAlarm;
    boolean isCompleted;

    private final GroupProposer proposer;
    private final LeadershipBinding binding;
    private final long timeoutNanos;
    private boolean hasLostSession;

    /** Null unless the caller blocks, since no other can withdraw its command. */
    private final AtomicReference<Stage> stage;

    GroupCommand(GroupProposer proposer, LeadershipBinding binding, byte[] bytes, long sinceNanos, long timeoutNanos) {
        this(proposer, binding, bytes, sinceNanos, timeoutNanos, null);
    }

    private GroupCommand(
            GroupProposer proposer,
            LeadershipBinding binding,
            byte[] bytes,
            long sinceNanos,
            long timeoutNanos,
            AtomicReference<Stage> stage) {
        this.stage = stage;
        this.proposer = proposer;
        this.binding = binding;
        this.bytes = bytes;
        this.sinceNanos = sinceNanos;
        this.timeoutNanos = Math.max(0, timeoutNanos);
    }

    /** A command whose caller waits for it. */
    static GroupCommand blocking(GroupProposer proposer, byte[] bytes, long sinceNanos, long timeoutNanos) {
        return new GroupCommand(proposer, null, bytes, sinceNanos, timeoutNanos, new AtomicReference<>(Stage.QUEUED));
    }

    boolean isBlocking() {
        return stage != null;
    }

    /** Returns false if the caller has withdrawn the command. */
    boolean markSent() {
        return stage == null || stage.compareAndExchange(Stage.QUEUED, Stage.SENT) != Stage.WITHDRAWN;
    }

    /** For the caller of a blocking command. Returns true if it was never sent, and never will be. */
    boolean withdraw() {
        return stage.compareAndSet(Stage.QUEUED, Stage.WITHDRAWN);
    }

    long restNanos(long nowNanos) {
        return timeoutNanos - (nowNanos - sinceNanos);
    }

    @Override
    LeadershipBinding binding() {
        return binding;
    }

    @Override
    boolean holdsUpOthers() {
        return proposer.isFollowedByOthers(this);
    }

    @Override
    protected long fixedTimeoutNanos() {
        return timeoutNanos;
    }

    @Override
    protected Rank rank() {
        return Rank.WRITE;
    }

    /** Its proposer limits the results in flight. */
    @Override
    protected boolean hasSmallResult() {
        return true;
    }

    @Override
    protected boolean maySendBehind(int sent) {
        return proposer.maySendBehind(sent);
    }

    @Override
    protected int bytes() {
        return bytes.length;
    }

    @Override
    protected Executor caller() {
        return Runnable::run;
    }

    @Override
    protected boolean enters() {
        hasLostSession = false;
        return true;
    }

    @Override
    protected byte[] encode(long sequence, long after, long acknowledged) {
        return SessionCommand.encode(session.id, sequence, after, acknowledged, bytes);
    }

    @Override
    protected boolean becomesNoOp(RequestException rejection) {
        return false;
    }

    @Override
    protected Verdict judge(ClientResponse.Applied response) {
        Outcome outcome = Outcome.of(response.result());
        if (outcome == Outcome.NO_SESSION) {
            hasLostSession = true;
            proposer.expired(this);
            return Verdict.NO_SESSION;
        }
        return outcome == Outcome.OUT_OF_ORDER ? Verdict.OUT_OF_ORDER : Verdict.FINAL;
    }

    @Override
    protected boolean outlastsTimeout(boolean isInDoubt) {
        return false;
    }

    @Override
    protected void overdue() {
        throw new IllegalStateException("a command of a group outlasts no timeout");
    }

    @Override
    protected void applied(long sequence, ClientResponse.Applied response) {
        if (Outcome.of(response.result()) == Outcome.APPLIED) {
            proposer.applied(this, response.index(), Outcome.resultOf(response.result()));
        } else {
            proposer.ended(
                    this,
                    null,
                    new OutcomeUnknownException(
                            "the command was applied, but its response was lost, and the leader no longer has its result; read the state instead"));
        }
    }

    @Override
    protected void failed(RequestException failure) {
        if (hasLostSession && failure instanceof NotAppliedException) {
            proposer.retry(this);
        } else {
            proposer.ended(this, null, failure);
        }
    }

    @Override
    protected void evicted() {
        timedOut();
    }

    @Override
    protected void timedOut() {
        proposer.ended(this, null, CallQueue.stuck("the command"));
    }
}
