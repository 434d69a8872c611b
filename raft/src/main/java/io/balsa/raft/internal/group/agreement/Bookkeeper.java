package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Appends the markers of one leadership. A receipt goes with the next command, and so shares its sync. Only if none
 * comes does it go alone. One is in flight at a time, so that none is skipped. Thread-safe; it never blocks.
 */
final class Bookkeeper {
    /** While commands keep coming, a receipt goes with one of them this often. */
    private static final long SHARED_RECEIPT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A receipt waits no longer for a backlog to end, after which a command may take it along. */
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long CLOSING_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A larger state would delay the handover for too long. */
    private static final long MAX_CLOSING_SEAL_BYTES = 4 << 20;

    private static final int MAX_RECEIPT_ENTRIES = 16 << 10;

    private final Agreement.Parts parts;
    private final Ledger ledger;
    private final Timer timer;
    private final RaftService leadership;
    private final Sealer sealer;
    private final AtomicBoolean isTickScheduled = new AtomicBoolean();
    private final AtomicBoolean isReceiptInFlight = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile long receiptNanos;

    // Used on the timer's thread only.
    private boolean isClosing;
    private boolean hasClosingSeal;

    /** @param leadership appends during this leadership, or never */
    Bookkeeper(Agreement.Parts parts, AtomicState state, RaftService leadership) {
        this.parts = parts;
        this.ledger = state.ledger;
        this.timer = parts.timer();
        this.leadership = leadership;
        this.sealer = new Sealer(parts, state, this::append, this::changed);
        this.receiptNanos = timer.nanoTime();
    }

    /** The state may have changed. */
    void changed() {
        if (!isTickScheduled.get() && !ended.isDone() && isTickScheduled.compareAndSet(false, true)) {
            timer.schedule(TICK_NANOS, this::tick);
        }
    }

    /** The node is about to get commands. */
    void beforeCommands() {
        if (ledger.hasUnconfirmed() && timer.nanoTime() - receiptNanos >= SHARED_RECEIPT_NANOS) {
            sendReceipt();
        }
    }

    void requestSeal() {
        timer.schedule(0, sealer::request);
        changed();
    }

    /** A leader whose state is not the group's would make the other members take it. */
    private boolean mayWrite() {
        return !ended.isDone() && !parts.isOutvoted().getAsBoolean();
    }

    private void tick() {
        isTickScheduled.set(false);
        if (!mayWrite() || isClosing) {
            return;
        }
        if (ledger.hasUnconfirmed()) {
            long waitedNanos = timer.nanoTime() - receiptNanos;
            if (waitedNanos >= OVERDUE_NANOS || (waitedNanos >= TICK_NANOS && isDrained())) {
                sendReceipt();
            }
            changed();
        }
        sealer.sealIfDue();
    }

    private boolean isDrained() {
        NodeStatus status = parts.node().status();
        return status.lastApplied() >= status.lastIndex();
    }

    private void sendReceipt() {
        if (isReceiptInFlight.get() || !mayWrite() || !isReceiptInFlight.compareAndSet(false, true)) {
            return;
        }
        receiptNanos = timer.nanoTime();
        int room = parts.maxCommandBytes() - Marker.Receipt.HEADER_BYTES;
        CompletableFuture<?> unused = ledger.nextReceipt(Math.clamp(room, 1, MAX_RECEIPT_ENTRIES))
                .map(this::append)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .whenComplete((_, _) -> isReceiptInFlight.set(false));
    }

    private CompletableFuture<ClientResponse> append(Marker marker) {
        if (!mayWrite()) {
            return CompletableFuture.completedFuture(new ClientResponse.NotLeader(Optional.empty()));
        }
        return leadership
                .submit(new ClientRequest.Propose(marker.encode(), true))
                .thenApply(response -> {
                    if (response instanceof ClientResponse.Invalid) {
                        // The limit of a command leaves no room for markers.
                        end();
                    }
                    return response;
                });
    }

    /**
     * Records the last commands, so that a successor that differs knows that before it serves.
     *
     * @return completes when that is done or impossible
     */
    CompletableFuture<Void> finish() {
        timer.schedule(0, this::continueFinishing);
        return ended;
    }

    private void continueFinishing() {
        isClosing = true;
        if (!mayWrite() || !reachesMajority()) {
            end();
            return;
        }
        if (isDrained() && !isReceiptInFlight.get() && !sealer.isSealing()) {
            boolean seals = !hasClosingSeal && ledger.isUnsealed() && isWorthClosingSeal();
            if (!seals && !ledger.hasUnconfirmed()) {
                end();
                return;
            }
            sendReceipt();
            if (seals) {
                hasClosingSeal = true;
                sealer.seal();
            }
        }
        timer.schedule(CLOSING_TICK_NANOS, this::continueFinishing);
    }

    private boolean isWorthClosingSeal() {
        return parts.snapshotBytes() < MAX_CLOSING_SEAL_BYTES
                && parts.node().members().members().size() > 1;
    }

    private boolean reachesMajority() {
        List<NodeId> voters = parts.node().members().allVoters();
        return voters.stream().filter(parts.node().reachableMembers()::contains).count() > voters.size() / 2;
    }

    /** Appends nothing more. */
    void end() {
        if (ended.complete(null)) {
            timer.schedule(0, sealer::cancel);
        }
    }
}
