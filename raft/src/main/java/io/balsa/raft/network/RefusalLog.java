package io.balsa.raft.network;

import io.balsa.raft.logging.Log;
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
 * Thread-safe.
 */
final class RefusalLog {
    static final int MAX_REASONS_OF_ONE = 16;
    static final int MAX_REASONS = 512;

    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Texts that differ only in numbers, such as the size of a frame, count as the same reason. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    private final Log logger;
    private final LongSupplier nanoTime;
    private final Map<String, Set<String>> reasons = new HashMap<>();
    private int count;
    private long beganNanos;

    RefusalLog(Log logger) {
        this(logger, System::nanoTime);
    }

    RefusalLog(Log logger, LongSupplier nanoTime) {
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
    void warn(String peer, String reason, String text) {
        Verdict verdict = judge(peer, reason + ' ' + NUMBER.matcher(text).replaceAll("#"));
        if (verdict == Verdict.HIDDEN) {
            logger.debug("{}", text);
        } else {
            logger.warn("{}{}", text, verdict.hint);
        }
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

    /** The connection to this peer works again, so its next problem is logged. */
    synchronized void forget(String peer) {
        reasons.remove(peer);
    }
}
