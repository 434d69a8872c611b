package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.verify.VerifyMessage.Kind;
import io.balsa.raft.internal.node.BalsaVersion;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.storage.metadata.DivergenceFile;
import io.balsa.raft.port.Verifiable;
import io.balsa.raft.port.Verification;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** One member's side of verifications: computes at most one digest at a time, and remembers whether its state differs. Thread-safe. */
public final class LocalReplica implements Divergence.Source {
    /** How long commands wait for a digest before it is cancelled. */
    public static final Duration MAX_HOLD = Duration.ofSeconds(1);

    private static final Log LOG = Log.of(LocalReplica.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    /** Writes the files of the whole process, so that a disk that hangs delays no timeout. Queues at most one write per replica. */
    private static final ThreadPoolExecutor WRITER = new QueuingPool(
            1, Duration.ofSeconds(1), new LinkedBlockingQueue<>(), DaemonThreads.named("balsa-verify-writer"));

    private final Settings settings;
    private final Supplier<Optional<Verifiable>> state;

    private volatile Optional<Divergence> divergence;
    private volatile Runnable onDivergence = () -> {};
    private volatile long savedRound;
    private volatile Optional<String> digestFailure = Optional.empty();

    /** Null before the first round. */
    private volatile DigestRun run;

    /** The latest write; null before the first. */
    private volatile FutureTask<Void> write;

    // Guarded by this.
    private long polledNanos;
    private long judgedRound;
    private boolean isClosed;

    /**
     * Describes the member.
     *
     * @param id the member in the names of threads
     * @param name the member in the log
     * @param directory its data directory, if it has one
     * @param version only members with equal versions are compared
     * @param wayOut how to rebuild this member
     */
    public record Settings(
            NodeId id, String name, Optional<Path> directory, String version, Duration maxHold, String wayOut) {}

    /**
     * Loads the result of earlier verifications.
     *
     * @param state the current state; empty if it has no digest. Called on any thread, and must not block
     */
    public LocalReplica(Settings settings, Supplier<Optional<Verifiable>> state) {
        this.settings = settings;
        this.state = state;
        this.divergence = settings.directory().flatMap(DivergenceFile::load);
    }

    /** This build, for {@link Settings#version}. */
    public static String balsaVersion() {
        return "Balsa " + BalsaVersion.known().orElse("of an unknown version");
    }

    @Override
    public Optional<Divergence> divergence() {
        return divergence;
    }

    @Override
    public Optional<String> digestFailure() {
        return digestFailure;
    }

    private void digestEnded(Optional<Throwable> thrown) {
        digestFailure = thrown.map(cause -> "can't be verified, since its digest threw " + cause
                + "; remove that cause, and verify again. If its data is corrupt, " + settings.wayOut());
        thrown.ifPresent(any -> onDivergence.run());
    }

    /** Sets the listener for a failed verification. It must not block. */
    public void onDivergence(Runnable listener) {
        onDivergence = listener;
    }

    /** Starts the digest if this is the awaited marker. Call it after each entry, on the thread that has applied it. */
    public void applied(LogEntry entry) {
        DigestRun current = run;
        if (current != null && current.startsAt(entry)) {
            state.get()
                    .ifPresent(there ->
                            current.run(entry.index(), there, settings.maxHold(), "balsa-digest-" + settings.id()));
        }
    }

    /** Applies a batch to a store, split after the awaited marker. */
    public List<byte[]> applyAll(List<LogEntry> entries, Function<List<LogEntry>, List<byte[]>> store) {
        DigestRun current = run;
        for (int i = 0; current != null && i < entries.size(); i++) {
            if (current.startsAt(entries.get(i))) {
                List<byte[]> results = new ArrayList<>(store.apply(entries.subList(0, i + 1)));
                applied(entries.get(i));
                if (i + 1 < entries.size()) {
                    results.addAll(store.apply(entries.subList(i + 1, entries.size())));
                }
                return results;
            }
        }
        return store.apply(entries);
    }

    /** Call this before a snapshot replaces the state: it may skip the marker, and a digest would retain the former state. */
    public void restoring() {
        digestFailure = Optional.empty();
        cancel("it has installed a snapshot meanwhile; verify again");
    }

    private void cancel(String reason) {
        DigestRun current = run;
        if (current != null) {
            current.cancel(reason);
        }
    }

    synchronized VerifyMessage prepare(VerifyMessage request) {
        if (run == null || run.round != request.id()) {
            cancel("another verification has begun");
            if (isClosed) {
                return request.reply(Kind.NO_DIGEST, "it is stopping");
            } else if (state.get().isEmpty()) {
                return request.reply(Kind.NO_DIGEST, "its state does not implement Verifiable");
            } else if (run != null && run.isHung()) {
                return request.reply(
                        Kind.NO_DIGEST,
                        "an earlier digest has not returned; a thread dump shows why, in balsa-digest-"
                                + settings.id());
            } else if (run != null && (run.isRunning() || run.isCoolingDown())) {
                return request.reply(Kind.PENDING, "it limits the rate of digests");
            }
            run = new DigestRun(request.id(), request.data(), this::digestEnded);
        }
        polledNanos = System.nanoTime();
        return request.reply(Kind.PREPARED, settings.version());
    }

    synchronized VerifyMessage poll(VerifyMessage request) {
        if (run == null || run.round != request.id()) {
            return request.reply(Kind.NO_DIGEST, "it has restarted or changed its leader meanwhile; verify again");
        }
        polledNanos = System.nanoTime();
        return run.outcome()
                .map(outcome ->
                        request.reply(outcome.hasDigest() ? Kind.DIGEST : Kind.NO_DIGEST, run.index(), outcome.text()))
                .orElseGet(() -> request.reply(
                        Kind.PENDING, run.index() == 0 ? "it lags behind the log" : "its digest is still running"));
    }

    /** Cancels a digest that no leader asks for any more, and returns whether one is still in progress. */
    synchronized boolean expire(long nowNanos) {
        if (nowNanos - polledNanos > Round.SILENCE_NANOS) {
            cancel("it has lost contact with the leader meanwhile; verify again");
        }
        return run != null && run.outcome().isEmpty();
    }

    /** Takes the result of a round, and returns whether it is saved. */
    synchronized boolean record(long round, NodeId self, Verification result) {
        if (!isClosed && judgedRound != round && run != null && run.round == round) {
            judgedRound = round;
            run.cancel("the verification has ended");
            result.members().stream()
                    .filter(member -> member.id().equals(self))
                    .forEach(own -> judge(own, result.index()));
            divergence.ifPresent(any -> onDivergence.run());
            saveLater(round);
        }
        return savedRound == round;
    }

    /** Forgets the last verdict, since the leader's state has replaced this one. */
    public synchronized void repaired() {
        if (!isClosed && divergence.isPresent()) {
            divergence = Optional.empty();
            saveLater(judgedRound);
        }
    }

    private void saveLater(long round) {
        WRITER.remove(write);
        write = new FutureTask<>(() -> save(round), null);
        WRITER.execute(write);
    }

    /** Whether this member's state differs from that of a majority. */
    public boolean isOutvoted() {
        return divergence().filter(Divergence::isOutvoted).isPresent();
    }

    private void judge(Verification.Member own, long index) {
        String found = own.detail() + " at index " + index;
        if (own.status() == Verification.Status.AGREES && divergence.isPresent()) {
            divergence = Optional.empty();
        } else if (own.status() == Verification.Status.DIFFERS) {
            divergence =
                    Optional.of(new Divergence(found + "; to rebuild it from the others, " + settings.wayOut(), true));
        } else if (own.status() == Verification.Status.NO_MAJORITY
                && divergence.filter(Divergence::isOutvoted).isEmpty()) {
            divergence = Optional.of(new Divergence(
                    found + "; verify again with all members running. If there is still no majority, remove the cause,"
                            + " and run `balsa recover` on the data of the member that you trust",
                    false));
        }
    }

    private void save(long round) {
        try {
            if (settings.directory().isPresent()) {
                DivergenceFile.save(settings.directory().get(), divergence);
            }
        } catch (IOException | RuntimeException failure) {
            LOG.warn(
                    "{} can't save the result of a verification; verify again after its next restart",
                    settings.name(),
                    failure);
        }
        savedRound = round;
    }

    /** Waits for a running digest. Call this after the node was closed, so that it delays no handover. */
    public void awaitEnd() {
        try {
            if (run != null) {
                run.join(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** No digest begins afterwards. */
    void close() {
        synchronized (this) {
            isClosed = true;
            cancel("it is stopping");
        }
        try {
            if (write != null) {
                write.get(Round.SILENCE_NANOS, TimeUnit.NANOSECONDS);
            }
        } catch (ExecutionException | TimeoutException failure) {
            LOG.warn(
                    "{} stops before it has saved the result of a verification; verify again",
                    settings.name(),
                    failure);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The directory may have another owner by the time a queued write runs.
        WRITER.remove(write);
    }
}
