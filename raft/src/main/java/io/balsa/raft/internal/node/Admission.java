package io.balsa.raft.internal.node;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.commands.CommitWindow;
import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.internal.node.commands.ProposalRun;
import io.balsa.raft.internal.node.handoff.ReadLease;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.requests.AdminRequest;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.NextLeaderRequests;
import io.balsa.raft.internal.node.requests.NodeFigures;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.node.snapshots.SnapshotPartRead;
import io.balsa.raft.internal.node.snapshots.SnapshotParts;
import io.balsa.raft.internal.node.snapshots.SnapshotTransfer;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.ReadConsistency;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Takes the requests of clients, up to a limit for each kind, and passes each to the part of the node that works on it. Commands that
 * keep sessions and locks alive have a limit of their own. Thread-safe.
 */
final class Admission {
    private static final int MAX_PENDING_ADMINISTRATION = 64;
    /** A request holds no data while it waits. {@link SnapshotParts} limits the size of the responses. */
    private static final int MAX_PENDING_PARTS = 256;

    /** A request for the next leader holds only a node's ID. */
    private static final long MAX_NEXT_LEADER_BYTES = 1 << 20;

    private static final int RUNS_PER_BACKLOG = 4;
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_READ_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final RaftOptions options;
    private final Clock clock;
    private final Consumer<Request> leader;
    private final ReadLease lease;
    private final Applier applier;
    private final Optional<SnapshotTransfer> transfer;
    private final RequestTable proposals;
    private final RequestTable reads;
    private final RequestTable administration;
    private final RequestTable snapshotParts;
    private final RequestTable nextLeader;
    private final LongAdder directReads = new LongAdder();

    /**
     * Takes requests from now on.
     *
     * @param leader takes requests that only a leader can answer or confirm
     * @param lease of this server while it leads
     * @param applier takes reads that any replica can answer
     * @param transfer takes requests for parts of snapshots
     */
    Admission(
            RaftOptions options,
            Clock clock,
            Consumer<Request> leader,
            ReadLease lease,
            Applier applier,
            Optional<SnapshotTransfer> transfer) {
        this.options = options;
        this.clock = clock;
        this.leader = leader;
        this.lease = lease;
        this.applier = applier;
        this.transfer = transfer;
        proposals = new RequestTable(
                new Budget("commands", options.maxPendingProposals(), options.maxUncommittedBytes() * 2),
                new Budget("keep-alives", options.maxPendingProposals(), options.maxUncommittedBytes()));
        reads = new RequestTable(new Budget("reads", options.maxPendingReads(), options.inboxBytes()));
        administration =
                new RequestTable(new Budget("requests of administrators", MAX_PENDING_ADMINISTRATION, Long.MAX_VALUE));
        snapshotParts =
                new RequestTable(new Budget("requests for parts of a backup", MAX_PENDING_PARTS, Long.MAX_VALUE));
        nextLeader = new RequestTable(
                new Budget("requests for the next leader", options.maxPendingReads(), MAX_NEXT_LEADER_BYTES));
    }

    /** Takes a request, unless it is too large or there are too many. */
    CompletableFuture<ClientResponse> admit(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Propose propose -> admitProposal(propose, LeaderFence.NONE);
            case ClientRequest.Read read -> admitRead(read, null);
            case ClientRequest.SnapshotPart part ->
                transfer.map(there -> admitPart(part, there))
                        .orElseGet(() -> invalid("this node takes no snapshots, so it has no backup to send"));
            case ClientRequest.ForPart other ->
                NextLeader.isRequest(other)
                        ? nextLeader.admit(new NextLeaderRequests.Waiter(other, nextLeader), leader)
                        : invalid("this node has no part '" + other.part() + "'");
            case ClientRequest.Forward _ -> invalid("only a client port forwards requests");
            case ClientRequest.Status _, ClientRequest.ChangeMembership _, ClientRequest.TransferLeadership _ ->
                administer(request, AdminRequest.UNCHECKED);
        };
    }

    private static CompletableFuture<ClientResponse> invalid(String reason) {
        return CompletableFuture.completedFuture(new ClientResponse.Invalid(reason));
    }

    /** Takes a request of an administrator. See {@link AdminRequest} for the parameters. */
    CompletableFuture<ClientResponse> administer(ClientRequest request, long checkedTerm) {
        return administration.admit(new AdminRequest(request, checkedTerm, administration), leader);
    }

    /** Sends a linearizable read without a query. It is answered when this server could serve other reads. */
    CompletableFuture<ClientResponse> confirm(long timeoutNanos) {
        return reads.admit(ReadRequest.ofNothing(clock.nanoTime() + timeoutNanos, reads), leader);
    }

    /** Counts reads that their callers serve without a request of their own. */
    void countDirectReads(int count) {
        directReads.add(count);
    }

    List<NodeFigures.Requests> figures() {
        NodeFigures.Requests admitted = reads.figures("read");
        NodeFigures.Requests allReads = new NodeFigures.Requests(
                admitted.kind(), admitted.accepted() + directReads.sum(), admitted.pending(), admitted.failed());
        return List.of(proposals.figures("command"), allReads, administration.figures("administration"));
    }

    /** Ends the reads and watches that wait here, so that their clients ask another member. A query that runs must not run there again. */
    void redirectReads(String reason) {
        reads.abandon(read -> !((ReadRequest) read).isRunning(), reason);
    }

    /** Refuses further requests, and answers all that are under way. */
    void close(String reason) {
        administration.close(reason);
        snapshotParts.close(reason);
        reads.close(reason);
        proposals.close(reason);
        nextLeader.close(reason);
    }

    /** Takes commands in runs. Those that are traced, too large or too many are taken or rejected separately. */
    void admitAll(List<ClientRequest.Propose> commands, long fencingToken, Responses responses) {
        int from = 0;
        while (from < commands.size()) {
            int to = endOfRun(commands, from);
            List<ClientRequest.Propose> run =
                    to - from == commands.size() ? commands : commands.subList(from, Math.max(to, from + 1));
            if (to == from
                    || !proposals.tryAdmit(
                            new ProposalRun(run, fencingToken, responses.from(from), proposals), leader)) {
                RaftService separately = command -> admitProposal((ClientRequest.Propose) command, fencingToken);
                separately.submitAll(run, responses.from(from));
            }
            from += run.size();
        }
    }

    private int endOfRun(List<ClientRequest.Propose> commands, int from) {
        boolean isUpkeep = commands.get(from).isUpkeep();
        int maxBytes = options.maxCommandBytes();
        // A run is accepted as a whole, so it must be short beside what may wait for the state, or for a majority.
        int maxLength = applier.cost().maxBacklog() / RUNS_PER_BACKLOG;
        long bytes = 0;
        for (int i = from; i < commands.size(); i++) {
            ClientRequest.Propose command = commands.get(i);
            bytes += command.command().length + LogEntry.OVERHEAD_BYTES;
            if (i - from >= maxLength
                    || (i > from && bytes > CommitWindow.MIN_BYTES)
                    || command.isUpkeep() != isUpkeep
                    || command.trace() != RequestTrace.NONE
                    || command.command().length > maxBytes) {
                return i;
            }
        }
        return commands.size();
    }

    /** @param fencingToken see {@link Proposal#fencingToken} */
    CompletableFuture<ClientResponse> admitProposal(ClientRequest.Propose request, long fencingToken) {
        int bytes = SessionCommand.applicationBytes(request.command());
        if (bytes > options.maxCommandBytes()) {
            return proposals.refused(tooLarge("command", bytes));
        }
        return proposals.admit(new Proposal(request, fencingToken, proposals), leader);
    }

    /** @param batch the functions that run in place of the query; null if there are none */
    CompletableFuture<ClientResponse> admitRead(ClientRequest.Read read, FunctionBatch batch) {
        if (read.query().length > options.maxCommandBytes()) {
            return reads.refused(tooLarge("query", read.query().length));
        }
        boolean byLease = read.consistency() == ReadConsistency.LEASE;
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(read.timeoutMillis(), MAX_READ_MILLIS));
        ReadRequest pending = new ReadRequest(
                read.query(),
                read.consistency() == ReadConsistency.SESSION ? read.minIndex() : 0,
                byLease,
                clock.nanoTime() + timeoutNanos,
                read.watcher(),
                timeoutNanos,
                reads);
        if (batch != null) {
            pending.carry(batch);
        }
        CompletableFuture<ClientResponse> answer =
                switch (read.consistency()) {
                    case LINEARIZABLE -> reads.admit(pending, leader);
                    case LEASE -> reads.admit(pending, this::readByLease);
                    case SESSION, LOCAL -> reads.admit(pending, this::readHere);
                };
        if (batch != null && !answer.isDone()) {
            batch.open(pending::tryJoin);
        }
        if (read.isWatched()) {
            // After the admission, since the client may have left already.
            read.watcher().whenEnded(() -> applier.forget(pending));
        }
        return answer;
    }

    /** Before the first part, a strong read finds out which entries were committed up to now, and waits until they are applied here. */
    private CompletableFuture<ClientResponse> admitPart(ClientRequest.SnapshotPart part, SnapshotTransfer from) {
        return part.index() > 0
                ? admitPart(part, 0, from)
                : confirm(CONFIRM_NANOS)
                        .thenCompose(confirmed -> confirmed instanceof ClientResponse.Answer answer
                                ? admitPart(part, answer.appliedIndex(), from)
                                : CompletableFuture.completedFuture(confirmed));
    }

    private CompletableFuture<ClientResponse> admitPart(
            ClientRequest.SnapshotPart part, long minIndex, SnapshotTransfer from) {
        return snapshotParts.admit(
                new SnapshotPartRead(part, minIndex, clock.nanoTime(), snapshotParts), from::readPart);
    }

    private void readHere(ReadRequest read) {
        if (!applier.tryServe(read)) {
            applier.serve(read);
        }
    }

    private void readByLease(ReadRequest read) {
        if (!confirmByLease(read) || applier.tryServe(read)) {
            return;
        }
        // Behind commands, a batch would stay open while they are applied, and its second check would name further
        // ones.
        boolean wouldWaitTwice = read.isBatch() && read.atIndex() > applier.lastApplied();
        if (applier.hasOwnThread() && !wouldWaitTwice) {
            // The driver would only name the same index, at the cost of another thread switch.
            read.confirmLateReadsBy(this::confirmByLease);
            applier.serve(read);
        } else {
            leader.accept(read);
        }
    }

    /** Gives a read the index of the lease. Without a lease, it passes the read to the driver and returns false. */
    private boolean confirmByLease(ReadRequest read) {
        long index = lease.readIndex();
        if (index == ReadLease.NONE) {
            leader.accept(read);
            return false;
        }
        read.confirmedAt(index);
        return true;
    }

    private ClientResponse tooLarge(String what, int bytes) {
        return new ClientResponse.Invalid(
                "the " + what + " has " + bytes + " bytes; at most " + options.maxCommandBytes() + " are allowed");
    }
}
