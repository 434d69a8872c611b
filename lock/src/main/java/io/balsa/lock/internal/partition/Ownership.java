package io.balsa.lock.internal.partition;

import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionLostException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** What the application sees of a claim. It does not take the instance's monitor. */
final class Ownership implements Partition {
    /** Longer than the longest backoff, so that a partition that keeps failing always shows its failure. */
    private static final Lifetime FAILURE_LIFETIME = Lifetime.of(Duration.ofMinutes(1));

    private static final int MAX_FAILURE_LENGTH = 200;

    private final Session session;
    private final GroupKeys keys;
    private final int number;
    private final Claim claim;
    private final long token;
    private final BooleanSupplier isSessionAlive;
    private final CountDownLatch revoked = new CountDownLatch(1);

    // Guarded by this.
    private Optional<String> checkpoint;
    private long checkpointRevision;

    /** @param claimed the result of the transaction that wrote the claim, and read the checkpoint */
    Ownership(
            Session session,
            GroupKeys keys,
            int number,
            Claim claim,
            TransactionResult claimed,
            BooleanSupplier isSessionAlive) {
        this.session = session;
        this.keys = keys;
        this.number = number;
        this.claim = claim;
        this.token = claimed.revision();
        this.checkpoint = claimed.value(keys.checkpoints() + number).map(KeyValue::text);
        this.isSessionAlive = isSessionAlive;
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public int count() {
        return claim.count();
    }

    @Override
    public String name() {
        return keys.name() + "/" + number;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public boolean isOwned() {
        return revoked.getCount() > 0 && isSessionAlive.getAsBoolean();
    }

    void revoke() {
        revoked.countDown();
    }

    @Override
    public boolean awaitRevocation(Duration timeout) throws InterruptedException {
        return !isOwned() || revoked.await(Durations.toNanos(timeout), TimeUnit.NANOSECONDS) || !isOwned();
    }

    @Override
    public synchronized OptionalLong checkpoint() {
        try {
            return checkpoint.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(checkpoint.get()));
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    "the key '" + keys.checkpoints() + number + "' is not a number; correct it, and restart the owner",
                    e);
        }
    }

    @Override
    public void checkpoint(long position) {
        stored(position, storing(position).commit());
    }

    @Override
    public CompletableFuture<Void> checkpointAsync(long position) {
        return Futures.begin(() -> storing(position).commitAsync()).thenAccept(result -> stored(position, result));
    }

    /** The cluster decides, since this process may be paused between any check of its own and the write. */
    private Transaction storing(long position) {
        if (!isSessionAlive.getAsBoolean()) {
            // In the next session it could overtake a checkpoint that the lost one still has in flight.
            throw new PartitionLostException(this);
        }
        return session.transaction().when(isHeld()).then(put(keys.checkpoints() + number, String.valueOf(position)));
    }

    private synchronized void stored(long position, TransactionResult result) {
        if (!result.succeeded()) {
            throw new PartitionLostException(this);
        }
        if (result.revision() > checkpointRevision) {
            checkpointRevision = result.revision();
            checkpoint = Optional.of(String.valueOf(position));
        }
    }

    synchronized long checkpointRevision() {
        return checkpointRevision;
    }

    @Override
    public Condition isHeld() {
        return key(keys.owners() + number).hasValue(claim.text());
    }

    /** Shows a failure to operators, if the cluster is reachable. */
    void publish(Throwable failure) {
        String text = failure.toString();
        byte[] shown =
                text.substring(0, Math.min(text.length(), MAX_FAILURE_LENGTH)).getBytes(StandardCharsets.UTF_8);
        CompletableFuture<?> unused = session.transaction()
                .when(isHeld())
                .then(put(keys.failures() + number, shown, FAILURE_LIFETIME))
                .commitAsync();
    }

    @Override
    public String toString() {
        return "partition '" + name() + "' with token " + token;
    }
}
