package io.balsa.simulation;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A group of {@link SickMember}s and a client, in virtual time. A call that hangs stays on the stack while the world goes on, so a scenario schedules
 * all its steps with {@link #at} before it {@linkplain #run runs}.
 */
final class SickGroup implements Timer {
    static final long MILLI = 1_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** How a product runs its state. */
    enum Product {
        /** On the node's thread. */
        COORDINATION,
        MEMORY,
        DISK,
        /** In memory, on a host that lets idle groups sleep. */
        HOST
    }

    /** A call of the client that has ended; times in milliseconds since the scenario began. */
    record Outcome(long began, long took, Optional<Throwable> failure) {}

    final World world;
    final SplittableRandom random;
    final Product product;
    final CompactionPolicy compaction;
    final Path directory;
    final List<SickMember> members = new ArrayList<>();
    final List<Outcome> outcomes = new ArrayList<>();
    final RaftClient client;

    private final long seed;
    private final long beganNanos;
    private int inFlight;

    SickGroup(long seed, Product product, int size, CompactionPolicy compaction) {
        this.seed = seed;
        this.world = new World(seed, new Trace(0, Optional.empty()));
        this.random = world.random("sick group");
        this.product = product;
        this.compaction = compaction;
        try {
            this.directory = Files.createTempDirectory("balsa-sick");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int i = 1; i <= size; i++) {
            members.add(new SickMember(this, NodeId.of("n" + i)));
        }
        List<NodeId> voters = members.stream().map(member -> member.id).toList();
        members.forEach(member -> member.begin(voters));
        client = new RaftClientBuilder()
                .connector(address -> request -> send(member(NodeId.of(address)), request))
                .timer(this)
                .addresses(voters.stream().map(NodeId::value).toList())
                .executor(Runnable::run)
                .seed(seed)
                .build();
        world.runUntil((5_000 + random.nextInt(1_000)) * MILLI);
        beganNanos = world.nowNanos();
    }

    private CompletableFuture<ClientResponse> send(SickMember to, ClientRequest request) {
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        world.after(MILLI / 2, () -> {
            CompletableFuture<?> unused = to.node
                    .submit(request)
                    .thenAccept(served -> world.after(MILLI / 2, () -> response.complete(served)));
        });
        return response;
    }

    SickMember member(NodeId id) {
        return members.stream()
                .filter(member -> member.id.equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** The member that leads, by its status and by its listener. */
    SickMember leader() {
        List<SickMember> leaders = members.stream().filter(SickMember::leads).toList();
        require(leaders.size() == 1, "one-leader", "the leaders are " + leaders);
        return leaders.get(0);
    }

    /** The follower that the core prefers among those with the same log. */
    SickMember follower() {
        return members.stream().filter(member -> !member.leads()).findFirst().orElseThrow();
    }

    long nowMillis() {
        return (world.nowNanos() - beganNanos) / MILLI;
    }

    void at(long millis, Runnable step) {
        world.at(beganNanos + millis * MILLI, step);
    }

    void every(long intervalMillis, long fromMillis, long untilMillis, Runnable step) {
        for (long millis = fromMillis; millis < untilMillis; millis += intervalMillis) {
            at(millis, step);
        }
    }

    void write() {
        call(() -> client.propose(new byte[100], TIMEOUT, true));
    }

    void call(Supplier<CompletableFuture<?>> call) {
        long began = nowMillis();
        inFlight++;
        CompletableFuture<?> unused = call.get().whenComplete((result, failure) -> {
            inFlight--;
            outcomes.add(new Outcome(began, nowMillis() - began, Optional.ofNullable(failure)));
        });
    }

    /** Requires that every call has ended by its timeout, and that those from a time on have succeeded at the usual latency. */
    void requireServiceFrom(long millis) {
        require(inFlight == 0, "timeout", inFlight + " calls have not ended");
        require(outcomes.stream().anyMatch(call -> call.began >= millis), "availability", "there was no call");
        for (Outcome call : outcomes) {
            require(call.took <= TIMEOUT.toMillis() + 100, "timeout", "a call outlasts its timeout: " + call);
            require(
                    call.began < millis || (call.failure.isEmpty() && call.took <= 30),
                    "availability",
                    "a call is late: " + call);
        }
    }

    void require(boolean condition, String invariant, String otherwise) {
        if (!condition) {
            throw world.fail(invariant, "at " + nowMillis() + " ms " + otherwise);
        }
    }

    /** Runs the scheduled steps, and then a last one. */
    SimulationResult run(long millis, Runnable last) {
        try {
            try {
                world.runUntil(beganNanos + millis * MILLI);
                last.run();
            } catch (InvariantBroken broken) {
                // The world has the violation.
            } finally {
                StoreDirectory.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new SimulationResult(
                seed,
                world.violation(),
                0,
                world.nowNanos(),
                world.executed(),
                0,
                0,
                outcomes.size(),
                Map.of(),
                Map.of(),
                List.of());
    }

    @Override
    public long nanoTime() {
        return world.nowNanos();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return world.after(delayNanos, task)::cancel;
    }

    @Override
    public void close() {
        // The timer has no thread.
    }
}
