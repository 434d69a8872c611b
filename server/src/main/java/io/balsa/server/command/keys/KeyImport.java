package io.balsa.server.command.keys;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.keyfiles.KeyEntry;
import io.balsa.server.keyfiles.KeyFile;
import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** Writes the keys of a file, many at a time. It reads a key only when it has capacity for it, so the input may be of any length. */
final class KeyImport {
    /** The bytes that may be under way. A session has room for twice as many. */
    private static final int ROOM = 16 << 20;

    private static final int MOST_KEYS_UNDER_WAY = 256;

    private final Target target;
    private final String prefix;
    private final Semaphore room = new Semaphore(ROOM);
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();
    // Guarded by this.
    private final Counts counts = new Counts();
    private Optional<Problem> problem = Optional.empty();

    /** How many keys were written, kept the value that they had, and were left out since they belonged to a session. */
    static final class Counts {
        private long written;
        private long kept;
        private long leftOut;
        private long withFlags;

        long written() {
            return written;
        }

        long kept() {
            return kept;
        }

        long leftOut() {
            return leftOut;
        }

        /** Keys that had flags in Consul. */
        long withFlags() {
            return withFlags;
        }
    }

    private record Problem(long line, Exception cause) {}

    /** Where the keys go. */
    interface Target {
        /** Completes with whether the key was written, and not kept. */
        CompletableFuture<Boolean> write(String key, byte[] value, Optional<Lifetime> lifetime);

        /** What a user must know after an import that did not reach its end. */
        default String soFar(long written) {
            return written + (written == 1 ? " key was" : " keys were")
                    + " written; it is safe to run the whole import again";
        }
    }

    /** @param prefix is put before each key */
    KeyImport(Target target, String prefix) {
        this.target = target;
        this.prefix = prefix;
    }

    /** @param keepsExisting whether keys that have a value keep it */
    static Target into(KeyValues values, boolean keepsExisting) {
        if (keepsExisting) {
            return (key, value, lifetime) -> lifetime.map(
                            life -> values.compareAndSetAsync(key, Expected.absent(), value, life))
                    .orElseGet(() -> values.compareAndSetAsync(key, Expected.absent(), value))
                    .thenApply(CompareAndSetResult::isSet);
        }
        return (key, value, lifetime) -> lifetime.map(life -> values.putAsync(key, value, life))
                .orElseGet(() -> values.putAsync(key, value))
                .thenApply(revision -> true);
    }

    /** What has been done until now. */
    synchronized String soFar() {
        return target.soFar(counts.written);
    }

    /**
     * Writes all keys.
     *
     * @throws CommandFailure that names the first line that has failed, and says how many keys were written
     */
    Counts run(KeyFile file, KeyFile.Syntax syntax) {
        try {
            file.read(syntax, entry -> {
                if (hasFailed()) {
                    throw new CancellationException();
                }
                write(file.line(), entry);
            });
        } catch (IllegalArgumentException | IOException | CancellationException e) {
            // An earlier failure stays the first one.
            failed(file.line(), e);
        }
        room.acquireUninterruptibly(ROOM);
        synchronized (this) {
            if (problem.isPresent()) {
                throw failure(problem.get());
            }
            return counts;
        }
    }

    private void write(long number, KeyEntry entry) {
        synchronized (this) {
            counts.withFlags += entry.hasFlags() ? 1 : 0;
            if (entry.endsWithClient()) {
                // The value said that a client of the other cluster lives. None here would ever delete it.
                counts.leftOut++;
                return;
            }
        }
        String key = prefix + entry.key();
        byte[] value = entry.value();
        Optional<Lifetime> lifetime = entry.ttl().map(Lifetime::of);
        int size = Math.min(ROOM, Math.max(ROOM / MOST_KEYS_UNDER_WAY, value.length));
        room.acquireUninterruptibly(size);
        if (!underWay.add(key)) {
            // The last line with a key counts, so an earlier one must be through.
            room.acquireUninterruptibly(ROOM - size);
            room.release(ROOM - size);
            underWay.add(key);
        }
        CompletableFuture<Void> unused = send(key, value, lifetime).handle((isWritten, failure) -> {
            if (failure == null) {
                count(isWritten);
            } else {
                failed(
                        number,
                        failure instanceof CompletionException ? (Exception) failure.getCause() : (Exception) failure);
            }
            underWay.remove(key);
            room.release(size);
            return null;
        });
    }

    /** Returns whether the key was written. */
    private CompletableFuture<Boolean> send(String key, byte[] value, Optional<Lifetime> lifetime) {
        try {
            return target.write(key, value, lifetime);
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private synchronized void count(boolean isWritten) {
        counts.written += isWritten ? 1 : 0;
        counts.kept += isWritten ? 0 : 1;
    }

    private synchronized void failed(long line, Exception cause) {
        if (problem.isEmpty() || line < problem.get().line()) {
            problem = Optional.of(new Problem(line, cause));
        }
    }

    private synchronized boolean hasFailed() {
        return problem.isPresent();
    }

    private CommandFailure failure(Problem first) {
        boolean isWrong = first.cause() instanceof IllegalArgumentException
                || first.cause() instanceof InvalidRequestException
                || first.cause() instanceof IOException;
        return new CommandFailure(
                isWrong ? ExitCode.INPUT_UNREADABLE : ExitCode.of(first.cause()).orElse(ExitCode.FAILURE),
                "line " + first.line() + ": " + first.cause().getMessage() + "; " + soFar(),
                first.cause());
    }
}
