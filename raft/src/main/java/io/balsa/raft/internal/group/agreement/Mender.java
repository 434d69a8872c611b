package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.port.CommandFailedException;
import io.balsa.raft.port.LeaderHint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Brings a member that differs back: it begins repairs until one has succeeded, and then asks the leader for the seal
 * that confirms it. It runs on the timer's thread, and only while there is something to do. Thread-safe.
 */
final class Mender {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A member may differ again at once, and each repair costs the leader a snapshot. */
    private static final int REST_PER_REPAIR = 10;

    private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long SEAL_REQUEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Longer than an election. A leader of an earlier version sends no receipt at all. */
    private static final long UNREADABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Log logger = Log.ofReplica(Mender.class);
    private final Agreement.Parts parts;
    private final AtomicState state;
    private final Ledger ledger;
    private final RaftNode node;
    private final Timer timer;
    private final AtomicBoolean isTickScheduled = new AtomicBoolean();

    // Guarded by this.
    private Optional<Repair> repair = Optional.empty();
    private boolean isClosed;

    // Used on the timer's thread only.
    private Optional<NodeId> askedLeader = Optional.empty();
    private long restedNanos;
    private long requestedNanos;
    private long unreadableNanos;

    private volatile Optional<String> failure = Optional.empty();

    Mender(Agreement.Parts parts, AtomicState state) {
        this.parts = parts;
        this.state = state;
        this.ledger = state.ledger;
        this.node = parts.node();
        this.timer = parts.timer();
        this.requestedNanos = timer.nanoTime() - SEAL_REQUEST_NANOS;
    }

    /** The ledger has changed. */
    void changed() {
        if ((ledger.divergence().isPresent() || ledger.hasUnreadable()) && isTickScheduled.compareAndSet(false, true)) {
            timer.schedule(0, this::tick);
        }
    }

    /** Completes "node n1 …" if its last repair has failed. */
    Optional<String> warning() {
        return failure.filter(_ -> ledger.contradictedIndex() != 0);
    }

    private void tick() {
        if (isClosed() || node.halted().isDone()) {
            return;
        }
        unreadableNanos = ledger.hasUnreadable() ? unreadableNanos + TICK_NANOS : 0;
        if (unreadableNanos > UNREADABLE_NANOS) {
            ledger.giveUpUnreadable();
        }
        Optional<Divergence> divergence = ledger.divergence();
        if (divergence.isPresent() && node.members().allVoters().equals(List.of(node.id()))) {
            node.runOnState(() -> {
                throw new CommandFailedException(
                        "it contradicts its log: "
                                + ledger.divergence().orElse(divergence.get()).problem(),
                        null);
            });
            return;
        }
        if (divergence.isPresent()) {
            parts.wake().run();
            node.leader().filter(leader -> !leader.id().equals(node.id())).ifPresent(this::turnTo);
        }
        // Afterwards, so that the commands of a member that differs cause no further ticks.
        timer.schedule(TICK_NANOS, () -> {
            isTickScheduled.set(false);
            changed();
        });
    }

    private void turnTo(LeaderHint leader) {
        long nowNanos = timer.nanoTime();
        if (ledger.contradictedIndex() == 0) {
            if (nowNanos - requestedNanos >= SEAL_REQUEST_NANOS) {
                requestedNanos = nowNanos;
                parts.leaders().askForSeal(leader.id());
            }
        } else if (!askedLeader.equals(Optional.of(leader.id())) || nowNanos - restedNanos >= 0) {
            begin(leader).ifPresent(started -> {
                askedLeader = Optional.of(leader.id());
                CompletableFuture<?> unused =
                        started.start().whenComplete((_, cause) -> timer.schedule(0, () -> ended(nowNanos, cause)));
            });
        }
    }

    private synchronized Optional<Repair> begin(LeaderHint leader) {
        if (repair.isPresent() || isClosed) {
            return Optional.empty();
        }
        repair = Optional.of(new Repair(parts, state, parts.leaders().connect(leader)));
        return repair;
    }

    private void ended(long beganNanos, Throwable cause) {
        synchronized (this) {
            repair = Optional.empty();
        }
        long nowNanos = timer.nanoTime();
        restedNanos = nowNanos + Math.clamp(REST_PER_REPAIR * (nowNanos - beganNanos), MIN_REST_NANOS, MAX_REST_NANOS);
        failure = Optional.ofNullable(cause)
                .map(present -> "could not take the leader's state, and tries again: " + present.getMessage());
        if (cause == null) {
            logger.debug("{} has taken the leader's state", state.settings.name());
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    void close() {
        Optional<Repair> running;
        synchronized (this) {
            isClosed = true;
            running = repair;
        }
        running.ifPresent(Repair::cancel);
    }
}
