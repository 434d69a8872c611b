package io.balsa.simulation.internal.machines;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Passes the commands that arrive within a moment to a server as one run, as a busy connection does. */
public final class ArrivingCommands implements RaftService {
    private final RaftService server;
    private final Executor soon;
    private final World world;
    private List<ClientRequest.Propose> commands = new ArrayList<>();
    private List<CompletableFuture<ClientResponse>> responses = new ArrayList<>();

    public ArrivingCommands(RaftService server, Executor soon, World world) {
        this.server = server;
        this.soon = soon;
        this.world = world;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Propose command)) {
            return server.submit(request);
        }
        if (commands.isEmpty()) {
            soon.execute(this::submitRun);
        }
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        commands.add(command);
        responses.add(response);
        return response;
    }

    private void submitRun() {
        List<ClientRequest.Propose> run = commands;
        List<CompletableFuture<ClientResponse>> ofRun = responses;
        commands = new ArrayList<>();
        responses = new ArrayList<>();
        server.submitAll(run, (first, some) -> {
            for (int i = 0; i < some.size(); i++) {
                if (!ofRun.get(first + i).complete(some.get(i))) {
                    InvariantBroken unused = world.fail("halt", "a command of a run gets a second response");
                }
            }
        });
    }
}
