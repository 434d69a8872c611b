package io.balsa.raft.internal.group.calls;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkStatus;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The way of a member's own commands to its node, if its state has a layer. The caller's thread may run the
 * application's code, so it validates them. That saves the two thread switches of the validator. Thread-safe.
 */
final class OwnCommands implements RaftService {
    private final StateLayer layer;
    private final RaftService usual;
    private volatile Supplier<Optional<RaftService>> shortcut = Optional::empty;

    OwnCommands(StateLayer layer, RaftService usual) {
        this.layer = layer;
        this.usual = usual;
    }

    /** See {@link GroupCalls#bypassValidator}. */
    void bypassValidator(Supplier<Optional<RaftService>> node) {
        shortcut = node;
    }

    /** Call this for each command before its session gets it. */
    Optional<MalformedRequestException> rejectionOf(byte[] command) {
        try {
            layer.validate(command);
            return Optional.empty();
        } catch (StateLayerException invalid) {
            return Optional.of(new MalformedRequestException("the command was refused: " + invalid.getMessage()));
        }
    }

    /**
     * A command outside the session comes from {@code RaftGroup.client()}, and has not been validated. One of the
     * session 0 could pass for a marker of the leader.
     */
    private RaftService serviceFor(List<ClientRequest.Propose> commands) {
        for (ClientRequest.Propose command : commands) {
            if (!SessionCommand.isIn(command.command())
                    || SessionCommand.of(command.command()).session() == 0) {
                return usual;
            }
        }
        return layer.admitsAll() ? shortcut.get().orElse(usual) : usual;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return (request instanceof ClientRequest.Propose command ? serviceFor(List.of(command)) : usual)
                .submit(request);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return serviceFor(commands).submitAll(commands, responses);
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        usual.takeBack(submitted);
    }

    @Override
    public LinkStatus linkStatus() {
        return usual.linkStatus();
    }
}
