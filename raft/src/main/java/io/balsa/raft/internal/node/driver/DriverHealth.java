package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.health.CommitAges;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.MemberContacts;
import io.balsa.raft.internal.health.ValidatorProbe;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.durability.LogWriter;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.Health;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a sick member from leading. It feeds the member's {@link Vitals}, exchanges reports, and carries out what {@link Succession} decides. It only
 * asks the core for transfers and drops messages, so it can't break safety. Used by the driver only, unless a method says otherwise.
 */
public final class DriverHealth {
    /** How often the followers are asked while an administrator's request waits for them. */
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How many election timeouts a leader's disk may hang before it lets others lead. */
    private static final int DISK_TIMEOUTS = 4;

    /** For how many election timeouts a sick member leaves an election to the others. Even the lowest priority has campaigned by then. */
    private static final int ABSTAINING_TIMEOUTS = 3;

    /** For how long a leader that has resigned is not preferred. It doubles with each relapse. */
    private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(16);

    private final Log logger = Log.ofReplica(DriverHealth.class);
    private final NodeId self;
    private final RaftCore core;
    private final Transport transport;
    private final Applier applier;
    private final LogWriter logWriter;
    private final Backpressure backpressure;
    private final Vitals vitals;
    private final DriverTime time;
    private final boolean canSleep;
    private final long timeoutNanos;
    private final long toleranceNanos;
    private final FollowerReports followers;
    private final CommitAges commits = new CommitAges();

    /** From any thread. */
    public final MemberContacts contacts = new MemberContacts();

    private Runnable onPeriod = () -> {};
    private Runnable onDiverged = () -> {};
    private boolean wasOutvoted;

    private long submittedSequence;
    /** The last entry that carries more than the time. */
    private long workIndex;

    private long periodAppliedIndex;
    private Optional<HealthReport> ofLeader = Optional.empty();
    private volatile long leaderAppliedIndex;
    private long periodNanos;
    private long polledNanos;
    private long periodAwakeNanos;
    /** Whether this period has had an append, a role change or a report of the leader. */
    private boolean hasNews;

    private long ledNanos;
    private long resignedNanos;
    private long backoffNanos;
    /** Whether the followers were last told of any finding. */
    private boolean hasSentFindings;

    /** What this follower has last reported as {@link HealthReport#awaitsCommits}. */
    private boolean awaitsCommits;

    private boolean waitsForFollower;
    private boolean hasCopied;
    private boolean isSecondCopy;

    private volatile List<Health.Finding> ofOthers = List.of();

    DriverHealth(RaftDriver.Parts parts, Backpressure backpressure, DriverTime time, Duration electionTimeout) {
        this.self = parts.self();
        this.core = parts.core();
        this.transport = parts.transport();
        this.applier = parts.applier();
        this.logWriter = parts.logWriter();
        this.vitals = parts.vitals();
        this.backpressure = backpressure;
        this.time = time;
        this.canSleep = parts.heartbeats().isPresent();
        this.timeoutNanos = electionTimeout.toNanos();
        this.toleranceNanos = Vitals.toleranceNanos(electionTimeout);
        this.followers = new FollowerReports(core, transport, electionTimeout.toMillis());
    }

    /** Call it before the driver starts. Neither action may block. */
    public void listen(Runnable afterPeriod, Runnable whenDiverged) {
        onPeriod = afterPeriod;
        onDiverged = whenDiverged;
    }

    void begin() {
        periodNanos = time.tickedNanos();
        periodAwakeNanos = time.awakeNanos();
        polledNanos = periodNanos - POLL_NANOS;
        resignedNanos = periodNanos - toleranceNanos;
        ledNanos = time.awakeNanos();
    }

    /** Notes an append that waits for the disk. */
    void submitted(Ready.Append append) {
        submittedSequence = append.sequence();
        hasNews = true;
        if (append.entries().size() != 1 || append.entries().get(0).type() != EntryType.CLOCK) {
            workIndex = core.lastIndex();
        }
        observe();
    }

    /** Measures. Pauses of the driver do not count, since the log writer and the state may have been paused too. */
    void observe() {
        long now = time.awakeNanos();
        long applied = applier.lastApplied();
        vitals.log.observe(submittedSequence, logWriter.persistedSequence(), now);
        vitals.state.finished(applied, now - Math.max(0, time.tickedNanos() - applier.appliedNanos()));
        vitals.state.observe(applier.applicable(core.commitIndex()), applied, now);
        vitals.behind.observe(leaderAppliedIndex, applied, now);
        // Commits also age while the group sleeps.
        commits.observe(core.commitIndex(), time.tickedNanos());
    }

    /** Called in each turn, after the core has had its inputs. */
    void step() {
        if (wasOutvoted != vitals.isOutvoted()) {
            wasOutvoted = !wasOutvoted;
            if (wasOutvoted) {
                onDiverged.run();
            }
        }
        observe();
        ledNanos = core.leader().isPresent() ? time.awakeNanos() : ledNanos;
        if (!awaitsCommits && applier.readsHaveWaited() && core.role() == Role.FOLLOWER) {
            core.leader().ifPresent(this::reportTo);
        }
        long elapsedNanos = time.tickedNanos() - periodNanos;
        if (elapsedNanos < Vitals.PERIOD_NANOS || extendsPeriod()) {
            return;
        }
        hasNews = false;
        periodAwakeNanos = time.awakeNanos();
        periodNanos = time.tickedNanos();
        if (!hasHadLeader()) {
            // It lacks a leader, and not entries.
            leaderAppliedIndex = 0;
            vitals.behind.clear();
        }
        followers.beginPeriod(applier.lastApplied());
        Stream<HealthReport> ofFollowers = followers.live().stream()
                .filter(FollowerReports.Follower::keepsUp)
                .flatMap(follower -> follower.report.stream());
        vitals.sample(
                new Vitals.Period(
                        elapsedNanos,
                        applier.hasQueuedWork(),
                        backpressure.writesSnapshot(),
                        backpressure.isHeldBySnapshot(),
                        periodAppliedIndex >= workIndex),
                Stream.concat(ofLeader.stream(), ofFollowers).toList());
        vitals.sampleWarmup(periodNanos);
        periodAppliedIndex = applier.lastApplied();
        waitsForFollower = followers.live().stream()
                .filter(follower -> follower.progress.voter())
                .flatMap(follower -> follower.report.stream())
                .anyMatch(vitals::shouldWaitFor);
        if (core.role() == Role.LEADER) {
            poll();
            // Commands wait during a transfer, so one that has failed is not retried at once.
            if (!staysForCheckpoint() && periodNanos - resignedNanos >= toleranceNanos) {
                Succession.successorOfSick(vitals, hasResigned(), followers.live())
                        .ifPresent(this::resign);
            }
        } else if (core.leader().isPresent()
                && ofLeader.map(report -> report.heard().isEmpty()).orElse(true)) {
            // A leader of an earlier version does not say whom it hears.
            contacts.update(reachable(core.configuration()), periodNanos);
        }
        onPeriod.run();
    }

    /** See {@code RaftNode.reachableMembers}. From any thread. */
    public Set<NodeId> reachable(Configuration members) {
        return members.members().stream()
                .filter(member ->
                        member.equals(self) || transport.obstacle(member).isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Whether this leader lags only because it has copied its store for a follower. A successor would have to begin that again, and the follower would
     * never catch up. If the copy stalls, one successor gets a try, since the store may be as slow on all members.
     */
    private boolean staysForCheckpoint() {
        hasCopied = followers.live().stream()
                        .anyMatch(follower -> follower.progress.mode().equals("SNAPSHOT"))
                && (vitals.waitsForCheckpoint() || (hasCopied && vitals.isSlow() && !vitals.isStateHung()));
        isSecondCopy = hasCopied
                && (isSecondCopy
                        || followers.live().stream()
                                .flatMap(follower -> follower.report.stream())
                                .anyMatch(HealthReport::hasResigned));
        return hasCopied && !vitals.hasCheckpointProblem() && (isSecondCopy || !vitals.isCopyStalled());
    }

    /**
     * The period of a healthy group without work counts neither sleeps nor waits for the thread. A late heartbeat of a busy host wakes all its groups,
     * and their reports would delay the next one. A member with a problem keeps its leader awake, and so is still asked.
     */
    private boolean extendsPeriod() {
        return canSleep
                && !hasNews
                && time.awakeNanos() - periodAwakeNanos < Vitals.PERIOD_NANOS
                && periodAppliedIndex == applier.lastApplied()
                && isAtRest();
    }

    /** Whether this member must pass its state to no other. */
    boolean withholdsSnapshots() {
        return isDiskStalled() || vitals.isOutvoted();
    }

    private void poll() {
        polledNanos = time.tickedNanos();
        ofOthers = followers.findings();
        HealthReport report = report();
        hasSentFindings = !report.findings().isEmpty();
        contacts.update(followers.heardBy(self), polledNanos);
        followers.poll(report.with(report.findings(), contacts.heard()));
    }

    private void resign(NodeId successor) {
        logger.warn(
                "node {} hands the leadership to node {}: {}",
                self,
                successor,
                vitals.findings().stream()
                        .map(Health.Finding::detail)
                        .findFirst()
                        .orElse("it was stuck"));
        if (!hasResigned()) {
            boolean isRelapse = backoffNanos > 0 && periodNanos - resignedNanos < 2 * MAX_BACKOFF_NANOS;
            backoffNanos = isRelapse ? Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS) : MIN_BACKOFF_NANOS;
        }
        resignedNanos = periodNanos;
        core.step(new Input.TransferLeadership(DriverRequests.NO_REQUEST, Optional.of(successor)));
    }

    /** Whether there is a leader, or the election of the next one has just begun. */
    private boolean hasHadLeader() {
        return time.awakeNanos() - ledNanos < ABSTAINING_TIMEOUTS * timeoutNanos;
    }

    /** See {@link Vitals#shouldWaitFor}. */
    boolean waitsForFollower() {
        return waitsForFollower;
    }

    private boolean hasResigned() {
        return time.tickedNanos() - resignedNanos < backoffNanos;
    }

    void received(NodeId from, HealthReport report) {
        if (core.role() == Role.LEADER) {
            followers.received(from, report);
            core.setAwaitsCommits(from, report.awaitsCommits());
            ofOthers = followers.findings();
        } else if (core.leader().equals(Optional.of(from))) {
            ofLeader = Optional.of(report);
            if (!report.heard().isEmpty()) {
                contacts.update(report.heard(), time.tickedNanos());
            }
            leaderAppliedIndex = report.appliedIndex();
            hasNews = true;
            probeValidator(report.validation());
            ofOthers = report.findings().stream()
                    .filter(finding -> !finding.member().equals(self))
                    .toList();
            reportTo(from);
        }
    }

    private void reportTo(NodeId leader) {
        awaitsCommits = applier.takeReadsHaveWaited();
        transport.sendReport(
                leader,
                vitals.report(applier.lastApplied(), hasResigned(), awaitsCommits, vitals.findings())
                        .encode());
    }

    private void probeValidator(ValidatorProbe.Sample sample) {
        long index = sample.index();
        if (index > 0 && index >= core.firstIndex() && index <= core.persistedIndex()) {
            applier.activities()
                    .probe()
                    .validator()
                    .ifPresent(validator -> logWriter.reader().read(index, index, Long.MAX_VALUE).stream()
                            .filter(entry -> entry.type() == EntryType.COMMAND)
                            .forEach(entry -> validator.accept(entry.payload(), sample.nanos())));
        }
    }

    void unreachable(NodeId peer) {
        followers.forget(peer);
    }

    void roleChanged(Ready.RoleChange change) {
        followers.clear();
        contacts.update(Set.of(), time.tickedNanos());
        applier.activities().probe().forget();
        hasNews = true;
        ofLeader = Optional.empty();
        ofOthers = List.of();
        if (change.role() == Role.LEADER) {
            vitals.warmup.elected(time.tickedNanos());
            poll();
        }
    }

    /** See {@link Succession#judge}. */
    Succession.Verdict judge(ClientRequest request, long appliedIndex, long waitedNanos) {
        if (core.role() == Role.LEADER && (waitedNanos == 0 || time.tickedNanos() - polledNanos >= POLL_NANOS)) {
            poll();
        }
        return Succession.judge(request, appliedIndex, waitedNanos, followers.live());
    }

    /** Whether the log's disk hangs. A leader must step down then, or its heartbeats would keep the others from electing one that can commit. */
    boolean isDiskStalled() {
        return vitals.log.stalledNanos(time.awakeNanos()) >= DISK_TIMEOUTS * timeoutNanos;
    }

    /** Whether a message must be dropped, since this member should neither lead nor campaign. */
    boolean withholds(Message message) {
        if (message instanceof Message.PreVote) {
            return isDiskStalled()
                    || (hasHadLeader()
                            && (vitals.isSlow()
                                    || vitals.isStalled()
                                    || vitals.isOutvoted()
                                    || vitals.blocksCommands()));
        }
        return (message instanceof Message.AppendEntries || message instanceof Message.RequestVote) && isDiskStalled();
    }

    /** Whether there is nothing to measure or to report, so that an idle group may sleep. */
    boolean isAtRest() {
        return vitals.isAtRest()
                && (core.role() != Role.LEADER
                        || (!hasSentFindings
                                && followers.areSettled()
                                && contacts.heard().equals(followers.heardBy(self))));
    }

    /** See {@link FollowerReports#progress}. */
    List<MemberProgress> progress() {
        return followers.progress(commits);
    }

    /** What a leader has last reported as applied. From any thread. */
    public long leaderAppliedIndex() {
        return leaderAppliedIndex;
    }

    /** This member's figures, and the findings about all members. From any thread. */
    public HealthReport report() {
        List<Health.Finding> findings = vitals.findings();
        findings.addAll(ofOthers);
        return vitals.report(applier.lastApplied(), false, false, findings);
    }
}
