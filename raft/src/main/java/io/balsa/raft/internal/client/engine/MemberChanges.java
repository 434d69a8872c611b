package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes the members or the leader of a group. If the leader refuses a change only for now, for example because a learner has not
 * caught up, this class tries again until shortly before the timeout.
 */
// Futures are compared by identity.
@SuppressWarnings("CollectionUndefinedEquality")
public final class MemberChanges {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** A leader may hold a request for a second. A retry with less time could end without its response. */
    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    /** A former leader that hangs must not use up the timeout of a transfer. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private final RaftClient client;
    private final String ownAddress;
    private final Timer timer;
    /** The changes that wait for their next step, with their failure if the node stops first. */
    private final Map<CompletableFuture<Void>, RequestException> waiting = new ConcurrentHashMap<>();

    /** The finished change that has removed this node, which then finds no leader to confirm a repetition. */
    private volatile Optional<MembershipChange> ownRemoval = Optional.empty();

    /** The members whose removal has an unknown outcome, so that the next call for one of them is a retry. */
    private final Set<NodeId> removalsInDoubt = ConcurrentHashMap.newKeySet();

    private volatile boolean hasEnded;

    /** @param ownAddress where the client finds the member that makes the calls */
    public MemberChanges(RaftClient client, String ownAddress, Timer timer) {
        this.client = client;
        this.ownAddress = ownAddress;
        this.timer = timer;
    }

    /**
     * @param send makes one attempt, with a timeout
     * @param whenDone completes the result, once the leader has reported success
     * @param lastRetryNanos the latest time at which a retry begins
     */
    private record Change(
            String name,
            Function<Duration, CompletableFuture<ClientResponse.Administered>> send,
            Consumer<Change> whenDone,
            long endNanos,
            long lastRetryNanos,
            CompletableFuture<Void> result) {
        NotAppliedException refused(String reason) {
            return new NotAppliedException(name + " was refused: " + reason);
        }
    }

    /** Completes when the change is committed. */
    public CompletableFuture<Void> change(MembershipChange change, Duration timeout) {
        if (ownRemoval.equals(Optional.of(change))) {
            return CompletableFuture.completedFuture(null);
        }
        return change instanceof MembershipChange.Remove remove ? remove(remove, timeout) : send(change, timeout);
    }

    /**
     * A leader confirms the removal of a former member, since it can't tell a new request from a resend. Only this
     * class knows that the caller has just begun, and so means the successor.
     */
    private CompletableFuture<Void> remove(MembershipChange.Remove remove, Duration timeout) {
        NodeId id = remove.id();
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<?> unused = client.status(ownAddress, STATUS_TIMEOUT)
                // The change itself reports why this member does not respond.
                .handle((own, failure) -> failure == null && !removalsInDoubt.contains(id)
                        ? successorOf(id, own.configuration())
                        : Optional.<NodeId>empty())
                .thenCompose(successor -> successor.isEmpty()
                        ? send(remove, timeout)
                        : CompletableFuture.failedFuture(new NotAppliedException(
                                "the change of members was refused: no member has the ID " + id.value()
                                        + ", but a node has rejoined under that name; to remove it, use its ID, "
                                        + successor.get().value())))
                .whenComplete((done, wrapped) -> {
                    if (wrapped == null) {
                        removalsInDoubt.remove(id);
                        result.complete(null);
                        return;
                    }
                    Throwable failure = Futures.unwrap(wrapped);
                    if (failure instanceof OutcomeUnknownException) {
                        removalsInDoubt.add(id);
                    }
                    result.completeExceptionally(failure);
                });
        return result;
    }

    /** The member that has rejoined under this name, if none has the name as its ID. */
    private static Optional<NodeId> successorOf(NodeId name, Configuration members) {
        return members.members().stream()
                .filter(id -> !members.isMember(name) && id.name().equals(name.value()))
                .findFirst();
    }

    private CompletableFuture<Void> send(MembershipChange change, Duration timeout) {
        return start(
                "the change of members",
                rest -> client.changeMembership(change, rest),
                done -> finish(change, done.result()),
                timeout);
    }

    /** Completes when the voter leads. */
    public CompletableFuture<Void> transferLeadership(NodeId voter, Duration timeout) {
        return start(
                "the leadership transfer",
                rest -> client.transferLeadership(Optional.of(voter), rest),
                done -> confirm(voter, done),
                timeout);
    }

    private CompletableFuture<Void> start(
            String name,
            Function<Duration, CompletableFuture<ClientResponse.Administered>> send,
            Consumer<Change> whenDone,
            Duration timeout) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        long timeoutNanos = Durations.toNanos(timeout);
        long endNanos = timer.nanoTime() + timeoutNanos;
        long lastRetryNanos = endNanos - Math.min(MIN_RETRY_NANOS, timeoutNanos / 4);
        attempt(new Change(name, send, whenDone, endNanos, lastRetryNanos, result), Optional.empty());
        return result;
    }

    /** @param before why the last attempt did not succeed, which is the result if there is no time for another */
    private void attempt(Change change, Optional<RequestException> before) {
        CompletableFuture<Void> result = change.result();
        if (before.isPresent() && timer.nanoTime() - change.lastRetryNanos() > 0) {
            result.completeExceptionally(before.get());
            return;
        }
        Duration rest = Durations.atLeastOneMilli(Duration.ofNanos(change.endNanos() - timer.nanoTime()));
        CompletableFuture<?> unused = change.send().apply(rest).whenComplete((answer, failure) -> {
            if (failure instanceof OutcomeUnknownException && before.isPresent()) {
                result.completeExceptionally(new OutcomeUnknownException(failure.getMessage() + "; before that, "
                                + before.get().getMessage())
                        .initCause(failure));
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else if (answer instanceof ClientResponse.TransferTimedOut) {
                result.completeExceptionally(
                        new OutcomeUnknownException(
                                "the voter has not taken over the leadership within an election timeout; check that it runs and has caught up"));
            } else if (!(answer instanceof ClientResponse.Refused refused)) {
                change.whenDone().accept(change);
            } else if (refused.tryAgain()) {
                RequestException rejection = change.refused(refused.reason());
                schedule(change, PAUSE_NANOS, () -> attempt(change, Optional.of(rejection)), rejection);
            } else {
                result.completeExceptionally(change.refused(refused.reason()));
            }
        });
    }

    private void finish(MembershipChange change, CompletableFuture<Void> result) {
        CompletableFuture<?> unused = client.status(ownAddress, STATUS_TIMEOUT)
                .thenAccept(own -> noteRemoval(change, own))
                .whenComplete((noted, closed) -> result.complete(null));
    }

    private void noteRemoval(MembershipChange change, NodeStatus own) {
        if (change.equals(new MembershipChange.Remove(own.id()))
                || (change instanceof MembershipChange.Replace replace
                        && replace.voter().equals(own.id()))) {
            ownRemoval = Optional.of(change);
        }
    }

    /** A leader reports a transfer as done when it sees a later term, but any voter may win that election, or none. */
    private void confirm(NodeId voter, Change transfer) {
        CompletableFuture<?> unused = currentLeader().thenAccept(leader -> {
            if (leader.filter(id -> id.equals(voter) || id.name().equals(voter.value()))
                    .isPresent()) {
                transfer.result().complete(null);
                return;
            }
            RequestException failure = new OutcomeUnknownException("the leader has stepped down for " + voter + ", but "
                    + leader.map(id -> id + " leads now").orElse("this node knows no new leader")
                    + "; check that " + voter + " runs, and reaches the other members");
            Runnable next =
                    leader.isPresent() ? () -> attempt(transfer, Optional.of(failure)) : () -> confirm(voter, transfer);
            schedule(transfer, POLL_NANOS, next, failure);
        });
    }

    /** The leader that this member knows, if it still leads. A node that is no member relies on the former leader's view. */
    private CompletableFuture<Optional<NodeId>> currentLeader() {
        return client.status(ownAddress, STATUS_TIMEOUT)
                .thenCompose(
                        own -> own.exclusion().isEmpty() && own.configuration().isMember(own.id())
                                ? CompletableFuture.completedFuture(own)
                                : statusOf(client.leaderAddress()))
                .thenCompose(view -> statusOf(view.leader().map(LeaderHint::clientAddress)))
                .handle((status, failure) ->
                        failure == null && status.role() == Role.LEADER ? Optional.of(status.id()) : Optional.empty());
    }

    private CompletableFuture<NodeStatus> statusOf(Optional<String> leader) {
        return client.status(leader.filter(address -> !address.isEmpty()).orElse(ownAddress), STATUS_TIMEOUT);
    }

    /** @param failure the result if the timeout would expire before the step, or the node stops */
    private void schedule(Change change, long delayNanos, Runnable step, RequestException failure) {
        CompletableFuture<Void> result = change.result();
        if (change.endNanos() - timer.nanoTime() <= delayNanos) {
            result.completeExceptionally(failure);
            return;
        }
        waiting.put(result, failure);
        timer.schedule(delayNanos, () -> {
            waiting.remove(result);
            step.run();
        });
        if (hasEnded) {
            // The timer may have ended too, and {@link #end} may have run before this change was added.
            failWaiting();
        }
    }

    /** Fails the changes that wait for their next step, including later ones. */
    public void end() {
        hasEnded = true;
        failWaiting();
    }

    private void failWaiting() {
        waiting.forEach(CompletableFuture::completeExceptionally);
    }
}
