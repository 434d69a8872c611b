package io.balsa.raft.internal.group.replica;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.internal.group.workers.StateSlot;
import io.balsa.raft.internal.health.ValidatorProbe;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A command is submitted for validation while its group closes. */
class CommandValidationRaceTest extends RaceTest {
    private final ClientRequest command = new ClientRequest.Propose(new byte[1]);
    private final ClientResponse applied = new ClientResponse.Applied(1, new byte[0]);

    @Override
    protected void scenario(Threads threads) {
        AtomicInteger proposals = new AtomicInteger();
        CommandValidation validation = CommandValidation.before(
                request -> {
                    proposals.incrementAndGet();
                    return CompletableFuture.completedFuture(applied);
                },
                bytes -> {},
                bytes -> Optional.empty(),
                RaftOptions.DEFAULT,
                new StateSlot(Runnable::run, null),
                new ValidatorProbe());
        threads.execute(validation::close);
        CompletableFuture<ClientResponse> response = validation.submit(command);
        threads.join();

        check(response.isDone(), "Each command gets a response.");
        check(
                proposals.get() == (response.join() instanceof ClientResponse.Applied ? 1 : 0),
                "A rejected command does not reach the node.");
    }
}
