package io.balsa.raft.internal.node.health;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.FindingLog;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.driver.RaftDriver;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.ReadConsistency;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * What a sick node still does when none of its tasks runs: it logs what is wrong, and sends its clients to other members.
 * Thread-safe.
 */
public final class NodeHealth {
    /** A host may have thousands of groups awake. Without a call or a lag, it collects the findings of each only once a second. */
    private static final int SKIPPED_LOOKS = 3;

    private final RaftDriver.Parts parts;
    private final RaftDriver driver;
    private final Consumer<String> redirectReads;
    private final Vitals vitals;
    private final FindingLog log;
    private volatile Runnable stopLooks = () -> {};

    // Used by the watchdog only.
    private boolean hasRedirected;
    private int skippableLooks;

    /**
     * @param redirectReads ends the reads and watches that wait at this node, for a reason
     * @param group see {@link FindingLog}
     */
    public NodeHealth(RaftDriver.Parts parts, RaftDriver driver, Consumer<String> redirectReads, String group) {
        this.parts = parts;
        this.driver = driver;
        this.redirectReads = redirectReads;
        this.vitals = parts.vitals();
        this.log = new FindingLog(group);
    }

    public void start(TaskRunner runner, BooleanSupplier isRunning) {
        LongPredicate check = elapsedNanos -> {
            if (!isRunning.getAsBoolean()) {
                close();
                return true;
            }
            return parts.clock().isStopped() || look(elapsedNanos);
        };
        stopLooks = parts.heartbeats()
                .map(replica -> replica.watchHealth(runner, parts.applier().activities(), check))
                .orElseGet(() -> runner.watch(elapsedNanos -> {
                    boolean unused = check.test(elapsedNanos);
                }));
    }

    public void close() {
        stopLooks.run();
    }

    /** Returns whether there is anything to watch even if the group sleeps. */
    private boolean look(long elapsedNanos) {
        long hostPulse = parts.heartbeats().map(HostHeartbeats.Replica::pulse).orElse(0L);
        boolean hasRivals = driver.observed().configuration().voters().size() > 1;
        long blockedNanos = parts.watch().look(elapsedNanos, hostPulse, hasRivals);
        boolean hasCalls = parts.applier().activities().pass(elapsedNanos);
        vitals.blocked(blockedNanos);
        if (!hasCalls && vitals.isWithinTolerance() && !parts.watch().isDeposed() && skippableLooks-- > 0) {
            return true;
        }
        List<Health.Finding> findings = vitals.findings();
        log.update(findings, elapsedNanos);
        skippableLooks = findings.isEmpty() && parts.heartbeats().isPresent() ? SKIPPED_LOOKS : 0;
        if (parts.watch().isDeposed() || !findings.stream().allMatch(Part.OUTPUT::isNamedBy)) {
            // A sleeping driver neither reports nor finds out whether it still leads.
            // A blocked output would wake all groups.
            parts.heartbeats().ifPresent(HostHeartbeats.Replica::disturb);
        }
        boolean redirects = redirects();
        if (redirects && !hasRedirected) {
            redirectReads.accept(reason());
        }
        hasRedirected = redirects;
        return hasCalls || blockedNanos > 0 || !findings.isEmpty();
    }

    /** Whether clients are better served by another member. */
    boolean redirects() {
        return vitals.isStalled() && driver.observed().role() != Role.LEADER;
    }

    /** Whether {@link #respond} must see each command. */
    public boolean screensCommands() {
        return redirects() || vitals.isOutvoted();
    }

    /** Why nothing may be read from this member's state, if that differs from a majority's. */
    public Optional<String> divergence() {
        return vitals.isOutvoted()
                ? vitals.findings().stream()
                        .filter(finding -> Part.DIGEST.isNamedBy(finding) && finding.isProblem())
                        .map(Health.Finding::detail)
                        .findFirst()
                : Optional.empty();
    }

    /** Ends the reads and watches that began before the divergence was known. */
    public void diverged() {
        divergence().ifPresent(redirectReads);
    }

    /** The result of a command comes from the leader's state too. A sole voter has no successor, and needs a command to be verified again. */
    private boolean revealsState(ClientRequest request) {
        return request instanceof ClientRequest.Read read
                ? !read.isBarrier()
                : request instanceof ClientRequest.Propose
                        && driver.observed().configuration().allVoters().size() > 1;
    }

    /** The response to a request that must not wait for the node's tasks; empty for all others. */
    public Optional<ClientResponse> respond(ClientRequest request, Supplier<Optional<LeaderHint>> leader) {
        if (vitals.isOutvoted() && revealsState(request)) {
            // With a hint, since the client may know no other member.
            Optional<LeaderHint> other = leader.get().filter(hint -> !hint.id().equals(parts.self()));
            return other.isPresent()
                    ? Optional.of(new ClientResponse.NotLeader(other))
                    : divergence().map(ClientResponse.Unavailable::new);
        }
        if (request instanceof ClientRequest.SnapshotPart && vitals.isOutvoted()) {
            return Optional.of(new ClientResponse.Unavailable("the state of node " + parts.self()
                    + " differs from that of the majority; back up another member"));
        }
        if (!redirects()) {
            return Optional.empty();
        }
        if (request instanceof ClientRequest.Propose) {
            return Optional.of(new ClientResponse.NotLeader(leader.get()));
        }
        return request instanceof ClientRequest.Read read && wouldWait(read)
                ? Optional.of(new ClientResponse.Unavailable(reason()))
                : Optional.empty();
    }

    /** A read that accepts a stale state is still served, as long as the state responds. */
    private boolean wouldWait(ClientRequest.Read read) {
        boolean isApplied = read.consistency() == ReadConsistency.LOCAL
                || (read.consistency() == ReadConsistency.SESSION
                        && read.minIndex() <= parts.applier().lastApplied());
        return !isApplied
                || read.isWatched()
                || (vitals.isStateHung() && !parts.applier().allowsConcurrentReads());
    }

    private String reason() {
        return vitals.lagProblem().map(Health.Finding::detail).orElse("node " + parts.self() + " is catching up");
    }

    /** Why the node is not ready, if the reason is in the node itself. */
    public Optional<String> obstacle() {
        Optional<String> problem = vitals.lagProblem().map(Health.Finding::detail);
        Observed now = driver.observed();
        long known = Math.max(now.commitIndex(), driver.health().leaderAppliedIndex());
        long applied = parts.applier().lastApplied();
        if (problem.isPresent() || now.leader().isEmpty() || applied >= known) {
            return problem;
        }
        return Optional.of("it is " + vitals.stateActivity().orElse("catching up") + ", and has applied " + applied
                + " of " + known + " entries; waiting longer helps");
    }
}
