package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.WarningGrace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Logs why connections are refused or closed. A refused peer connects again and again, and must not fill the log. So each reason is
 * logged once an hour for each peer, up to a limit for each peer and for all peers. Further messages are logged at level debug.
 * A failure that restarts and membership changes also cause is logged at INFO, and is a warning only once it lasts. Thread-safe.
 */
public final class RefusalLog {
    static final int MAX_REASONS_OF_ONE = 16;
    static final int MAX_REASONS = 512;

    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Texts that differ only in numbers, such as the size of a frame, count as the same reason. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    private record Episode(long beganNanos, long seenNanos) {}

    private record Cause(String peer, String reason) {}

    private final Log logger;
    private final LongSupplier nanoTime;
    private final Map<String, Set<String>> reasons = new HashMap<>();
    private final Map<Cause, Episode> episodes = new HashMap<>();
    private int count;
    private long beganNanos;

    public RefusalLog(Log logger) {
        this(logger, System::nanoTime);
    }

    public RefusalLog(Log logger, LongSupplier nanoTime) {
        this.logger = logger;
        this.nanoTime = nanoTime;
        this.beganNanos = nanoTime.getAsLong();
    }

    /**
     * Logs a reason, unless it was logged within the last hour.
     *
     * @param peer a node id, or a host without the port that changes with every attempt
     * @param reason a word that distinguishes reasons whose texts differ only in numbers
     * @param text the message
     */
    public void warn(String peer, String reason, String text) {
        Verdict verdict = judge(peer, reason + ' ' + NUMBER.matcher(text).replaceAll("#"));
        if (verdict == Verdict.HIDDEN) {
            logger.debug("{}", text);
        } else {
            logger.warn("{}{}", text, verdict.hint);
        }
    }

    /** For a peer that this process keeps dialing: the failure lasts until {@link #forget}, however long an attempt takes. */
    public void warnIfLasting(String peer, String reason, String text) {
        logTransient(new Cause(peer, reason), text, Long.MAX_VALUE);
    }

    /** For attempts that may stop without a success: the failure lasts only while it recurs. */
    public void warnIfRecurring(String peer, String reason, String text) {
        logTransient(new Cause(peer, reason), text, WarningGrace.NANOS);
    }

    private void logTransient(Cause cause, String text, long maxGapNanos) {
        switch (observe(cause, maxGapNanos)) {
            case NEW -> logger.info("{}", text);
            case RECENT -> logger.debug("{}", text);
            case LASTING -> warn(cause.peer, cause.reason, text);
        }
    }

    private enum Age {
        NEW,
        RECENT,
        LASTING
    }

    private synchronized Age observe(Cause cause, long maxGapNanos) {
        long now = nanoTime.getAsLong();
        Episode episode = episodes.get(cause);
        if (episode != null && now - episode.seenNanos <= maxGapNanos) {
            episodes.put(cause, new Episode(episode.beganNanos, now));
            return now - episode.beganNanos < WarningGrace.NANOS ? Age.RECENT : Age.LASTING;
        }
        episodes.values().removeIf(old -> now - old.seenNanos >= PERIOD_NANOS);
        if (episodes.size() == MAX_REASONS) {
            // So many failures are no normal event, and the warnings are limited.
            return Age.LASTING;
        }
        episodes.put(cause, new Episode(now, now));
        return Age.NEW;
    }

    private enum Verdict {
        LOGGED(""),
        LAST_OF_PEER("; for up to an hour, further problems with this peer are logged at level debug only"),
        LAST_OF_ALL("; for up to an hour, further problems with connections are logged at level debug only"),
        HIDDEN("");

        private final String hint;

        Verdict(String hint) {
            this.hint = hint;
        }
    }

    private synchronized Verdict judge(String peer, String reason) {
        long now = nanoTime.getAsLong();
        if (now - beganNanos >= PERIOD_NANOS) {
            beganNanos = now;
            reasons.clear();
            count = 0;
        }
        if (count == MAX_REASONS) {
            return Verdict.HIDDEN;
        }
        Set<String> ofPeer = reasons.computeIfAbsent(peer, unused -> new HashSet<>());
        if (ofPeer.size() == MAX_REASONS_OF_ONE || !ofPeer.add(reason)) {
            return Verdict.HIDDEN;
        }
        count++;
        if (count == MAX_REASONS) {
            return Verdict.LAST_OF_ALL;
        }
        return ofPeer.size() == MAX_REASONS_OF_ONE ? Verdict.LAST_OF_PEER : Verdict.LOGGED;
    }

    /** The connection to this peer works again or is no longer needed, so its next problem is logged. */
    public synchronized void forget(String peer) {
        reasons.remove(peer);
        episodes.keySet().removeIf(cause -> cause.peer.equals(peer));
    }
}
