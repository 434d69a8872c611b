package io.balsa.raft.internal.node.commands;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The proposals that are in the leader's log and not applied yet. They are found by index <em>and</em> term, since an entry of another term
 * at the same index is another command. The driver adds them and the applier answers them, many at a time.
 * {@code Admission} limits their number.
 */
public final class AppendedProposals {
    /** Proposals with consecutive indexes. */
    private record Appended(long term, long firstIndex, List<Proposal> proposals) {
        long lastIndex() {
            return firstIndex + proposals.size() - 1;
        }

        /** The proposals below an index, at least one. */
        Appended below(long index) {
            return new Appended(term, firstIndex, proposals.subList(0, (int) (index - firstIndex)));
        }

        /** The proposals from an index on, at least one. */
        Appended from(long index) {
            return new Appended(term, index, proposals.subList((int) (index - firstIndex), proposals.size()));
        }
    }

    /** The clients of this many entries get their responses together, which is cheaper and delays none of them much. */
    private static final int MAX_SETTLED = 64;

    /** Results can be far larger than their commands, so they must not pile up here. */
    private static final long MAX_SETTLED_BYTES = 256 << 10;

    private final Supplier<Optional<LeaderHint>> leader;
    /** In the order of their indexes. */
    private final Deque<Appended> inLog = new ArrayDeque<>();
    // Used by the applier only: committed proposals, and how many of the first batch are applied.
    private final Deque<Appended> taken = new ArrayDeque<>();
    private int done;
    // Applied proposals and their answers, which are given together.
    private final List<Proposal> settled = new ArrayList<>();
    private final List<ClientResponse> outcomes = new ArrayList<>();
    private long settledBytes;

    // Used by the applier only: the term of the last applied entry, and the one up to which rejectOverwritten has run.
    private long appliedTerm;
    private long sweptTerm;

    public AppendedProposals(Supplier<Optional<LeaderHint>> leader) {
        this.leader = leader;
    }

    /**
     * Proposals were appended to this leader's log. By the driver only.
     *
     * @param proposals that of each entry, at least one
     */
    public void appended(long term, long firstIndex, List<Proposal> proposals) {
        List<Appended> superseded;
        synchronized (this) {
            superseded = removeFrom(firstIndex);
            inLog.addLast(new Appended(term, firstIndex, new ArrayList<>(proposals)));
        }
        for (Appended before : superseded) {
            for (Proposal proposal : before.proposals) {
                // This server led, lost it, and leads again: a third may still hold and commit the older entry.
                proposal.answer(new ClientResponse.Unknown("the leader changed before the command was committed"));
            }
        }
    }

    private List<Appended> removeFrom(long index) {
        if (inLog.isEmpty() || inLog.peekLast().lastIndex() < index) {
            return List.of();
        }
        List<Appended> removed = new ArrayList<>();
        while (!inLog.isEmpty() && inLog.peekLast().lastIndex() >= index) {
            Appended last = inLog.removeLast();
            if (last.firstIndex < index) {
                inLog.addLast(last.below(index));
                removed.add(last.from(index));
            } else {
                removed.add(last);
            }
        }
        return removed;
    }

    /** By the applier only. */
    public boolean isEmpty() {
        if (!taken.isEmpty()) {
            return false;
        }
        synchronized (this) {
            return inLog.isEmpty();
        }
    }

    /** Entries up to this one are committed, and {@link #applied} tells of each now, in order. By the applier only. */
    public synchronized void committed(long lastIndex) {
        while (!inLog.isEmpty() && inLog.peekFirst().firstIndex <= lastIndex) {
            Appended first = inLog.removeFirst();
            if (first.lastIndex() > lastIndex) {
                inLog.addFirst(first.from(lastIndex + 1));
                first = first.below(lastIndex + 1);
            }
            taken.addLast(first);
        }
    }

    /** Notes the result of a committed entry, which {@link #tell} gives to its client. By the applier only. */
    public void applied(long term, long index, byte[] result) {
        appliedTerm = term;
        while (!taken.isEmpty()) {
            Appended appended = taken.peekFirst();
            long nextIndex = appended.firstIndex + done;
            if (nextIndex > index) {
                return;
            }
            // A proposal holds its result, so the batch must not keep it.
            Proposal proposal = appended.proposals.set(done, null);
            done++;
            if (done == appended.proposals.size()) {
                taken.removeFirst();
                done = 0;
            }
            if (nextIndex == index) {
                settle(proposal, outcome(appended, term, index, result));
                settledBytes += result.length;
                return;
            }
            // A snapshot took the place of these entries. It does not have their results.
            settle(proposal, new ClientResponse.Unknown("a snapshot took the place of the command's entry"));
        }
    }

    /** Answers the proposals whose entries a snapshot has replaced. By the applier only. */
    public void restored(SnapshotMetadata snapshot) {
        committed(snapshot.index());
        // None has the next index, so none gets a result.
        applied(snapshot.term(), snapshot.index() + 1, null);
        tell();
    }

    private ClientResponse outcome(Appended appended, long term, long index, byte[] result) {
        return appended.term == term
                ? new ClientResponse.Applied(index, result)
                // What is committed at an index stays: our entry is gone for good (log matching, section 5.3).
                : new ClientResponse.NotLeader(leader.get());
    }

    private void settle(Proposal proposal, ClientResponse outcome) {
        if (proposal.trace() != null && outcome instanceof ClientResponse.Applied) {
            proposal.trace().applied();
        }
        settled.add(proposal);
        outcomes.add(outcome);
    }

    /**
     * Answers all proposals that were applied since the last call. They are answered together, so that the network thread is woken once
     * and writes them together. By the applier only.
     */
    @SuppressWarnings("ReferenceEquality")
    public void tell() {
        int from = 0;
        for (int to = 1; to <= settled.size(); to++) {
            if (to == settled.size() || settled.get(to) != settled.get(from)) {
                settled.get(from).answerNext(outcomes.subList(from, to));
                from = to;
            }
        }
        settled.clear();
        outcomes.clear();
        settledBytes = 0;
        // Not before, since an answer goes to the whole rest of a run.
        if (sweptTerm < appliedTerm && taken.isEmpty()) {
            sweptTerm = appliedTerm;
            rejectOverwritten();
        }
    }

    /** Terms never decrease along a log, so an uncommitted entry of a term before the last applied one is lost. */
    private void rejectOverwritten() {
        List<Proposal> lost = new ArrayList<>();
        synchronized (this) {
            while (!inLog.isEmpty() && inLog.peekFirst().term < appliedTerm) {
                lost.addAll(inLog.removeFirst().proposals);
            }
        }
        lost.forEach(proposal -> proposal.answer(new ClientResponse.NotLeader(leader.get())));
    }

    /** Calls {@link #tell} if many or large results wait. By the applier only. */
    public void tellIfMany() {
        if (settled.size() >= MAX_SETTLED || settledBytes >= MAX_SETTLED_BYTES) {
            tell();
        }
    }

    /**
     * Leadership has ended for all terms below this one. Other servers may still commit what was appended in them, so
     * clients ask the next leader. A command that is bound to the leadership can't, and waits here for its outcome.
     */
    public void leadershipEndedBefore(long term) {
        List<Proposal> uncommitted = new ArrayList<>();
        synchronized (this) {
            inLog.removeIf(appended -> {
                boolean gone = appended.term < term;
                if (gone) {
                    uncommitted.addAll(appended.proposals);
                }
                return gone && appended.proposals.stream().noneMatch(Proposal::isBound);
            });
        }
        for (Proposal proposal : uncommitted) {
            if (proposal.isBound()) {
                // It frees its capacity, since a former leader that responds as busy would keep its clients.
                proposal.table().remove(proposal);
            } else {
                proposal.answer(new ClientResponse.Unknown("leadership changed before the command was committed"));
            }
        }
    }
}
