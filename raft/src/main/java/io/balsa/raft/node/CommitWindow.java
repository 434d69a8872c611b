package io.balsa.raft.node;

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
 * load says nothing about capacity. One that misses it lowers the rate, by at most half per round trip.
 *
 * <p>A batch is <em>lone</em> if less than {@link #MIN_BYTES} were ahead of its last proposal. So many bytes are always
 * allowed. If the group becomes slower than the target, the limit therefore falls until batches are lone, and the
 * target follows. Other changes would go unnoticed under constant load, so a busy window is drained every few seconds,
 * as in TCP's BBR. These <em>probes</em> are aligned on the clock, or the groups of one host would take each other's
 * queues for the latency of their link.
 *
 * <p>It has no clock, and is used by one driver.
 */
final class CommitWindow {
    /** The least limit, which 256 small commands do not reach. */
    static final long MIN_BYTES = 64 << 10;

    /** Covers the jitter of a busy host. With 10 ms, many busy sessions lose a fifth of their rate. */
    static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /**
     * A full window travels in at least so many batches, so that one is transferred while another is synced or
     * acknowledged. More would cost CPU time.
     */
    private static final int MIN_BATCHES = 2;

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

    private boolean isProbing;
    private long probeBeganNanos;
    private long nextProbeNanos;

    /** A power of two, so that longer periods end together with shorter ones. */
    private long periodNanos;

    /**
     * Notes what has been committed.
     *
     * @param leaderTerm the term in which this server leads, or 0
     */
    void observe(long leaderTerm, long commitIndex, long nowNanos) {
        if (leaderTerm != term) {
            begin(leaderTerm, nowNanos);
        }
        while (!uncommitted.isEmpty() && uncommitted.peekFirst().lastIndex <= commitIndex) {
            committed(uncommitted.peekFirst(), nowNanos);
            bytes -= uncommitted.removeFirst().bytes;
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
        isProbing = false;
        planProbe(MIN_PERIOD_NANOS, nowNanos);
    }

    private void committed(Batch batch, long nowNanos) {
        long latencyNanos = Math.max(1, nowNanos - batch.appendedNanos);
        if (batch.isLone && batch.lastIndex > sampledThrough) {
            sampledThrough = uncommitted.peekLast().lastIndex;
            sampleLone(latencyNanos, nowNanos);
        } else if (!batch.isLone && latencyNanos > SLACK_NANOS / 2 && !isProbing && nowNanos - nextProbeNanos >= 0) {
            isProbing = true;
            probeBeganNanos = nowNanos;
        }
        double sample = batch.loadBytes / (double) Math.max(latencyNanos, batch.loadNanos);
        if (latencyNanos <= targetNanos()) {
            bytesPerNano = Math.max(bytesPerNano, sample);
        } else if (batch.lastIndex > loweredThrough && sample < bytesPerNano) {
            bytesPerNano = Math.max(bytesPerNano / 2, sample);
            loweredThrough = uncommitted.peekLast().lastIndex;
        }
    }

    private void sampleLone(long latencyNanos, long nowNanos) {
        // A probe goes on after a much higher sample, since only a second one counts.
        boolean endsProbe =
                isProbing && latencyNanos <= nowNanos - probeBeganNanos && 2 * latencyNanos <= 3 * lastSampleNanos;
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
            planProbe(Math.max(MIN_PERIOD_NANOS, Math.min(MAX_PERIOD_NANOS, wantedNanos)), nowNanos);
        }
    }

    private void planProbe(long newPeriodNanos, long nowNanos) {
        periodNanos = newPeriodNanos;
        nextProbeNanos = (nowNanos & -periodNanos) + periodNanos;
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
        return term == 0 || bytes < MIN_BYTES || bytes + proposalBytes <= limitBytes();
    }

    /**
     * Whether the next batch should leave before it takes more of the proposals that wait. Each stage handles a batch
     * as a whole, so one that takes longer than the slack would miss the target without any queue, and lower the limit.
     */
    boolean isBatchFull() {
        long fullBytes = Math.min(limitBytes() / MIN_BATCHES, (long) (bytesPerNano * SLACK_NANOS));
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
