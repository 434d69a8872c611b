package io.balsa.raft.internal.node.commands;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.CommandTrace;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.function.Consumer;

/** A client's command on its way through the node. {@link ProposalRun} has several. */
public class Proposal extends Request {
    private final byte[] command;
    private final boolean isUpkeep;
    private final long timeoutMillis;
    private final boolean hasLocalTimeout;
    private final long fencingToken;
    /** Null for nearly all commands, which are not traced. */
    private final CommandTrace trace;

    /** Null for nearly all commands. Set before the proposal is handed over, which publishes it. */
    private Consumer<ClientResponse> observer;

    /** An ordinary command. */
    public Proposal(byte[] command, RequestTable table) {
        this(command, false, table);
    }

    /** @param isUpkeep whether it keeps a session or lock alive, or releases one */
    public Proposal(byte[] command, boolean isUpkeep, RequestTable table) {
        this(new ClientRequest.Propose(command, isUpkeep), table);
    }

    public Proposal(ClientRequest.Propose request, RequestTable table) {
        this(request, LeaderFence.NONE, table);
    }

    public Proposal(ClientRequest.Propose request, long fencingToken, RequestTable table) {
        this(request, fencingToken, request.command().length + (long) LogEntry.OVERHEAD_BYTES, table);
    }

    /** @param bytes of all its commands */
    Proposal(ClientRequest.Propose request, long fencingToken, long bytes, RequestTable table) {
        super(bytes, table);
        this.fencingToken = fencingToken;
        this.command = request.command();
        this.isUpkeep = request.isUpkeep();
        this.timeoutMillis = request.timeoutMillis();
        this.hasLocalTimeout = timeoutMillis > 0 && request.isTimeoutLocal();
        this.trace = request.trace() != RequestTrace.NONE && request.trace() instanceof CommandTrace followed
                ? followed
                : null;
    }

    @Override
    public boolean isUpkeep() {
        return isUpkeep;
    }

    /** The token of the leadership to which its commands are bound, or {@link LeaderFence#NONE}. */
    long fencingToken() {
        return fencingToken;
    }

    boolean isBound() {
        return fencingToken != LeaderFence.NONE;
    }

    /** Passes on its commands as proposals of their own. Only before it is handed over. */
    void separate(Consumer<Proposal> each) {
        each.accept(this);
    }

    /** The timeout of one of its commands; 0 if it is unknown. */
    long timeoutMillis(int position) {
        return timeoutMillis;
    }

    /** Whether it has a timeout that no slow link can extend. */
    boolean hasLocalTimeout() {
        return hasLocalTimeout;
    }

    /** @param position below {@link #count} */
    byte[] command(int position) {
        return command;
    }

    /** Answers the next commands that have no answer, in their order. Does not keep the list. */
    void answerNext(List<ClientResponse> next) {
        answer(next.get(0));
    }

    /** Gives up the commands from a position on, which are not in the log, and returns the request by which they are answered. */
    Proposal splitOff(int position) {
        throw new IllegalStateException("a single command can't be split");
    }

    /** Null unless the command is traced. */
    CommandTrace trace() {
        return trace;
    }

    /** Passes the response of a single command to an observer too, before its client gets it. */
    void onResponse(Consumer<ClientResponse> newObserver) {
        observer = newObserver;
    }

    final void notifyObserver(ClientResponse response) {
        Consumer<ClientResponse> known = observer;
        if (known != null) {
            known.accept(response);
        }
    }

    @Override
    public void respond(ClientResponse response) {
        notifyObserver(response);
        super.respond(response);
    }

    @Override
    protected ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unknown(reason);
    }
}
