package io.balsa.raft.internal.node.commands;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Bounds a leader's uncommitted log by time. No renewal can overtake an entry, so the log should hold only as much as
 * keeps links and disks busy. The rest waits in {@link ProposalQueue}, where clients take turns.
 *
 * <p>The <em>target</em> is twice the time that a lone batch needs to commit, plus {@link #SLACK_NANOS}. The limit is
 * what the group commits in that time. Each batch gives a sample of that rate, by Little's law: the bytes that were
 * uncommitted with it, divided by its latency. A batch that meets the target can only raise the rate, since a light
 * load says nothing about capacity. One that misses it can also lower the rate, by at most half per round trip.
 *
 * <p>A slow disk makes batches miss the target without any queue: each waits for the sync before its own, and a large
 * one is synced twice. A smaller limit would not shorten that wait. Unlike a full link, such a disk commits many
 * batches at once, so those count more in a sample; see {@link #jointWeight}.
 *
 * <p>A batch is <em>lone</em> if less than {@link #MIN_BYTES} were ahead of its last proposal. So many bytes are always
 * allowed. If the group becomes slower than the target, the limit therefore falls until batches are lone, and the
 * target follows. Other changes would go unnoticed under constant load, so a busy window is drained every few seconds,
 * as in TCP's BBR. These <em>probes</em> are aligned on the clock, or the groups of one host would take each other's
 * queues for the latency of their link.
 *
 * <p>It has no clock, and is used by one driver.
 */
public final class CommitWindow {
    /** The least limit, which 256 small commands do not reach. */
    public static final long MIN_BYTES = 64 << 10;

    /** Covers the jitter of a busy host. With 10 ms, many busy sessions lose a fifth of their rate. */
    static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /**
     * A full window travels in at least so many batches, so that one is transferred while another is synced or
     * acknowledged. More would cost CPU time.
     */
    private static final int MIN_BATCHES = 2;

    /** Less costs a slow disk over a tenth of its rate, and more only lengthens the queue on a full link. */
    private static final int MAX_JOINT_WEIGHT = 5;

    /**
     * A probe idles for about two lone latencies. So the period doubles from probe to probe, while it stays below this
     * many.
     */
    private static final int LATENCIES_PER_PERIOD = 128;

    private static final long MIN_PERIOD_NANOS = 1L << 31;
    private static final long MAX_PERIOD_NANOS = 1L << 34;

    /**
     * @param loadBytes the uncommitted bytes when it was appended, including its own
     * @param loadNanos the time in which those were appended. They have not travelled faster, however soon it commits
     *     after them
     */
    private record Batch(
            long lastIndex, long bytes, long loadBytes, long loadNanos, boolean isLone, long appendedNanos) {}

    /** In the order of their indexes. */
    private final Deque<Batch> uncommitted = new ArrayDeque<>();

    /** The term in which this server leads; 0 while it does not, and then nothing is limited. */
    private long term;

    /** The bytes of {@link #uncommitted} and of the next batch. */
    private long bytes;

    private long nextBatchBytes;
    private boolean isNextBatchLone;

    private double bytesPerNano;

    /** Batches up to this index were appended under a higher rate, and do not lower it again. */
    private long loweredThrough;

    /** The smaller one of the last two samples, so that one pause does not raise the target. */
    private long loneNanos;

    private long lastSampleNanos;

    /** Batches up to this index were in flight with the last sample, so a pause may have hit them too. */
    private long sampledThrough;

    /**
     * Whether the last proposal may exceed the limit, as it may right after a lone batch. Two large proposals take
     * turns on a slow disk just as on a full link, and only a third one can commit together with another.
     */
    private boolean roundsUp;

    private boolean isProbing;
    private long nextProbeNanos;

    /** A power of two, so that longer periods end together with shorter ones. */
    private long periodNanos;

    /**
     * Notes what has been committed.
     *
     * @param leaderTerm the term in which this server leads, or 0
     */
    public void observe(long leaderTerm, long commitIndex, long nowNanos) {
        if (leaderTerm != term) {
            begin(leaderTerm, nowNanos);
        }
        Batch first = uncommitted.peekFirst();
        long jointBytes = 0;
        while (!uncommitted.isEmpty() && uncommitted.peekFirst().lastIndex <= commitIndex) {
            Batch batch = uncommitted.peekFirst();
            jointBytes += batch.lastIndex > first.lastIndex ? batch.bytes : 0;
            committed(batch, jointBytes, nowNanos);
            bytes -= uncommitted.removeFirst().bytes;
            roundsUp = batch.isLone && uncommitted.size() <= 1;
        }
    }

    /** Another leadership may use other links, so nothing that was measured holds. */
    private void begin(long leaderTerm, long nowNanos) {
        term = leaderTerm;
        uncommitted.clear();
        bytes = nextBatchBytes;
        bytesPerNano = 0;
        loweredThrough = 0;
        loneNanos = 0;
        lastSampleNanos = 0;
        sampledThrough = 0;
        roundsUp = false;
        isProbing = false;
        planProbe(MIN_PERIOD_NANOS, nowNanos);
    }

    private void committed(Batch batch, long jointBytes, long nowNanos) {
        long latencyNanos = Math.max(1, nowNanos - batch.appendedNanos);
        if (batch.isLone && batch.lastIndex > sampledThrough) {
            sampledThrough = uncommitted.peekLast().lastIndex;
            sampleLone(latencyNanos, nowNanos);
        } else if (!batch.isLone && latencyNanos > SLACK_NANOS / 2 && nowNanos - nextProbeNanos >= 0) {
            isProbing = true;
        }
        double sample =
                (batch.loadBytes + jointWeight() * jointBytes) / (double) Math.max(latencyNanos, batch.loadNanos);
        if (sample >= bytesPerNano) {
            bytesPerNano = sample;
        } else if (latencyNanos > targetNanos() && batch.lastIndex > loweredThrough) {
            bytesPerNano = Math.max(bytesPerNano / 2, sample);
            loweredThrough = uncommitted.peekLast().lastIndex;
        }
    }

    /**
     * How many more times a sample counts the bytes that have committed together with an earlier batch. They are about
     * half of a window that waits only for syncs, for up to twice the target, so it grows with any weight above 2. The
     * price is a queue of a few syncs if the link is full too. A group that commits within the slack is spared that.
     */
    private double jointWeight() {
        return MAX_JOINT_WEIGHT * loneNanos / (double) (loneNanos + SLACK_NANOS);
    }

    private void sampleLone(long latencyNanos, long nowNanos) {
        // Any lone batch serves a probe that was due. A probe goes on after a much higher sample, since only a second
        // one counts.
        boolean endsProbe = (isProbing || nowNanos - nextProbeNanos >= 0) && 2 * latencyNanos <= 3 * lastSampleNanos;
        long previousNanos = loneNanos;
        long previousTargetNanos = targetNanos();
        loneNanos = lastSampleNanos == 0 ? latencyNanos : Math.min(lastSampleNanos, latencyNanos);
        lastSampleNanos = latencyNanos;
        isProbing &= !endsProbe;
        if (loneNanos > 2 * previousNanos) {
            // The cause may be transient. So the limit must prove itself, and a probe follows soon.
            bytesPerNano *= (double) previousTargetNanos / (double) targetNanos();
            planProbe(MIN_PERIOD_NANOS, nowNanos);
        } else if (endsProbe) {
            long wantedNanos = Math.min(2 * periodNanos, Long.highestOneBit(LATENCIES_PER_PERIOD * loneNanos));
            long nextPeriodNanos = Math.max(MIN_PERIOD_NANOS, Math.min(MAX_PERIOD_NANOS, wantedNanos));
            // The next aligned instant may be very near, and two probes in a row would cost a burst too much time.
            planProbe(nextPeriodNanos, nowNanos + nextPeriodNanos / 2);
        }
    }

    private void planProbe(long newPeriodNanos, long afterNanos) {
        periodNanos = newPeriodNanos;
        nextProbeNanos = (afterNanos & -periodNanos) + periodNanos;
    }

    /** For how long an entry should stay uncommitted at most. */
    long targetNanos() {
        return 2 * loneNanos + SLACK_NANOS;
    }

    /** How long the group needs to commit so many bytes; without limit while its rate is unknown. */
    long nanosFor(long count) {
        return (long) (count / bytesPerNano);
    }

    private long limitBytes() {
        return isProbing ? 0 : (long) (bytesPerNano * (double) targetNanos());
    }

    /** Whether a proposal of this size may join the next batch. */
    boolean admits(long proposalBytes) {
        return term == 0 || bytes < MIN_BYTES || bytes + (roundsUp ? 1 : proposalBytes) <= limitBytes();
    }

    /**
     * Whether the next batch should leave before it takes more of the proposals that wait. Each stage handles a batch
     * as a whole, so one that takes longer than the slack would miss the target without any queue, and lower the limit.
     * It would also hide what a sync takes along. The joint weight may have raised the rate above that of the link.
     */
    public boolean isBatchFull() {
        long slackBytes = (long) (bytesPerNano * SLACK_NANOS / (1 + jointWeight()));
        long fullBytes = Math.min(limitBytes() / MIN_BATCHES, slackBytes);
        return term != 0 && nextBatchBytes >= Math.max(MIN_BYTES, fullBytes);
    }

    /**
     * Adds a proposal to the next batch. Upkeep must not count: it is never delayed, so it could keep the window full.
     */
    void add(long proposalBytes) {
        isNextBatchLone = bytes < MIN_BYTES;
        bytes += proposalBytes;
        nextBatchBytes += proposalBytes;
    }

    /** Notes that the next batch is in the log, up to this index. */
    void appended(long lastIndex, long nowNanos) {
        if (nextBatchBytes > 0) {
            long loadNanos = uncommitted.isEmpty() ? 0 : nowNanos - uncommitted.peekFirst().appendedNanos;
            uncommitted.addLast(new Batch(lastIndex, nextBatchBytes, bytes, loadNanos, isNextBatchLone, nowNanos));
        }
        nextBatchBytes = 0;
    }

    /** Notes that nothing of the next batch has entered the log. */
    void rejected() {
        bytes -= nextBatchBytes;
        nextBatchBytes = 0;
    }
}
