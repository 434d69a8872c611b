package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.ClientResponse;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Seals the changes of one leadership: it appends a seal, waits until its own snapshot there is durable, and then
 * appends its checksums. So whatever the log confirms, some member can restore without running any command. Used on
 * the timer's thread only.
 */
final class Sealer {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A state that takes longer to write is sealed only when it needs a snapshot anyway. */
    private static final long SLOW_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FAILED_RECHECK_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int INTERVAL_PER_PAUSE = 100;

    /** For the seals that repaired members ask for, which must not stall the leader if they keep differing. */
    private static final int REQUEST_INTERVAL_PER_PAUSE = 10;

    private final Agreement.Parts parts;
    private final AtomicState state;
    private final Timer timer;
    private final Function<Marker, CompletableFuture<ClientResponse>> append;
    private final Runnable wake;

    private boolean isSealing;
    private boolean isRequested;
    private long sealedNanos;

    /** This group's turn in the host's budget; empty unless it has booked one. */
    private Optional<Long> turnNanos = Optional.empty();

    private Runnable cancelWake = () -> {};

    /** @param wake leads to a call of {@link #sealIfDue} */
    Sealer(
            Agreement.Parts parts,
            AtomicState state,
            Function<Marker, CompletableFuture<ClientResponse>> append,
            Runnable wake) {
        this.parts = parts;
        this.state = state;
        this.timer = parts.timer();
        this.append = append;
        this.wake = wake;
        this.sealedNanos = timer.nanoTime();
    }

    boolean isSealing() {
        return isSealing;
    }

    /** A repaired member waits for a seal. */
    void request() {
        isRequested = true;
    }

    void sealIfDue() {
        cancel();
        if (isSealing || !(isRequested || state.ledger.isUnsealed())) {
            return;
        }
        long nowNanos = timer.nanoTime();
        Optional<Long> delayNanos = nanosUntilDue(nowNanos);
        if (delayNanos.filter(nanos -> nanos > 0).isPresent()) {
            cancelWake = timer.schedule(delayNanos.get(), wake);
        } else if (delayNanos.isPresent()) {
            seal();
        }
    }

    /** Empty if only further commands can make a seal due. */
    private Optional<Long> nanosUntilDue(long nowNanos) {
        long elapsedNanos = nowNanos - sealedNanos;
        long pauseNanos = state.pauseNanos();
        if (isRequested) {
            return Optional.of(Math.max(MIN_INTERVAL_NANOS, REQUEST_INTERVAL_PER_PAUSE * pauseNanos) - elapsedNanos);
        }
        SnapshotWriter writer = parts.node().snapshotWriter();
        if (writer.hasFailed()) {
            // A seal would confirm nothing. No event says that a later snapshot has succeeded.
            return Optional.of(FAILED_RECHECK_NANOS);
        }
        if (pauseNanos > SLOW_PAUSE_NANOS) {
            return writer.retention().isNearlyDue() ? Optional.of(MIN_INTERVAL_NANOS - elapsedNanos) : Optional.empty();
        }
        long bytes = parts.snapshotBytes();
        long intervalNanos =
                Math.max(Math.max(MIN_INTERVAL_NANOS, INTERVAL_PER_PAUSE * pauseNanos), SealBudget.nanosFor(bytes));
        if (elapsedNanos < intervalNanos) {
            return Optional.of(intervalNanos - elapsedNanos);
        }
        if (turnNanos.isEmpty()) {
            turnNanos = Optional.of(parts.budget().book(bytes, nowNanos));
        }
        return turnNanos.map(nanos -> nanos - nowNanos);
    }

    /** Begins a seal, whatever the budgets say. */
    void seal() {
        isSealing = true;
        isRequested = false;
        turnNanos = Optional.empty();
        CompletableFuture<?> unused = append.apply(new Marker.Seal())
                .thenCompose(response -> response instanceof ClientResponse.Applied seal
                        ? confirm(seal.index())
                        : CompletableFuture.completedFuture(response))
                .whenComplete((_, _) -> timer.schedule(0, this::ended));
    }

    private CompletableFuture<ClientResponse> confirm(long index) {
        CompletableFuture<Map<String, Long>> checksums = new CompletableFuture<>();
        // The request also covers a snapshot writer that was busy at the seal.
        CompletableFuture<?> unused = parts.node()
                .snapshotWriter()
                .request(index)
                .whenComplete((_, failure) -> timer.schedule(
                        0, () -> checksums.complete(failure == null ? state.ledger.checksumsAt(index) : Map.of())));
        return checksums.thenCompose(own -> {
            int version = state.settings.digestVersion();
            Marker all = new Marker.Checksums(index, version, own);
            boolean fits = SessionCommand.applicationBytes(all.encode()) <= parts.maxCommandBytes();
            return append.apply(fits ? all : new Marker.Checksums(index, version, Map.of()));
        });
    }

    private void ended() {
        isSealing = false;
        sealedNanos = timer.nanoTime();
        wake.run();
    }

    void cancel() {
        cancelWake.run();
    }
}
