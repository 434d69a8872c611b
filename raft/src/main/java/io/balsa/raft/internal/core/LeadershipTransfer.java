package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;
import java.util.Optional;

/**
 * Transfers the leadership to another server (thesis, section 3.10). The leader accepts no more proposals, waits until the
 * target's log is complete, and asks the target to campaign at once. If the target has not won within an election timeout,
 * this leader continues.
 */
final class LeadershipTransfer {
    private final ServerState server;
    private final Replication replication;

    /**
     * The target is another voter during a transfer, and null otherwise. While it is set, the leader accepts no
     * proposal and begins no membership change, so that the target can catch up.
     */
    private NodeId target;

    private long requestId;
    private long startedMillis;

    LeadershipTransfer(ServerState server, Replication replication) {
        this.server = server;
        this.replication = replication;
    }

    boolean isUnderWay() {
        return target != null;
    }

    void start(Input.TransferLeadership request) {
        if (isUnderWay()) {
            refuse(request, Ready.Refusal.Reason.NOT_YET, "the leadership is being transferred to " + target);
            return;
        }
        Optional<NodeId> chosen = request.target().isPresent() ? request.target() : replication.mostUpToDateVoter();
        if (chosen.isEmpty()) {
            refuse(request, Ready.Refusal.Reason.NOT_YET, "no other voter answers");
        } else if (chosen.get().equals(server.self)) {
            server.outbox.outcome(request.requestId(), Ready.Outcome.Result.DONE);
        } else if (!server.configuration().voters().contains(chosen.get())) {
            refuse(request, Ready.Refusal.Reason.INVALID, chosen.get() + " is not a voter of this group");
        } else {
            target = chosen.get();
            requestId = request.requestId();
            startedMillis = server.listeningMillis;
            goOn();
        }
    }

    private void refuse(Input.TransferLeadership request, Ready.Refusal.Reason reason, String detail) {
        server.outbox.refused(request.requestId(), reason, detail);
    }

    /**
     * Asks the target to campaign if its log is complete. This is repeated after each of its responses, because the message
     * may be lost.
     */
    void goOn() {
        if (isUnderWay() && replication.hasWholeLog(target)) {
            replication.handOver(target);
        }
    }

    void tick() {
        if (isUnderWay() && server.listeningMillis - startedMillis >= server.options.electionTimeoutMillis()) {
            end(Ready.Outcome.Result.TIMED_OUT);
        }
    }

    /**
     * Answers the client when this server loses its leadership.
     *
     * @param superseded whether this server has seen a later term, so another server was or will be elected
     */
    void leadershipEnded(boolean superseded) {
        if (isUnderWay()) {
            end(superseded ? Ready.Outcome.Result.DONE : Ready.Outcome.Result.UNKNOWN);
        }
    }

    private void end(Ready.Outcome.Result result) {
        target = null;
        server.outbox.outcome(requestId, result);
    }
}
