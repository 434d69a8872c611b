package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Lets a plain state machine take part in verifications. */
public record VerifiedMachine(StateMachine machine, LocalReplica replica) implements StateMachine, Divergence.Source {
    @Override
    public byte[] apply(LogEntry entry) {
        byte[] result = machine.apply(entry);
        replica.applied(entry);
        return result;
    }

    @Override
    public void restore(InputStream input) throws IOException {
        replica.restoring();
        machine.restore(input);
    }

    @Override
    public Optional<Divergence> divergence() {
        return replica.divergence();
    }

    @Override
    public Optional<String> digestFailure() {
        return replica.digestFailure();
    }

    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        machine.read(query, reply);
    }

    @Override
    public void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
        machine.watch(query, answers, reply);
    }

    @Override
    public long nextDeadlineMillis() {
        return machine.nextDeadlineMillis();
    }

    @Override
    public void measureIdle(LongSupplier idleMillis) {
        machine.measureIdle(idleMillis);
    }

    @Override
    public Snapshot cutSnapshot() {
        return machine.cutSnapshot();
    }
}
