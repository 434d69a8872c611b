package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.commands.CommitWindow;
import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.internal.node.commands.ProposalBatcher;
import io.balsa.raft.internal.node.commands.ProposalDelay;
import io.balsa.raft.internal.node.commands.ProposalQueue;
import io.balsa.raft.internal.node.commands.ResentCommands;
import io.balsa.raft.internal.node.durability.DurationListeners;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.requests.AdminRequest;
import io.balsa.raft.internal.node.requests.NextLeaderRequests;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableLong;

/**
 * Passes proposals, linearizable reads and administrators' requests to the core, and answers those that it refuses or ends. Only {@link #offer}
 * may be called off the driver's thread.
 */
final class DriverRequests {
    /** The id of an input that has no caller. */
    static final long NO_REQUEST = 0;

    private static final ClientResponse TOO_MUCH_UNCOMMITTED =
            new ClientResponse.Busy("too many bytes wait for a majority of the servers (maxUncommittedBytes)");
    private static final ClientResponse TOO_MANY_READS =
            new ClientResponse.Busy("too many reads wait for the leader's confirmation (maxPendingReads)");

    /** The same as in the core, which delays entries too. */
    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(CoreOptions.USUAL_GATHERING_MILLIS);

    /** An administrator's request that waits for reports of the followers. */
    private record Held(AdminRequest request, long appliedIndex, long sinceNanos) {}

    private final RaftCore core;
    private final Applier applier;
    private final DriverHealth health;
    private final LeaderEntries ownEntries;
    private final Runnable tick;
    private final List<Held> held = new ArrayList<>();
    private final Clock clock;
    private final Backpressure backpressure;
    private final Supplier<ClientResponse> notLeader;
    /** Bounded by {@link RequestTable}. */
    private final Queue<Request> queue = new ConcurrentLinkedQueue<>();

    private final Long2ObjectHashMap<Request> handedOver = new Long2ObjectHashMap<>();
    private final MutableLong lastRequestId = new MutableLong(NO_REQUEST);
    private final ProposalDelay delay = new ProposalDelay(GATHERING_NANOS);
    private final CommitWindow window = new CommitWindow();
    private final DurationListeners waits = new DurationListeners("waits of commands");
    private final ProposalQueue waiting;
    private final ResentCommands resends;
    private final ProposalBatcher proposals;
    private final ReadBatcher reads;
    private final NextLeaderRequests nextLeader;

    /** Whether waiting proposals were left for the next turn, although they could enter the log. */
    private boolean hasMoreToPropose;

    /**
     * @param tick tells the core the time
     * @param notLeader makes the answer to requests that need the leader
     */
    DriverRequests(
            RaftDriver.Parts parts,
            Backpressure backpressure,
            DriverHealth health,
            LeaderEntries ownEntries,
            Runnable tick,
            Supplier<ClientResponse> notLeader) {
        this.applier = parts.applier();
        this.health = health;
        this.ownEntries = ownEntries;
        this.tick = tick;
        this.core = parts.core();
        this.clock = parts.clock();
        this.backpressure = backpressure;
        this.notLeader = notLeader;
        this.waiting = new ProposalQueue(applier.cost(), window, parts.envelopes(), waits::tell);
        this.resends = new ResentCommands(parts.envelopes());
        this.proposals = new ProposalBatcher(
                core, parts.watch().fence(), parts.appendedProposals(), delay, window, lastRequestId, tick);
        this.reads = new ReadBatcher(core, parts.applier(), lastRequestId, clock.nanoTime());
        this.nextLeader = new NextLeaderRequests(parts.self(), notLeader);
    }

    void offer(Request request) {
        queue.offer(request);
    }

    /** See {@link ProposalDelay#setBusyNanos}. */
    void setBusyNanos(long nanos) {
        delay.setBusyNanos(nanos);
    }

    /** Takes queued requests, and returns their number. */
    int step(int most) {
        int work = 0;
        long now = clock.nanoTime();
        window.observe(core.role() == Role.LEADER ? core.term() : 0, core.commitIndex(), now);
        boolean waitsForFollower = core.role() == Role.LEADER && health.waitsForFollower();
        if (waitsForFollower) {
            waiting.waitForFollower();
        }
        Request request;
        while (work < most && (request = queue.poll()) != null) {
            work += request.count();
            if (request instanceof ReadRequest read) {
                reads.add(read);
                continue;
            }
            if (request instanceof Proposal proposal) {
                if (resends.tryJoin(proposal)) {
                    continue;
                }
                if (proposal.isUpkeep()) {
                    waiting.addUpkeep(proposal, now, atOnce -> proposals.add(atOnce, now));
                } else if (!waitsForFollower && waiting.tryBypass(proposal, backlog())) {
                    propose(proposal, now);
                } else {
                    waiting.add(proposal, now, atOnce -> propose(atOnce, now));
                }
                continue;
            }
            if (request instanceof NextLeaderRequests.Waiter waiter) {
                nextLeader.add(waiter, now);
                continue;
            }
            Held administration = new Held((AdminRequest) request, applier.lastApplied(), now);
            if (!administer(administration, now)) {
                held.add(administration);
            }
        }
        if (!held.isEmpty()) {
            held.removeIf(administration -> administration.sinceNanos != now && administer(administration, now));
        }
        waiting.expire(now);
        hasMoreToPropose = !waitsForFollower && proposeWaiting(now);
        proposals.proposeWhenGathered(now);
        reads.ask(tick);
        return work;
    }

    /** Returns whether proposals remain only because the batch is full. */
    private boolean proposeWaiting(long now) {
        while (!window.isBatchFull()) {
            Proposal next = waiting.poll(backlog(), now);
            if (next == null) {
                return false;
            }
            propose(next, now);
        }
        return !waiting.isEmpty();
    }

    /** Only a leader is busy. A client that heard this from a follower would keep retrying there. */
    private void propose(Proposal proposal, long now) {
        Optional<ClientResponse> rejection = core.role() == Role.LEADER ? backpressure.rejection() : Optional.empty();
        if (rejection.isPresent()) {
            proposal.answer(rejection.get());
        } else {
            resends.proposed(proposal);
            proposals.add(proposal, now);
        }
    }

    /** How many entries are ahead of the next command. A follower has none, so its core redirects all commands at once. */
    private long backlog() {
        return core.role() == Role.LEADER ? core.lastIndex() + proposals.waitingCommands() - applier.lastApplied() : 0;
    }

    /** The times for which commands have waited in front of the log. */
    DurationListeners waits() {
        return waits;
    }

    /** Returns false if the request must wait. */
    private boolean administer(Held administration, long now) {
        AdminRequest request = administration.request;
        if (core.role() == Role.LEADER && !request.isCheckedIn(core.term())) {
            // It came before this election, so it was not compared with what the transport knows in this term.
            request.answer(notLeader.get());
            return true;
        }
        Succession.Verdict verdict =
                health.judge(request.request(), administration.appliedIndex, now - administration.sinceNanos);
        switch (verdict) {
            case Succession.Wait _ -> {
                return false;
            }
            case Succession.Reject reject -> request.answer(new ClientResponse.Refused(true, reject.reason()));
            case Succession.Proceed proceed -> {
                if (request.handOver()) {
                    proposals.propose(now);
                    if (proceed.request() instanceof ClientRequest.TransferLeadership) {
                        // In a rolling restart the successor has just started, and does not know the age of the last
                        // entry.
                        ownEntries.recordTime();
                    }
                    long requestId = ++lastRequestId.value;
                    handedOver.put(requestId, request);
                    core.step(AdminRequest.input(proceed.request(), requestId));
                }
            }
        }
        return true;
    }

    /** Notes the proposals that the core has appended, and answers the requests that it has refused or ended. */
    void settle(Ready ready) {
        proposals.settle(ready.proposals(), (refused, requestId) -> handedOver.put(requestId, refused));
        ready.refusals().forEach(this::refuse);
        ready.outcomes().forEach(this::answer);
        if (ready.roleChange().isPresent()) {
            nextLeader.roleChanged();
        }
    }

    /** Call it after the applier has the committed entries of this {@link Ready}. */
    void confirmReads(Ready ready) {
        ready.reads().forEach(reads::confirmed);
    }

    void endOverdueReads(long nowNanos) {
        reads.endOverdue(nowNanos);
        nextLeader.endOverdue(nowNanos);
    }

    /** Whether a request waits for the core. */
    boolean isAnyInCore() {
        return !handedOver.isEmpty() || !held.isEmpty() || !reads.isEmpty() || !waiting.isEmpty();
    }

    long nanosUntilGathered(long nowNanos) {
        if (hasMoreToPropose) {
            return 0;
        }
        return Math.min(
                proposals.nanosUntilGathered(nowNanos),
                held.isEmpty() && waiting.isEmpty() ? Long.MAX_VALUE : DriverHealth.POLL_NANOS);
    }

    void observeTraced() {
        proposals.observeTraced();
    }

    private void answer(Ready.Outcome outcome) {
        Request request = handedOver.remove(outcome.requestId());
        if (request != null) {
            request.answer(meaningOf(outcome.result()));
        }
    }

    private void refuse(Ready.Refusal refusal) {
        Request request = handedOver.remove(refusal.requestId());
        if (request == null) {
            reads.refused(refusal.requestId(), () -> meaningOf(refusal, TOO_MANY_READS));
        } else {
            request.answer(
                    meaningOf(refusal, core.hasTooMuchUncommitted() ? TOO_MUCH_UNCOMMITTED : NextLeader.HANDING_OVER));
        }
    }

    private ClientResponse meaningOf(Ready.Refusal refusal, ClientResponse busy) {
        return switch (refusal.reason()) {
            case NOT_LEADER -> notLeader.get();
            case BUSY -> busy;
            case NOT_YET -> new ClientResponse.Refused(true, refusal.detail());
            case INVALID -> new ClientResponse.Refused(false, refusal.detail());
        };
    }

    private static ClientResponse meaningOf(Ready.Outcome.Result result) {
        return switch (result) {
            case DONE -> new ClientResponse.Done();
            case TIMED_OUT -> new ClientResponse.TransferTimedOut();
            case UNKNOWN -> new ClientResponse.Unknown("leadership changed before it was done");
        };
    }
}
