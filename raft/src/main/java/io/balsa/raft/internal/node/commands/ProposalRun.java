package io.balsa.raft.internal.node.commands;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Commands that pass through the node as one request, and get consecutive log entries. They are answered in their order, as they are
 * applied. An {@linkplain #answer answer} to the whole request goes to those that have none yet.
 */
public final class ProposalRun extends Proposal {
    private final List<ClientRequest.Propose> commands;
    private final Responses responses;

    // Guarded by this.
    private int answered;
    private int end;

    /** @param commands not traced, and either all upkeep or none */
    public ProposalRun(
            List<ClientRequest.Propose> commands, long fencingToken, Responses responses, RequestTable table) {
        super(commands.get(0), fencingToken, bytesOf(commands), table);
        this.commands = commands;
        this.responses = responses;
        this.end = commands.size();
    }

    private static long bytesOf(List<ClientRequest.Propose> commands) {
        long bytes = 0;
        for (int i = 0; i < commands.size(); i++) {
            bytes += commands.get(i).command().length + LogEntry.OVERHEAD_BYTES;
        }
        return bytes;
    }

    @Override
    public int count() {
        return commands.size();
    }

    @Override
    void separate(Consumer<Proposal> each) {
        synchronized (this) {
            if (answered == end) {
                return;
            }
            answered = end;
        }
        // This only frees the capacity, which the commands then take one by one.
        answer(new ClientResponse.Done());
        RaftService separately =
                command -> table().admit(new Proposal((ClientRequest.Propose) command, fencingToken(), table()), each);
        separately.submitAll(commands, responses);
    }

    @Override
    byte[] command(int position) {
        return commands.get(position).command();
    }

    @Override
    long timeoutMillis(int position) {
        return commands.get(position).timeoutMillis();
    }

    @Override
    Proposal splitOff(int position) {
        synchronized (this) {
            if (answered == end) {
                return this;
            }
            end = position;
        }
        return new ProposalRun(
                commands.subList(position, commands.size()), fencingToken(), responses.from(position), table());
    }

    @Override
    void answerNext(List<ClientResponse> next) {
        int first;
        boolean isLast;
        synchronized (this) {
            if (answered == end) {
                return;
            }
            first = answered;
            answered += next.size();
            isLast = answered == end;
        }
        if (isLast) {
            // Frees the capacity first, since a client may send its next commands at once.
            answer(next.get(0));
        }
        pass(first, List.copyOf(next));
    }

    @Override
    public void respond(ClientResponse response) {
        int first;
        int count;
        synchronized (this) {
            first = answered;
            count = end - answered;
            answered = end;
        }
        if (count > 0) {
            pass(first, Collections.nCopies(count, response));
        }
    }

    private void pass(int first, List<ClientResponse> some) {
        notifyObserver(some.get(0));
        for (int i = 0; i < some.size(); i++) {
            table().failures().count(some.get(i));
        }
        try {
            responses.take(first, some);
        } catch (RuntimeException failure) {
            // As with a future, a defect of the receiver must not halt the node.
            Log.of(ProposalRun.class).error("the receiver of responses has failed", failure);
        }
    }
}
