package io.balsa.raft.internal.node.commands;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.agrona.collections.MutableLong;

/**
 * Collects the driver's proposals, gives them to the core in batches, and sorts them into accepted and refused ones when the core has
 * said how many it took.
 */
public final class ProposalBatcher {
    /**
     * Proposals that went to the core together.
     *
     * @param proposals that of each command, so a run is there several times. The request ids of the commands are consecutive
     */
    private record Proposed(long firstRequestId, List<Proposal> proposals) {
        List<Proposal> first(int count) {
            return count == proposals.size() ? proposals : proposals.subList(0, count);
        }
    }

    private static final ClientResponse LEADERSHIP_ENDED = new ClientResponse.NotLeader(Optional.empty());

    private final RaftCore core;
    private final LeaderFence fence;
    private final AppendedProposals appendedProposals;
    private final ProposalDelay delay;
    private final CommitWindow window;
    private final MutableLong lastRequestId;
    private final Runnable tick;
    /** The next batch. */
    private final List<Proposal> waiting = new ArrayList<>();

    private int waitingCommands;
    private long waitingBytes;
    /** Batches that the core has not answered yet. It does so with its next {@link Ready}. */
    private final Deque<Proposed> proposed = new ArrayDeque<>();

    private final TracedCommands traced = new TracedCommands();

    /**
     * @param lastRequestId counts all kinds of requests of the driver
     * @param tick tells the core the time
     */
    public ProposalBatcher(
            RaftCore core,
            LeaderFence fence,
            AppendedProposals appendedProposals,
            ProposalDelay delay,
            CommitWindow window,
            MutableLong lastRequestId,
            Runnable tick) {
        this.core = core;
        this.fence = fence;
        this.appendedProposals = appendedProposals;
        this.delay = delay;
        this.window = window;
        this.lastRequestId = lastRequestId;
        this.tick = tick;
    }

    /** Adds a proposal to the batch. */
    public void add(Proposal proposal, long nowNanos) {
        if (proposal.isUpkeep() && core.hasTooMuchUncommitted()) {
            // The core has room for this proposal, but not for the ones before it.
            propose(nowNanos);
            enqueue(proposal);
            propose(nowNanos, true);
            return;
        }
        if (waiting.isEmpty()) {
            delay.began(nowNanos);
        }
        enqueue(proposal);
    }

    private void enqueue(Proposal proposal) {
        waiting.add(proposal);
        waitingCommands += proposal.count();
        waitingBytes += proposal.bytes();
        if (!proposal.isUpkeep()) {
            window.add(proposal.bytes());
        }
    }

    public int waitingCommands() {
        return waitingCommands;
    }

    /** Proposes the batch, unless it should wait for more. */
    public void proposeWhenGathered(long nowNanos) {
        delay.observe(core.lastIndex() - core.commitIndex(), waitingCommands, nowNanos);
        if (nanosUntilGathered(nowNanos) <= 0) {
            propose(nowNanos);
        }
    }

    /** How much longer the batch waits, unless proposals or a commit come; {@link Long#MAX_VALUE} if it is empty. */
    public long nanosUntilGathered(long nowNanos) {
        if (waiting.isEmpty()) {
            return Long.MAX_VALUE;
        }
        // Without leadership they are refused, so do not delay them.
        return core.role() == Role.LEADER ? delay.nanosToWait(waitingCommands, waitingBytes, nowNanos) : 0;
    }

    /** Proposes the batch now. */
    public void propose(long nowNanos) {
        propose(nowNanos, false);
    }

    private void propose(long nowNanos, boolean isUpkeep) {
        if (waiting.isEmpty()) {
            return;
        }
        List<Proposal> together = new ArrayList<>(waitingCommands);
        List<byte[]> commands = new ArrayList<>(waitingCommands);
        for (Proposal proposal : waiting) {
            if (!fence.admits(proposal.fencingToken(), core.term())) {
                proposal.answer(LEADERSHIP_ENDED);
            }
            // A proposal that was answered, as when the node stops, must not have an effect.
            int count = proposal.handOver() ? proposal.count() : 0;
            for (int i = 0; i < count; i++) {
                together.add(proposal);
                commands.add(proposal.command(i));
            }
        }
        waiting.clear();
        waitingCommands = 0;
        waitingBytes = 0;
        delay.went(together.size(), nowNanos);
        if (together.isEmpty()) {
            window.rejected();
            return;
        }
        Proposed batch = new Proposed(lastRequestId.value + 1, together);
        lastRequestId.value += together.size();
        proposed.addLast(batch);
        if (core.role() == Role.LEADER) {
            // These commands may have been sent during a stall after the last tick. A stamp from before that would
            // expire a lock while its holder still counts it as valid.
            tick.run();
        }
        long lastIndex = core.lastIndex();
        core.step(new Input.Propose(batch.firstRequestId(), EntryType.COMMAND, commands, isUpkeep));
        if (core.lastIndex() > lastIndex) {
            window.appended(core.lastIndex(), nowNanos);
        } else {
            window.rejected();
        }
    }

    private void trace(long firstIndex, List<Proposal> appended) {
        for (int i = 0; i < appended.size(); i++) {
            if (appended.get(i).trace() != null) {
                traced.appended(firstIndex + i, appended.get(i).trace());
            }
        }
    }

    /** Tells the traces of commands how far the core has replicated them. */
    public void observeTraced() {
        traced.observe(core);
    }

    /**
     * Settles the batches. The core appends the first proposals of a batch and refuses the rest.
     *
     * @param refused called for each refused proposal, with its request id; the core gives the reason
     */
    public void settle(List<Ready.AcceptedProposals> accepted, ObjLongConsumer<Proposal> refused) {
        int next = 0;
        while (!proposed.isEmpty()) {
            Proposed batch = proposed.removeFirst();
            int taken = 0;
            while (next < accepted.size() && accepted.get(next).firstRequestId() <= batch.firstRequestId()) {
                Ready.AcceptedProposals inLog = accepted.get(next);
                next++;
                if (inLog.firstRequestId() == batch.firstRequestId()) {
                    taken = inLog.count();
                    appendedProposals.appended(inLog.term(), inLog.firstIndex(), batch.first(taken));
                    trace(inLog.firstIndex(), batch.first(taken));
                }
            }
            refuseFrom(taken, batch, refused);
        }
    }

    private static void refuseFrom(int first, Proposed batch, ObjLongConsumer<Proposal> refused) {
        List<Proposal> proposals = batch.proposals();
        int next = first;
        while (next < proposals.size()) {
            Proposal proposal = proposals.get(next);
            int appended = next == first ? first - proposals.indexOf(proposal) : 0;
            refused.accept(appended == 0 ? proposal : proposal.splitOff(appended), batch.firstRequestId() + next);
            next += proposal.count() - appended;
        }
    }
}
