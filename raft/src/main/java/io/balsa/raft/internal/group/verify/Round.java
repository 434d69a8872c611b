package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.verify.VerifyMessage.Kind;
import io.balsa.raft.port.Verification.Member;
import io.balsa.raft.port.Verification.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The leader's side of one verification, without a thread or a clock: prepares the members for a marker, appends it, polls their digests, and
 * lets them record the result.
 *
 * <p>Members prepare before the marker exists, so none has passed it. And a marker means nothing to a member that is not prepared, so neither a
 * replay of the log nor a client's command starts a digest.
 */
final class Round {
    /** A member that is silent for this long is given up. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Time for a member that has just started to connect. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final long id;
    private final NodeId leader;
    private final List<NodeId> voters;
    private final byte[] marker;
    private final Predicate<VerifyMessage> send;
    private final Runnable append;

    /** The members that may still deliver a digest; at the end, those that have yet to record the result. */
    private final Map<NodeId, Peer> pending = new TreeMap<>();

    private final Map<NodeId, Comparison.Sample> samples = new TreeMap<>();
    private final List<Member> withoutDigest = new ArrayList<>();

    /** The request that is being repeated. */
    private Kind phase = Kind.PREPARE;

    private final long beganNanos;
    private long timeoutNanos;
    private byte[] result;

    private static final class Peer {
        long heardNanos;
        boolean isConnected = true;
        boolean isPrepared;
        String version = "";

        /** Empty until it has responded. */
        String waitsFor = "";

        Peer(long nowNanos) {
            heardNanos = nowNanos;
        }
    }

    /** @param send returns false if there is no connection */
    Round(
            long id,
            NodeId leader,
            Configuration members,
            byte[] marker,
            Predicate<VerifyMessage> send,
            Runnable append,
            long nowNanos) {
        this.id = id;
        this.leader = leader;
        this.voters = members.allVoters();
        this.marker = marker;
        this.send = send;
        this.append = append;
        this.beganNanos = nowNanos;
        members.members().forEach(member -> pending.put(member, new Peer(nowNanos)));
    }

    /** Lets a call share this round, unless the marker may precede the call. */
    boolean join(long deadlineNanos) {
        if (phase == Kind.PREPARE) {
            timeoutNanos = Math.max(timeoutNanos, deadlineNanos - beganNanos);
        }
        return phase == Kind.PREPARE;
    }

    boolean hasResult() {
        return phase == Kind.RECORD;
    }

    void received(VerifyMessage response, long nowNanos) {
        NodeId member = response.from();
        Peer peer = pending.get(member);
        if (response.id() != id || peer == null || (phase == Kind.RECORD) != (response.kind() == Kind.RECORDED)) {
            return;
        }
        peer.heardNanos = nowNanos;
        switch (response.kind()) {
            case PREPARED -> {
                peer.isPrepared = true;
                peer.version = response.text();
                peer.waitsFor = "it has not begun its digest";
            }
            case PENDING -> peer.waitsFor = response.text();
            case DIGEST -> {
                pending.remove(member);
                samples.put(
                        member,
                        new Comparison.Sample(
                                member, new Comparison.Basis(response.number(), peer.version), response.text()));
            }
            case NO_DIGEST -> exclude(member, Status.NOT_COMPARED, response.text());
            default -> pending.remove(member);
        }
    }

    /** Repeats the current request, and returns the encoded result once the round is over. That is before the timeout, which the callers share. */
    Optional<byte[]> tick(long nowNanos) {
        long leftNanos = timeoutNanos - (nowNanos - beganNanos);
        long reserveNanos = Math.min(timeoutNanos / 4, SILENCE_NANOS);
        if (phase == Kind.RECORD) {
            pending.values().removeIf(peer -> nowNanos - peer.heardNanos > reserveNanos / 2);
        } else {
            new TreeMap<>(pending)
                    .forEach((member, peer) -> expire(
                            member, peer, nowNanos, leftNanos < (peer.isPrepared ? reserveNanos : timeoutNanos / 2)));
            advance(nowNanos);
        }
        pending.forEach((member, peer) -> peer.isConnected = request(member));
        return pending.isEmpty() ? Optional.of(result) : Optional.empty();
    }

    private void expire(NodeId member, Peer peer, long nowNanos, boolean isLate) {
        boolean isSilent = nowNanos - peer.heardNanos > (peer.isConnected ? SILENCE_NANOS : CONNECT_NANOS);
        if (!isSilent && !isLate) {
            return;
        }
        if (!peer.isConnected) {
            exclude(member, Status.UNREACHABLE, "it is down, or the leader can't reach it");
        } else if (peer.waitsFor.isEmpty()) {
            exclude(
                    member,
                    Status.NOT_COMPARED,
                    "no response: it runs an earlier version of Balsa, hangs, or has not started this group");
        } else if (isSilent) {
            exclude(member, Status.UNREACHABLE, "it has stopped responding");
        } else {
            exclude(member, Status.NOT_COMPARED, peer.waitsFor + "; verify with a longer timeout");
        }
    }

    private void advance(long nowNanos) {
        if (pending.isEmpty()) {
            phase = Kind.RECORD;
            result = VerifyRequests.encode(Comparison.of(voters, List.copyOf(samples.values()), withoutDigest));
            samples.keySet().forEach(member -> pending.put(member, new Peer(nowNanos)));
            // Cancels the digests that are still running.
            withoutDigest.forEach(member -> request(member.id()));
        } else if (phase == Kind.PREPARE && pending.values().stream().allMatch(peer -> peer.isPrepared)) {
            phase = Kind.POLL;
            append.run();
        }
    }

    private boolean request(NodeId member) {
        return send.test(new VerifyMessage(phase, leader, member, id, 0, "", phase == Kind.RECORD ? result : marker));
    }

    private void exclude(NodeId member, Status status, String detail) {
        pending.remove(member);
        withoutDigest.add(new Member(member, status, "", detail));
    }
}
