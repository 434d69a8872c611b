package io.balsa.raft.internal.client.engine;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.races.Timers;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A command is proposed while the group drains its commands. The node never responds: responses only add tasks to the loop, and are slow to explore. */
class GroupProposerRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        RaftClient client = new RaftClientBuilder()
                .service("a", request -> new CompletableFuture<>())
                .timer(new Timers(task -> {}))
                .executor(Runnable::run)
                .seed(1)
                .build();
        GroupProposer proposer = new GroupProposer(client, Optional.of("a"), index -> {});

        CompletableFuture<Void> drained = new CompletableFuture<>();
        threads.execute(() -> {
            var unused = proposer.drain("closed").thenAccept(drained::complete);
        });
        CompletableFuture<byte[]> result = proposer.propose(new byte[1], TimeUnit.MINUTES.toNanos(1));
        threads.join();

        check(drained.isDone() == result.isCompletedExceptionally(), "A drain rejects a command or waits for it.");
    }
}
