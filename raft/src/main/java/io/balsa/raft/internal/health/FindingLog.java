package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Logs a finding once it has lasted for its delay or becomes a problem, again after a minute, after ten more, then every hour, and when it is gone.
 * So a short disturbance writes no line, and a long one does not fill the log. What a restart also causes is logged at INFO during the {@link WarningGrace}.
 * Each source of findings needs an instance of its own. Not thread-safe.
 */
public final class FindingLog {
    private static final List<Duration> BACKOFFS =
            List.of(Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofHours(1));

    /** Clients that come and go at the limit must not write two lines each second. */
    private static final long CONNECTIONS_QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Takes the lines. */
    public interface Sink {
        void write(boolean isWarning, String line);
    }

    private record Key(Part part, String subject) {}

    private static final class Episode {
        final long beganNanos;
        long seenNanos;
        long dueNanos;
        int lines;
        boolean wasProblem;
        boolean isLogged;

        Episode(long beganNanos, Duration delay) {
            this.beganNanos = beganNanos;
            this.dueNanos = beganNanos + delay.toNanos();
        }
    }

    private final Sink sink;
    private final Map<Key, Episode> episodes = new HashMap<>();
    private long nowNanos;
    private long rejectedConnections;
    private boolean isStarting;

    /** The term in which the member led at the last update; otherwise 0. */
    private long ledTerm;

    /** A log for a member of a group, whose name is empty unless the process has many. */
    public FindingLog(String group) {
        Log logger = Log.ofGroup(FindingLog.class, group);
        this.sink = (isWarning, line) -> {
            if (isWarning) {
                logger.warn("{}", line);
            } else {
                logger.info("{}", line);
            }
        };
    }

    public FindingLog(Sink sink) {
        this.sink = sink;
    }

    /** Takes the current findings of one member's {@link Vitals}. */
    public void update(List<Health.Finding> findings, long elapsedNanos) {
        if (findings.isEmpty() && isQuiet()) {
            return;
        }
        Map<Part, Reading> readings = new TreeMap<>();
        for (Key key : episodes.keySet()) {
            readings.put(
                    key.part,
                    Reading.well(
                            key.part,
                            key.subject,
                            time -> "node " + key.subject + " has recovered (" + key.part.label() + ")"));
        }
        for (Health.Finding finding : findings) {
            Part part = Part.valueOf(finding.part().toUpperCase(Locale.ROOT));
            // The lines of many groups would displace others. The output reports its losses when it is back.
            // Pending membership changes are logged where they are planned.
            if (part != Part.OUTPUT && part != Part.MEMBERSHIP) {
                readings.put(
                        part,
                        new Reading(
                                part,
                                finding.member().toString(),
                                Optional.of(finding),
                                Duration.ZERO,
                                time -> finding.detail()));
            }
        }
        log(readings.values(), elapsedNanos);
    }

    /** Takes the current usage of a host. */
    public void update(NodeId host, HostUsage usage, long elapsedNanos) {
        long before = rejectedConnections;
        rejectedConnections =
                usage.connections().map(ConnectionCounts::rejected).orElse(0L);
        log(CapacityRules.of(host, usage, rejectedConnections > before), elapsedNanos);
    }

    /** Takes what a member knows of its group. Only the leader logs silent voters, and a node that takes no part says why elsewhere. */
    public void update(MemberRules.View view, long elapsedNanos) {
        update(view, List.of(), elapsedNanos);
    }

    void update(MemberRules.View view, List<Reading> more, long elapsedNanos) {
        NodeStatus status = view.status();
        boolean leads = status.role() == Role.LEADER;
        boolean takesPart = status.exclusion().isEmpty() && !status.voters().isEmpty();
        if (takesPart && ledTerm > 0 && !leads) {
            sink.write(MemberRules.hasTimedOutAsLeader(view, ledTerm), MemberRules.lostLeadership(view, ledTerm));
        }
        ledTerm = leads ? status.term() : 0;
        log(
                Stream.concat(MemberRules.of(view).stream(), more.stream())
                        .filter(reading -> takesPart && (leads || reading.part() != Part.CONTACT))
                        .toList(),
                elapsedNanos);
    }

    /** Sets whether the member has known no leader since it started, so that the others may be starting too. */
    public void setStarting(boolean starting) {
        isStarting = starting;
    }

    /** Whether the last update has left nothing to follow. */
    boolean isQuiet() {
        return episodes.isEmpty();
    }

    /** A subject without a reading is dropped in silence. */
    void log(Collection<Reading> readings, long elapsedNanos) {
        nowNanos += elapsedNanos;
        Set<Key> current = new HashSet<>();
        for (Reading reading : readings) {
            Key key = new Key(reading.part(), reading.subject());
            if (reading.finding().isPresent()) {
                warnIfDue(reading, episodes.computeIfAbsent(key, any -> new Episode(nowNanos, reading.delay())));
                current.add(key);
            } else if (episodes.containsKey(key) && !recovers(reading, episodes.get(key))) {
                current.add(key);
            }
        }
        episodes.keySet().retainAll(current);
    }

    private void warnIfDue(Reading reading, Episode episode) {
        boolean isProblem = reading.finding().orElseThrow().isProblem();
        episode.seenNanos = nowNanos;
        if (nowNanos >= episode.dueNanos || (isProblem && !episode.wasProblem)) {
            boolean mayBeRestart = reading.part() == Part.CONTACT || (reading.part() == Part.LEADER && isStarting);
            boolean isWarning = !mayBeRestart || nowNanos - episode.beganNanos >= WarningGrace.NANOS;
            if (isWarning) {
                episode.dueNanos = nowNanos
                        + BACKOFFS.get(Math.min(episode.lines, BACKOFFS.size() - 1))
                                .toNanos();
                episode.lines++;
            } else {
                episode.dueNanos = episode.beganNanos + WarningGrace.NANOS;
            }
            episode.isLogged = true;
            episode.wasProblem = isProblem;
            sink.write(isWarning, reading.line().apply(Duration.ofNanos(nowNanos - episode.beganNanos)));
        }
    }

    private boolean recovers(Reading reading, Episode episode) {
        if (reading.part() == Part.CONNECTIONS && nowNanos - episode.seenNanos < CONNECTIONS_QUIET_NANOS) {
            return false;
        }
        if (episode.isLogged) {
            sink.write(false, reading.line().apply(Duration.ofNanos(nowNanos - episode.beganNanos)));
        }
        return true;
    }
}
