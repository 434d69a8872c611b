package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the effects of several steps until the driver takes them as one {@link Ready}. */
final class Outbox {
    /**
     * These may be sent without waiting for the disk. They are only {@link Message.AppendEntries} of a term that an
     * earlier {@link Ready} has handed out to be saved.
     */
    private List<Message> messages = new ArrayList<>();

    private List<Message> messagesAfterHardState = new ArrayList<>();
    private List<Ready.AcceptedProposals> proposals = new ArrayList<>();
    private List<Ready.ConfirmedRead> reads = new ArrayList<>();
    private List<Ready.Refusal> refusals = new ArrayList<>();
    private List<Ready.Outcome> outcomes = new ArrayList<>();
    private List<Ready.Send> snapshotSends = new ArrayList<>();
    private List<NodeId> snapshotsEnded = new ArrayList<>();
    private List<Message.InstallSnapshot> snapshotChunks = new ArrayList<>();
    private List<Message.InstallSnapshotResponse> snapshotResponses = new ArrayList<>();
    private Ready.Installed installed;
    private long toldChanges;

    /**
     * This is set from a change of term or vote until a {@link Ready} takes it. Meanwhile every new message waits for
     * that change to be durable.
     */
    private boolean hardStateChanged;

    private boolean roleChanged;
    private boolean muted;

    /**
     * @param configurationChanges the {@link RaftLog#configurationChanges()} of the configuration that the driver already
     *     knows
     */
    Outbox(long configurationChanges) {
        toldChanges = configurationChanges;
    }

    /**
     * Sends a message. Only a leader's messages in a term that is already durable may be sent before the disk has finished.
     * All other messages promise something about the sender's term, vote or log.
     */
    void send(Message message) {
        if (muted) {
            return;
        }
        if (message instanceof Message.AppendEntries && !hardStateChanged) {
            messages.add(message);
        } else {
            messagesAfterHardState.add(message);
        }
    }

    /** Starts or stops to discard all messages. Messages that the driver has not taken yet are discarded too. */
    void setMuted(boolean newMuted) {
        muted = newMuted;
        messages.clear();
        messagesAfterHardState.clear();
    }

    void accepted(long firstRequestId, long term, long firstIndex, int count) {
        proposals.add(new Ready.AcceptedProposals(firstRequestId, term, firstIndex, count));
    }

    void confirmed(long requestId, long index) {
        reads.add(new Ready.ConfirmedRead(requestId, index));
    }

    void refused(long requestId, Ready.Refusal.Reason reason) {
        refused(requestId, reason, "");
    }

    void refused(long requestId, Ready.Refusal.Reason reason, String detail) {
        refusals.add(new Ready.Refusal(requestId, reason, detail));
    }

    void outcome(long requestId, Ready.Outcome.Result result) {
        outcomes.add(new Ready.Outcome(requestId, result));
    }

    void sendSnapshot(Ready.Send send) {
        snapshotSends.add(send);
    }

    void snapshotEnded(NodeId peer) {
        snapshotsEnded.add(peer);
    }

    void store(Message.InstallSnapshot chunk) {
        snapshotChunks.add(chunk);
    }

    void answered(Message.InstallSnapshotResponse response) {
        snapshotResponses.add(response);
    }

    void installed(Ready.Installed snapshot) {
        installed = snapshot;
    }

    void hardStateChanged() {
        hardStateChanged = true;
    }

    void roleChanged() {
        roleChanged = true;
    }

    boolean isEmpty(ServerState server) {
        return messages.isEmpty()
                && messagesAfterHardState.isEmpty()
                && proposals.isEmpty()
                && reads.isEmpty()
                && refusals.isEmpty()
                && outcomes.isEmpty()
                && hasNoSnapshots(server.log)
                && toldChanges == server.log.configurationChanges()
                && !hardStateChanged
                && !roleChanged;
    }

    /** Returns all effects and starts to collect new ones. */
    Ready take(ServerState server) {
        Ready ready = new Ready(
                messages,
                hardStateChanged ? Optional.of(server.hardState()) : Optional.empty(),
                messagesAfterHardState,
                server.log.takeAppend(),
                server.log.takeCommitted(),
                proposals,
                reads,
                refusals,
                outcomes,
                roleChanged ? Optional.of(server.roleChange()) : Optional.empty(),
                takeConfiguration(server.log),
                takeSnapshots(server.log));
        messages = new ArrayList<>();
        messagesAfterHardState = new ArrayList<>();
        outcomes = new ArrayList<>();
        proposals = new ArrayList<>();
        reads = new ArrayList<>();
        refusals = new ArrayList<>();
        hardStateChanged = false;
        roleChanged = false;
        return ready;
    }

    private Optional<Configuration> takeConfiguration(RaftLog log) {
        if (toldChanges == log.configurationChanges()) {
            return Optional.empty();
        }
        toldChanges = log.configurationChanges();
        return Optional.of(log.configuration());
    }

    private boolean hasNoSnapshots(RaftLog log) {
        return snapshotSends.isEmpty()
                && snapshotsEnded.isEmpty()
                && snapshotChunks.isEmpty()
                && snapshotResponses.isEmpty()
                && installed == null
                && !log.hasCompaction();
    }

    private Ready.Snapshots takeSnapshots(RaftLog log) {
        if (hasNoSnapshots(log)) {
            return Ready.Snapshots.NONE;
        }
        Ready.Snapshots snapshots = new Ready.Snapshots(
                snapshotSends,
                snapshotsEnded,
                snapshotChunks,
                snapshotResponses,
                Optional.ofNullable(installed),
                log.takeCompactBelow());
        snapshotSends = new ArrayList<>();
        snapshotsEnded = new ArrayList<>();
        snapshotChunks = new ArrayList<>();
        snapshotResponses = new ArrayList<>();
        installed = null;
        return snapshots;
    }
}
