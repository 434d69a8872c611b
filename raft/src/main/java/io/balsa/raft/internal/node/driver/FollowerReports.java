package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.health.CommitAges;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.LeaderWarmup;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.Health;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a leader knows of the health of the followers that it hears. It sends them its own report, and each responds with its own. Used by the driver
 * only.
 */
final class FollowerReports {
    /** A follower that has acknowledged heartbeats but sent no report for this many periods is of an earlier version. */
    private static final int MAX_SILENT_PERIODS = 4;

    /** One follower. */
    static final class Follower {
        MemberProgress progress;
        /** Empty before the first one. */
        Optional<HealthReport> report = Optional.empty();
        /** Whether it had applied, when it reported, what the leader had applied a period before. */
        boolean isCurrent;

        private int silentPeriods;

        /** Whether only its log can be judged, since it or the transport knows no reports. */
        boolean isMute() {
            return silentPeriods > MAX_SILENT_PERIODS;
        }

        /** Whether it is not disqualified, and its log and its state have reached an index. */
        boolean canServe(long index) {
            return progress.matchIndex() >= index
                    && report.filter(known -> known.appliedIndex() >= index
                                    && known.disqualification().isEmpty())
                            .isPresent();
        }

        /** Whether it keeps up with the leader. */
        boolean keepsUp() {
            return progress.caughtUp() && isCurrent && canServe(0);
        }

        LeaderWarmup.Summary warmup() {
            return report.map(HealthReport::warmup).orElse(LeaderWarmup.Summary.NONE);
        }

        /** Whether it should lead only if no other member can. */
        boolean isSuspect() {
            return report.filter(known -> known.isSlow()
                            || known.hasResigned()
                            || known.problem().isPresent())
                    .isPresent();
        }
    }

    private final RaftCore core;
    private final Transport transport;
    private final long electionTimeoutMillis;
    private final Map<NodeId, Follower> followers = new TreeMap<>();
    /** What the leader had applied when this period began, and the one before. */
    private long appliedIndex;

    private long earlierAppliedIndex;

    FollowerReports(RaftCore core, Transport transport, long electionTimeoutMillis) {
        this.core = core;
        this.transport = transport;
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    /** The followers that the leader hears. One that was silent may have restarted, so its report is dropped. */
    Collection<Follower> live() {
        List<NodeId> heard = new ArrayList<>();
        for (MemberProgress progress : core.progress()) {
            if (progress.silentMillis() < electionTimeoutMillis) {
                followers.computeIfAbsent(progress.id(), any -> new Follower()).progress = progress;
                heard.add(progress.id());
            }
        }
        followers.keySet().retainAll(heard);
        return followers.values();
    }

    /** The leader, and the live followers that have responded to it. A new leader counts silence only from its election. */
    Set<NodeId> heardBy(NodeId leader) {
        Set<NodeId> heard = new HashSet<>(Set.of(leader));
        for (Follower follower : live()) {
            if (follower.progress.matchIndex() > 0 || follower.report.isPresent()) {
                heard.add(follower.progress.id());
            }
        }
        return heard;
    }

    void beginPeriod(long lastApplied) {
        earlierAppliedIndex = appliedIndex;
        appliedIndex = lastApplied;
        for (Follower follower : live()) {
            if (follower.isMute()) {
                follower.report = Optional.empty();
            } else {
                follower.silentPeriods++;
            }
        }
    }

    /** Asks all live followers for their reports. */
    void poll(HealthReport own) {
        byte[] bytes = own.encode();
        for (Follower follower : live()) {
            if (!transport.sendReport(follower.progress.id(), bytes) && follower.report.isEmpty()) {
                follower.silentPeriods = MAX_SILENT_PERIODS + 1;
            }
        }
    }

    void received(NodeId from, HealthReport report) {
        Follower follower = followers.get(from);
        if (follower != null) {
            follower.report = Optional.of(report);
            follower.isCurrent = report.appliedIndex() >= earlierAppliedIndex;
            follower.silentPeriods = 0;
        }
    }

    /** Drops the report of a follower whose connection broke, since it may have restarted. */
    void forget(NodeId id) {
        followers.remove(id);
    }

    void clear() {
        followers.clear();
    }

    /** What the followers say about themselves. */
    List<Health.Finding> findings() {
        List<Health.Finding> findings = new ArrayList<>();
        followers.forEach((id, follower) -> follower.report.ifPresent(report -> report.findings().stream()
                .filter(finding -> finding.member().equals(id))
                .forEach(findings::add)));
        return findings;
    }

    /** Whether no later report could say anything better, so that the leader may sleep. */
    boolean areSettled() {
        return live().stream().allMatch(FollowerReports::isFit);
    }

    private static boolean isFit(Follower follower) {
        return follower.isMute() || (follower.isCurrent && follower.report.isPresent() && !follower.isSuspect());
    }

    /** The core's progress, in which only a healthy member counts as caught up. Priorities and the leader balance go by that. */
    List<MemberProgress> progress(CommitAges commits) {
        List<MemberProgress> all = new ArrayList<>();
        for (MemberProgress member : core.progress()) {
            Follower follower = followers.get(member.id());
            boolean isBehind = commits.isBehind(member);
            all.add(new MemberProgress(
                    member.id(),
                    member.voter(),
                    member.matchIndex(),
                    member.caughtUp() && !isBehind && follower != null && isFit(follower),
                    isBehind && !member.mode().equals("SNAPSHOT") ? CommitAges.BEHIND : member.mode(),
                    member.silentMillis(),
                    member.roundTripMillis(),
                    member.slow()));
        }
        return all;
    }
}
