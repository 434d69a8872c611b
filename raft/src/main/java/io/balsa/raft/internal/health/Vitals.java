package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A member's own verdict on its progress. The measure is <em>lag</em>: how long entries wait for its log, and for its state.
 *
 * <ul>
 *   <li>A lag beyond the {@linkplain #toleranceNanos tolerance} is a <em>problem</em>: the member can't stand in for another.
 *   <li>A member is <em>slow</em> if its lag has been many times that of another member for as long. Leadership follows this comparison, so a
 *       command that is slow everywhere moves nothing.
 * </ul>
 *
 * <p>The driver measures and the watchdog looks. Any thread may ask for the verdict, which reads no clock and never waits for the driver.
 */
public final class Vitals {
    /** How often lags are sampled and reported. */
    public static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_TOLERANCE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int TOLERANCE_TIMEOUTS = 6;
    /** A lag below this part of the tolerance is not worth an election: 50 ms by default. */
    private static final int FLOOR_DIVISOR = 60;

    static final int SLOW_FACTOR = 8;
    /** A reported lag fades by this factor per period, or the first member to finish a slow command would look fast. */
    private static final double FADING = 0.75;
    /** A slow member that has had no work for this many tolerances gets another chance. */
    private static final int IDLE_TOLERANCES = 3;
    /** A large snapshot takes its time, so only one that has taken this many tolerances is worth a warning. */
    private static final int SNAPSHOT_TOLERANCES = 10;

    /** Of appends for the disk. */
    public final Lag log = new Lag();
    /** Of committed entries for the state. */
    public final Lag state = new Lag();
    /** Of the entries that the leader has applied. Unlike the others, it covers those that have not arrived. */
    public final Lag behind = new Lag();

    public final LeaderWarmup warmup;

    private final NodeId self;
    private final Activities activities;
    private final Conditions conditions;
    private final long toleranceNanos;

    // Used by the driver only.
    private long logSampleNanos;
    private long stateSampleNanos;
    private long slowerNanos;
    private long idleNanos;

    private volatile Measured measured = new Measured(0, 0, 0, 0, 0, 0, 0, 0, Optional.empty());
    private volatile long blockedNanos;
    private volatile ValidatorProbe.Sample validation = ValidatorProbe.Sample.NONE;

    /** The last period, in nanoseconds. A lag fades, and a wait is that of the oldest work. */
    private record Measured(
            long logLag,
            long stateLag,
            int stateBusyPercent,
            long logWait,
            long stateWait,
            long behindWait,
            long snapshot,
            long heldBySnapshot,
            Optional<Part> slow) {}

    /** What is known about a member besides its lag. Called by any thread, and must not block. */
    public interface Conditions {
        List<Health.Finding> findings();

        /** Its background tasks that fail. Any other finding about the same part takes precedence. */
        default List<Health.Finding> failedTasks() {
            return List.of();
        }

        /** Whether its state differs from that of a majority. */
        default boolean isOutvoted() {
            return false;
        }

        /** Whether its store is making a checkpoint. One that hangs becomes a finding. */
        default boolean isCheckpointing() {
            return false;
        }

        /** Whether commands wait for a copy of the store that hardly grows. */
        default boolean isCopyStalled() {
            return false;
        }
    }

    public Vitals(NodeId self, Duration electionTimeout, Activities activities, Conditions conditions) {
        this.self = self;
        this.activities = activities;
        this.conditions = conditions;
        this.toleranceNanos = toleranceNanos(electionTimeout);
        this.warmup = new LeaderWarmup(toleranceNanos);
    }

    /** For how long a member may lag before it counts as sick. */
    public static long toleranceNanos(Duration electionTimeout) {
        return Math.max(MIN_TOLERANCE_NANOS, TOLERANCE_TIMEOUTS * electionTimeout.toNanos());
    }

    /**
     * What a member was doing at the end of a period.
     *
     * @param elapsedNanos since the last period, which is long ago if the group has slept
     * @param hasQueuedWork whether anything waits for the state's thread
     * @param isHeldBySnapshot whether the log is full until the snapshot that is being written is complete
     * @param isQuiet whether its entries, if any, carried only the time. These are cheap, so being quick at them proves nothing
     */
    public record Period(
            long elapsedNanos,
            boolean hasQueuedWork,
            boolean writesSnapshot,
            boolean isHeldBySnapshot,
            boolean isQuiet) {}

    /**
     * Samples the lags. By the driver only.
     *
     * @param peers the reports of members that have had the same work
     */
    public void sample(Period period, Collection<HealthReport> peers) {
        Lag.Sample ofLog = log.sample();
        Lag.Sample ofState = state.sample();
        long callNanos = period.hasQueuedWork ? stateCallNanos() : 0;
        validation = activities.probe().sample();
        logSampleNanos = ofLog.nanos();
        stateSampleNanos = Math.max(ofState.nanos(), callNanos);
        int busyPercent = callNanos >= PERIOD_NANOS ? 100 : ofState.busyPercent();
        Optional<Part> slower = peers.stream()
                .flatMap(peer -> slowerPart(peer, busyPercent).stream())
                .findFirst();
        boolean hadWork = (ofLog.hadWork() || ofState.hadWork()) && (!period.isQuiet || slower.isPresent());
        idleNanos = hadWork || callNanos > 0 ? 0 : idleNanos + period.elapsedNanos;
        Measured before = measured;
        double fading = Math.pow(FADING, (double) period.elapsedNanos / PERIOD_NANOS);
        measured = new Measured(
                Math.max(logSampleNanos, (long) (Math.min(before.logLag, 2 * toleranceNanos) * fading)),
                Math.max(stateSampleNanos, (long) (Math.min(before.stateLag, 2 * toleranceNanos) * fading)),
                busyPercent,
                log.waitedNanos(),
                state.waitedNanos(),
                behind.waitedNanos(),
                period.writesSnapshot ? before.snapshot + PERIOD_NANOS : 0,
                period.isHeldBySnapshot ? before.heldBySnapshot + PERIOD_NANOS : 0,
                slowPart(slower, before.slow));
    }

    /** Passes the last sample to {@link #warmup}. By the driver only. */
    public void sampleWarmup(long nowNanos) {
        boolean isReading =
                activities.lasting(0).stream().anyMatch(call -> call.blocksCommands && call.part == Part.READ);
        warmup.sample(nowNanos, Math.max(stateSampleNanos, stateCallNanos()), isSlow(), isReading);
        warmup.sampleParts(partsHeldUpFor(toleranceNanos / 2), partsHeldUpFor(toleranceNanos));
    }

    /** The innermost call of the state that has lasted this long, and the log if it has waited as long. */
    private List<Part> partsHeldUpFor(long nanos) {
        List<Part> parts = new ArrayList<>();
        activities.lasting(nanos).stream()
                .filter(call -> call.blocksCommands && call.part != Part.VALIDATOR)
                .findFirst()
                .ifPresent(call -> parts.add(call.part));
        if (logSampleNanos >= nanos) {
            parts.add(Part.LOG);
        }
        return parts;
    }

    /** Counts periods for and against this member, so that a single one changes nothing. Those without work prove nothing. */
    private Optional<Part> slowPart(Optional<Part> slower, Optional<Part> before) {
        if (slower.isPresent()) {
            slowerNanos = Math.min(toleranceNanos, slowerNanos + PERIOD_NANOS);
            return slowerNanos == toleranceNanos ? slower : before;
        }
        if (idleNanos == 0) {
            slowerNanos = Math.max(0, slowerNanos - 2 * PERIOD_NANOS);
        } else if (idleNanos >= IDLE_TOLERANCES * toleranceNanos) {
            slowerNanos = 0;
        }
        return slowerNanos == 0 ? Optional.empty() : before;
    }

    /** Under overload a state that is only a little slower has the whole queue, so the other one must also have had time to spare. */
    private Optional<Part> slowerPart(HealthReport peer, int busyPercent) {
        long floorNanos = Math.max(toleranceNanos / FLOOR_DIVISOR, 2 * (peer.logLagNanos() + peer.stateLagNanos()));
        if (logSampleNanos >= Math.max(floorNanos, SLOW_FACTOR * peer.logLagNanos())) {
            return Optional.of(Part.LOG);
        }
        if (peer.validatesFaster() && (validation.index() > 0 || activities.nanosIn(Part.VALIDATOR) >= PERIOD_NANOS)) {
            return Optional.of(Part.VALIDATOR);
        }
        boolean isSlower = stateSampleNanos >= Math.max(floorNanos, SLOW_FACTOR * peer.stateLagNanos())
                && (busyPercent >= 2 * peer.stateBusyPercent() || stateSampleNanos >= toleranceNanos);
        return isSlower
                ? Optional.of(activities.ofState().map(call -> call.part).orElse(Part.APPLY))
                : Optional.empty();
    }

    /** Whether this member is slow, and was much slower than a peer in the last period. By the driver only. */
    public boolean isOutrunBy(HealthReport peer) {
        return isSlow() && slowerPart(peer, measured.stateBusyPercent).isPresent();
    }

    /** Whether work has waited for twice the tolerance. By the driver only. */
    public boolean isStuck() {
        return Math.max(logSampleNanos, stateSampleNanos) >= 2 * toleranceNanos;
    }

    /** Whether nothing is being measured, so that the driver may sleep. By the driver only. */
    public boolean isAtRest() {
        Measured now = measured;
        return !log.isWaiting()
                && !state.isWaiting()
                && !behind.isWaiting()
                && now.logWait + now.stateWait + now.behindWait + now.snapshot == 0
                && Math.max(now.logLag, now.stateLag) < PERIOD_NANOS
                && now.slow.isEmpty();
    }

    /** Whether the measurements are too small for any finding. Cheap. */
    public boolean isWithinTolerance() {
        Measured now = measured;
        return now.slow.isEmpty()
                && blockedNanos + now.logWait + now.stateWait + now.behindWait + now.snapshot + now.heldBySnapshot
                        < toleranceNanos;
    }

    /** Sets for how long the driver has been blocked. */
    public void blocked(long nanos) {
        blockedNanos = nanos;
    }

    /** Whether this member is persistently much slower than another. */
    public boolean isSlow() {
        return measured.slow.isPresent();
    }

    /** Whether requests would wait long here, and not on another member. Cheap. */
    public boolean isStalled() {
        Measured now = measured;
        return blockedNanos >= toleranceNanos
                || now.behindWait >= toleranceNanos
                || (now.slow.isPresent() && isStateHung());
    }

    /** Whether one call has occupied the state for the whole tolerance. */
    public boolean isStateHung() {
        return stateCallNanos() >= toleranceNanos;
    }

    private long stateCallNanos() {
        return activities.ofState().map(Activities.Call::nanos).orElse(0L);
    }

    /** Whether a leader would let no command through, although no entry waits. That may be as bad on any other member. */
    public boolean blocksCommands() {
        return measured.heldBySnapshot >= toleranceNanos || activities.nanosIn(Part.VALIDATOR) >= 2 * toleranceNanos;
    }

    /** See {@link Conditions#isOutvoted}. */
    public boolean isOutvoted() {
        return conditions.isOutvoted();
    }

    /** Whether a follower could not catch up from this member's store. */
    public boolean hasCheckpointProblem() {
        return conditions.findings().stream().anyMatch(Part.CHECKPOINT::isNamedBy);
    }

    /** Whether commands wait for the store to copy itself. */
    public boolean waitsForCheckpoint() {
        return activities.nanosIn(Part.SNAPSHOT) > 0 && conditions.isCheckpointing();
    }

    /** See {@link Conditions#isCopyStalled}. */
    public boolean isCopyStalled() {
        return conditions.isCopyStalled();
    }

    /**
     * Whether this leader's state is saturated, and a follower that is nearly as fast is about to have a problem. Under lasting overload it would fall
     * behind without bound. A sick follower holds up no command.
     */
    public boolean shouldWaitFor(HealthReport follower) {
        return measured.stateLag >= PERIOD_NANOS
                && follower.stateLagNanos() >= Math.max(toleranceNanos / 2, measured.stateLag)
                && !follower.isSlow()
                && follower.problem().isEmpty();
    }

    /** What the state's thread is doing; completes "it is …". */
    public Optional<String> stateActivity() {
        return activities.ofState().map(call -> call.part.activity());
    }

    /** The problem of a member whose log or state lags. */
    public Optional<Health.Finding> lagProblem() {
        return lagFindings(measured).stream().filter(Health.Finding::isProblem).findFirst();
    }

    /** All that is wrong with this member; at most one finding per part. */
    public List<Health.Finding> findings() {
        Measured now = measured;
        List<Health.Finding> findings = lagFindings(now);
        conditions.findings().forEach(condition -> add(findings, condition));
        boolean isHeld = now.heldBySnapshot >= toleranceNanos;
        if (isHeld || now.snapshot >= SNAPSHOT_TOLERANCES * toleranceNanos) {
            add(
                    findings,
                    Part.SNAPSHOT.finding(
                            self,
                            isHeld,
                            "has been writing a snapshot, or syncing its store, for " + inWords(now.snapshot)
                                    + (isHeld ? ", and its log is full" : "") + ": check its disk"));
        }
        activities.lasting(toleranceNanos).stream()
                .filter(call -> !call.blocksCommands || call.part == Part.VALIDATOR)
                .forEach(call -> add(findings, describe(call)));
        activities.failure().ifPresent(failure -> add(findings, failure));
        now.slow.ifPresent(part -> add(findings, part.finding(self, false, describeSlow(part, now))));
        if (activities.validatingNanos() >= toleranceNanos) {
            add(
                    findings,
                    Part.VALIDATOR.finding(
                            self,
                            false,
                            "validates commands without a break, which limits their rate: make the validator faster"));
        }
        conditions.failedTasks().forEach(warning -> add(findings, warning));
        return findings;
    }

    private static String describeSlow(Part part, Measured now) {
        return "is much slower than another member at " + part.activity()
                + (part == Part.VALIDATOR
                        ? ": check what its validator waits for"
                        : ": entries wait " + inWords(part == Part.LOG ? now.logLag : now.stateLag)
                                + "; check its disk and CPUs");
    }

    /** Names the cause and not its effects: a hung call also makes entries wait, and the member fall behind. */
    private List<Health.Finding> lagFindings(Measured now) {
        List<Health.Finding> findings = new ArrayList<>();
        for (Activities.Call call : activities.lasting(toleranceNanos)) {
            if (findings.isEmpty() && call.blocksCommands && call.part != Part.VALIDATOR) {
                findings.add(describe(call));
            }
        }
        if (findings.isEmpty() && blockedNanos >= toleranceNanos) {
            findings.add(Part.LOG.finding(
                    self,
                    true,
                    "has been blocked for " + inWords(blockedNanos)
                            + ", probably by the disk of its log: check that disk, or stop the node"));
        } else if (findings.isEmpty() && now.stateWait >= toleranceNanos) {
            findings.add(Part.APPLY.finding(
                    self,
                    true,
                    "lags by " + inWords(now.stateWait)
                            + " in applying commands: wait until it has caught up, or check its disk and CPUs"));
        }
        if (now.logWait >= toleranceNanos) {
            add(
                    findings,
                    Part.LOG.finding(
                            self,
                            true,
                            "has waited " + inWords(now.logWait)
                                    + " for the disk of its log: check that disk, or stop the node"));
        }
        if (findings.isEmpty() && now.behindWait >= toleranceNanos) {
            findings.add(Part.LOG.finding(
                    self,
                    true,
                    "is " + inWords(now.behindWait) + " behind its leader, and needs entries or a snapshot from it:"
                            + " wait until it has caught up, or check its network and free disk space"));
        }
        return findings;
    }

    private Health.Finding describe(Activities.Call call) {
        return call.part.finding(
                self,
                call.blocksCommands,
                "has been " + call.part.activity() + " for " + inWords(call.nanos())
                        + ": if that is unexpected, look at" + " its thread " + call.threadName.get()
                        + " in a thread dump, or restart the node");
    }

    private static void add(List<Health.Finding> findings, Health.Finding finding) {
        if (findings.stream().noneMatch(known -> known.part().equals(finding.part()))) {
            findings.add(finding);
        }
    }

    /** This member's figures, with the given findings. */
    public HealthReport report(
            long appliedIndex, boolean hasResigned, boolean awaitsCommits, List<Health.Finding> findings) {
        Measured now = measured;
        long callNanos = stateCallNanos();
        return new HealthReport(
                appliedIndex,
                Math.max(now.logLag, blockedNanos),
                Math.max(now.stateLag, callNanos >= PERIOD_NANOS ? callNanos : 0),
                now.stateBusyPercent,
                now.slow.isPresent(),
                hasResigned,
                isOutvoted(),
                findings,
                validation,
                activities.probe().wasFaster() && activities.nanosIn(Part.VALIDATOR) < PERIOD_NANOS,
                warmup.summary(),
                awaitsCommits);
    }

    private static String inWords(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        return millis < 2_000 ? millis + " ms" : millis / 1_000 + " s";
    }
}
