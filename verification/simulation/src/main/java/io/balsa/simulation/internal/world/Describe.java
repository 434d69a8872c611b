package io.balsa.simulation.internal.world;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Message;
import java.util.List;

/** Describes events in a few words, for the trace. */
public final class Describe {
    private Describe() {}

    public static String message(Message message) {
        String text = message.getClass().getSimpleName() + " t" + message.term();
        return switch (message) {
            case Message.AppendEntries append ->
                text + " after " + append.prevLogIndex() + "/" + append.prevLogTerm() + " " + entries(append.entries())
                        + " commit " + append.leaderCommit() + " round " + append.round();
            case Message.AppendEntriesAccepted accepted ->
                text + " match " + accepted.matchIndex() + " round " + accepted.round();
            case Message.AppendEntriesRejected rejected ->
                text + " after " + rejected.prevLogIndex() + ", at most " + rejected.conflictIndex() + "/"
                        + rejected.conflictTerm();
            case Message.RequestVote vote -> text + " last " + vote.lastLogIndex() + "/" + vote.lastLogTerm();
            case Message.PreVote vote -> text + " last " + vote.lastLogIndex() + "/" + vote.lastLogTerm();
            case Message.RequestVoteResponse response -> text + (response.granted() ? " granted" : " refused");
            case Message.PreVoteResponse response -> text + (response.granted() ? " granted" : " refused");
            case Message.InstallSnapshot install ->
                text + " index " + install.snapshot().metadata().index() + ", " + install.data().length + " bytes at "
                        + install.offset();
            case Message.InstallSnapshotResponse response ->
                text + " index " + response.snapshotIndex() + ", continues at " + response.nextOffset();
            case Message.ReadIndexRequest request -> text + " question " + request.requestId();
            case Message.ReadIndexResponse response ->
                text + " question " + response.requestId() + " index " + response.index();
            case Message.TimeoutNow _ -> text;
        };
    }

    public static String hardState(HardState state) {
        return "term " + state.term()
                + state.votedFor().map(vote -> ", vote for " + vote).orElse("");
    }

    public static String entries(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return "[]";
        }
        LogEntry first = entries.get(0);
        LogEntry last = entries.get(entries.size() - 1);
        return entries.size() == 1
                ? "[" + first.index() + "/" + first.term() + " " + first.type() + "]"
                : "[" + first.index() + "/" + first.term() + ".." + last.index() + "/" + last.term() + "]";
    }
}
