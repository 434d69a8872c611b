package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Consecutive commands that one read of a connection has brought. They go to the service as one run. The wire has no runs, so clients of every
 * version gain by this.
 */
final class GatheredCommands implements Responses {
    /** Bounds the time for which the first command waits while later ones are decoded. */
    private static final int MAX_COMMANDS = 512;

    /** Gets the response to one command, on any thread. */
    @FunctionalInterface
    interface Receiver {
        void answered(long id, ClientRequest request, long requestBytes, ClientResponse response);
    }

    private final Receiver receiver;
    private final List<ClientRequest.Propose> commands = new ArrayList<>();
    private long[] ids = new long[1];
    /** The charge of all commands. The last response releases it, since the run keeps them all until then. */
    private long chargedBytes;

    // Guarded by this.
    private final BitSet answered = new BitSet();
    private int answeredCount;

    GatheredCommands(Receiver receiver) {
        this.receiver = receiver;
    }

    void add(long id, ClientRequest.Propose command, long requestBytes) {
        if (commands.size() == ids.length) {
            ids = Arrays.copyOf(ids, 4 * ids.length);
        }
        ids[commands.size()] = id;
        chargedBytes += requestBytes;
        commands.add(command);
    }

    boolean isFull() {
        return commands.size() == MAX_COMMANDS;
    }

    /** Called once, after the last command was added. */
    void submitTo(RaftService service) {
        try {
            service.submitAll(commands, this);
        } catch (RuntimeException failure) {
            List<ClientResponse> unknown = List.of(ResponseFrames.failed(commands.get(0), failure));
            for (int i = 0; i < commands.size(); i++) {
                take(i, unknown);
            }
        }
    }

    @Override
    public synchronized void take(int first, List<ClientResponse> responses) {
        for (int i = first; i < first + responses.size(); i++) {
            // After a failure of the service, a command may get two.
            if (!answered.get(i)) {
                boolean isLast = ++answeredCount == commands.size();
                receiver.answered(ids[i], commands.get(i), isLast ? chargedBytes : 0, responses.get(i - first));
            }
        }
        answered.set(first, first + responses.size());
    }
}
