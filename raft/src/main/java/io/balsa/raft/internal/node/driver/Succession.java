package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.driver.FollowerReports.Follower;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.Health;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Decides by the followers' reports who may lead or vote next. The core checks only their logs. Pure functions. */
final class Succession {
    /** How long a named member gets to apply what the leader had applied when it was asked. */
    private static final long NAMED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a leader that must go waits for a healthy successor, before it takes the best one. */
    private static final long CHOICE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final Comparator<Follower> BY_FITNESS = Comparator.<Follower, Boolean>comparing(Follower::keepsUp)
            .thenComparing(Follower::isMute)
            .thenComparing(follower -> follower.canServe(0))
            .thenComparing(follower -> !follower.isSuspect())
            .thenComparingLong(
                    follower -> follower.report.map(HealthReport::appliedIndex).orElse(0L))
            .thenComparingLong(follower -> follower.progress.matchIndex());

    /** What becomes of an administrator's request. */
    sealed interface Verdict {}

    /** The core gets this request. */
    record Proceed(ClientRequest request) implements Verdict {}

    /** It needs newer reports. */
    record Wait() implements Verdict {}

    record Reject(String reason) implements Verdict {}

    private Succession() {}

    /**
     * The voter to which a sick leader should hand over now, if any.
     *
     * <p>Some slowness follows the leadership, as that of expensive reads does, and must not send it round in circles. So a leader finishes a warm-up
     * that its successor has had too. A member that has resigned takes over only from a leader that is stuck or corrupt.
     * A mute follower may be as slow as the leader, and gets a single try.
     */
    static Optional<NodeId> successorOfSick(Vitals own, boolean hasResigned, Collection<Follower> followers) {
        boolean lacksCheckpoints = own.hasCheckpointProblem();
        boolean isUnfit = own.isOutvoted() || own.blocksCommands();
        boolean mustGo = own.isOutvoted() || lacksCheckpoints || own.isStuck();
        return voters(followers).stream()
                .filter(Follower::keepsUp)
                .filter(follower -> isUnfit
                        || (lacksCheckpoints
                                && follower.report.orElseThrow().problem().isEmpty())
                        || (own.isOutrunBy(follower.report.orElseThrow())
                                && !own.warmup.shouldFinish(follower.warmup())))
                .filter(follower -> mustGo || !follower.report.orElseThrow().hasResigned())
                .max(BY_FITNESS)
                .or(() -> (isUnfit || mustGo) && !hasResigned ? bestMute(followers) : Optional.empty())
                .map(follower -> follower.progress.id());
    }

    private static Optional<Follower> bestMute(Collection<Follower> followers) {
        return voters(followers).stream()
                .filter(follower -> follower.isMute() && follower.progress.caughtUp())
                .max(BY_FITNESS);
    }

    /**
     * Judges a leadership transfer or a membership change.
     *
     * @param appliedIndex what the leader had applied when the request arrived
     */
    static Verdict judge(ClientRequest request, long appliedIndex, long waitedNanos, Collection<Follower> followers) {
        if (request instanceof ClientRequest.TransferLeadership transfer
                && transfer.target().isEmpty()) {
            return choose(appliedIndex, waitedNanos, voters(followers));
        }
        Optional<Follower> named = followers.stream()
                .filter(follower -> isAdvancedBy(request, follower))
                .findFirst();
        if (named.isEmpty() || named.get().isMute() || named.get().canServe(appliedIndex)) {
            return new Proceed(request);
        }
        if (waitedNanos < NAMED_WAIT_NANOS) {
            return new Wait();
        }
        Follower follower = named.get();
        // If all followers are behind, an operator must still be able to move the leadership.
        boolean mustCatchUp = request instanceof ClientRequest.ChangeMembership
                || voters(followers).stream().anyMatch(other -> other.canServe(appliedIndex));
        return follower.report
                .filter(report -> mustCatchUp || report.disqualification().isPresent())
                .<Verdict>map(report -> new Reject(report.disqualification()
                        .map(Health.Finding::detail)
                        .orElse("node " + follower.progress.id() + " has not caught up: it has applied "
                                + Math.min(report.appliedIndex(), follower.progress.matchIndex()) + " of "
                                + appliedIndex + " entries; try again later")))
                .orElse(new Proceed(request));
    }

    /** Whether a request would make this follower the leader or a voter. The core rejects a learner whose log lags. */
    private static boolean isAdvancedBy(ClientRequest request, Follower follower) {
        NodeId id = follower.progress.id();
        if (request instanceof ClientRequest.TransferLeadership transfer) {
            return follower.progress.voter() && transfer.target().equals(Optional.of(id));
        }
        MembershipChange change = ((ClientRequest.ChangeMembership) request).change();
        boolean isPromoted = (change instanceof MembershipChange.Promote promote
                        && promote.id().equals(id))
                || (change instanceof MembershipChange.Replace replace
                        && replace.learner().equals(id));
        return isPromoted && !follower.progress.voter() && follower.progress.caughtUp();
    }

    private static Verdict choose(long appliedIndex, long waitedNanos, List<Follower> voters) {
        if (voters.stream().allMatch(Follower::isMute)) {
            return new Proceed(new ClientRequest.TransferLeadership(Optional.empty()));
        }
        Optional<Follower> ready = voters.stream()
                .filter(follower -> follower.canServe(appliedIndex))
                .max(BY_FITNESS);
        if (waitedNanos < CHOICE_WAIT_NANOS
                && ready.filter(follower -> !follower.isSuspect()).isEmpty()) {
            return new Wait();
        }
        return new Proceed(new ClientRequest.TransferLeadership(
                ready.or(() -> voters.stream().max(BY_FITNESS)).map(follower -> follower.progress.id())));
    }

    private static List<Follower> voters(Collection<Follower> followers) {
        return followers.stream().filter(follower -> follower.progress.voter()).toList();
    }
}
