package io.balsa.raft;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.Timer;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Changes the members or the leader of a group. If the leader refuses a change only for now, for example because a learner has not
 * caught up, this class tries again until the timeout.
 */
// Futures are compared by identity.
@SuppressWarnings("CollectionUndefinedEquality")
final class MemberChanges {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final RaftClient client;
    private final Timer timer;
    /** The changes that wait for their next attempt, with the reason of the last refusal. */
    private final Map<CompletableFuture<Void>, NotAppliedException> waiting = new ConcurrentHashMap<>();

    private volatile boolean hasEnded;

    MemberChanges(RaftClient client, Timer timer) {
        this.client = client;
        this.timer = timer;
    }

    /** @param send makes one attempt, with a timeout */
    private record Change(String name, Function<Duration, CompletableFuture<ClientResponse.Administered>> send) {
        NotAppliedException refused(String reason) {
            return new NotAppliedException(name + " was refused: " + reason);
        }
    }

    CompletableFuture<Void> change(MembershipChange change, Duration timeout) {
        return start(new Change("the change of members", rest -> client.changeMembership(change, rest)), timeout);
    }

    CompletableFuture<Void> transferLeadership(NodeId voter, Duration timeout) {
        return start(
                new Change("the leadership transfer", rest -> client.transferLeadership(Optional.of(voter), rest)),
                timeout);
    }

    private CompletableFuture<Void> start(Change change, Duration timeout) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        attempt(change, timer.nanoTime() + Durations.toNanos(timeout), result);
        return result;
    }

    private void attempt(Change change, long endNanos, CompletableFuture<Void> result) {
        waiting.remove(result);
        Duration rest = Durations.atLeastOneMilli(Duration.ofNanos(endNanos - timer.nanoTime()));
        CompletableFuture<?> unused = change.send().apply(rest).whenComplete((answer, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (answer instanceof ClientResponse.TransferTimedOut) {
                result.completeExceptionally(
                        new OutcomeUnknownException(
                                "the voter has not taken over the leadership within an election timeout; check that it runs and has caught up"));
            } else if (!(answer instanceof ClientResponse.Refused refused)) {
                result.complete(null);
            } else if (refused.tryAgain() && endNanos - timer.nanoTime() > PAUSE_NANOS) {
                waiting.put(result, change.refused(refused.reason()));
                timer.schedule(PAUSE_NANOS, () -> attempt(change, endNanos, result));
                if (hasEnded) {
                    // The timer may have ended too, and {@link #end} may have run before this change was added.
                    failWaiting();
                }
            } else {
                result.completeExceptionally(change.refused(refused.reason()));
            }
        });
    }

    /** Fails the changes that wait for their next attempt, including later ones. */
    void end() {
        hasEnded = true;
        failWaiting();
    }

    private void failWaiting() {
        waiting.forEach(CompletableFuture::completeExceptionally);
    }
}
