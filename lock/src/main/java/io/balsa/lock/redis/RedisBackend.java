package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.lock.Capability;
import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The locks of one Redis server, or of a quorum of servers. Decides the results of requests, and repeats requests where that is
 * safe.
 */
// Each continuation passes its failure to the future that it completes, or no caller waits for it.
@SuppressWarnings("FutureReturnValueIgnored")
final class RedisBackend implements LockBackend, WaitQueues.Attempts, Servers.User {
    private static final Log LOG = Log.of(RedisBackend.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int OWNER_BYTES = 16;
    private static final int MAX_KEY = 1_024;
    private static final String UNKNOWN =
            "if it acquired the lock nevertheless, the lock ends with its TTL at the latest";

    private final RedisLockOptions options;
    private final Loop loop;
    private final Servers servers;
    private final WaitQueues queues;
    private final Runnable closeClient;

    private final Set<Acquisition> acquisitions = ConcurrentHashMap.newKeySet();

    /** Requests that {@link #close} waits for, because they may otherwise leave a lock at a server. */
    private final Map<Object, CompletableFuture<?>> underWay = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /** Creates the servers. */
    interface ServersFactory {
        Servers create(Loop loop, Servers.User user);
    }

    /** @param closeClient closes the client if it belongs to these locks */
    RedisBackend(RedisLockOptions options, Loop loop, ServersFactory factory, Runnable closeClient) {
        this.options = options;
        this.loop = loop;
        this.servers = factory.create(loop, this);
        this.queues = new WaitQueues(loop, this, servers, options.pollInterval().toNanos());
        this.closeClient = closeClient;
    }

    @Override
    public void mayBeFree(String key) {
        queues.wake(key);
    }

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public Set<Capability> capabilities() {
        return servers.capabilities();
    }

    @Override
    public CompletableFuture<Optional<Holding>> acquire(String key, Duration ttl, Duration wait) {
        check(key, ttl);
        long began = loop.nanoTime();
        // Limited, so that the sum with the present time does not overflow.
        long waitNanos = wait.compareTo(Ttl.LONGEST) < 0 ? wait.toNanos() : Ttl.LONGEST.toNanos();
        long failNanos = Math.max(waitNanos, options.requestTimeout().toNanos());
        Acquisition acquisition =
                new Acquisition(key, newOwner(options.holderName()), ttl, began + waitNanos, began + failNanos);
        acquisitions.add(acquisition);
        acquisition.whenComplete((holding, failure) -> {
            if (holding == null || holding.isEmpty()) {
                takeBack(acquisition);
            }
            acquisitions.remove(acquisition);
        });
        if (closed) {
            acquisition.completeExceptionally(closedFailure());
            return acquisition;
        }
        attempt(acquisition).thenAccept(attempt -> {
            if (!take(acquisition, attempt)) {
                loop.execute(() -> queues.join(acquisition, attempt));
            }
        });
        return acquisition;
    }

    /** Releases the lock that an acquisition may have got without an answer. Does so once. */
    private void takeBack(Acquisition acquisition) {
        if (acquisitions.remove(acquisition)) {
            isUnderWay(servers.abandon(acquisition));
            loop.execute(() -> queues.leave(acquisition));
        }
    }

    /** A unique owner that can't be guessed. The holder's name makes it readable for operators. */
    static String newOwner(String holderName) {
        byte[] random = new byte[OWNER_BYTES];
        RANDOM.nextBytes(random);
        return holderName + "/" + HexFormat.of().formatHex(random);
    }

    private static void check(String key, Duration ttl) {
        if (key.length() > MAX_KEY) {
            throw new IllegalArgumentException(
                    "the key of a lock has " + key.length() + " characters; redis locks take at most " + MAX_KEY);
        }
        Ttl.millis(key, ttl);
    }

    @Override
    public CompletableFuture<Attempt> attempt(Acquisition acquisition) {
        CompletableFuture<Attempt> attempt =
                servers.acquire(acquisition).thenApply(answer -> inTime(acquisition, answer));
        isUnderWay(attempt);
        return attempt;
    }

    /** Releases a grant whose answer took longer than the TTL. */
    private Attempt inTime(Acquisition acquisition, Attempt attempt) {
        if (attempt instanceof Attempt.Granted granted && granted.holding().remainingNanos(loop) <= 0) {
            acquisition.askAs(newOwner(options.holderName()));
            isUnderWay(servers.release(granted.holding()));
            return new Attempt.Failed(RedisFailure.late(servers.name(), "the ttl was over by then; use a longer one"));
        }
        return attempt;
    }

    @Override
    public boolean take(Acquisition acquisition, Attempt attempt) {
        if (attempt instanceof Attempt.Granted granted) {
            if (!acquisition.complete(Optional.of(granted.holding()))) {
                isUnderWay(servers.release(granted.holding()));
            }
            return true;
        }
        boolean isFinal = false;
        if (attempt instanceof Attempt.Failed failed) {
            acquisition.failed(failed.failure());
            isFinal = !failed.failure().isPassing();
        }
        if (acquisition.isDone()) {
            isUnderWay(servers.abandon(acquisition));
            return true;
        }
        return end(acquisition, attempt instanceof Attempt.Failed, isFinal);
    }

    @Override
    public boolean timeOver(Acquisition acquisition, boolean isFailing) {
        return end(acquisition, isFailing, false);
    }

    /** Ends an acquisition without the lock, if its time is over or its failure is final. */
    private boolean end(Acquisition acquisition, boolean isFailing, boolean isFinal) {
        if (!isFinal && loop.nanoTime() - acquisition.untilNanos(isFailing) < 0) {
            return false;
        }
        // First, so that the caller's next request does not overtake it.
        takeBack(acquisition);
        if (isFailing) {
            // Without a failure of its own, it waited behind another acquisition, which made the attempts.
            RedisFailure failure = acquisition.failure() != null
                    ? acquisition.failure()
                    : RedisFailure.notSent(servers.name(), "it does not answer", null);
            acquisition.completeExceptionally(
                    failure.toRequestException("lock '" + acquisition.key() + "' could not be acquired", UNKNOWN));
        } else {
            acquisition.complete(Optional.empty());
        }
        return true;
    }

    @Override
    public void isUnderWay(CompletableFuture<?> future) {
        if (!future.isDone()) {
            Object name = new Object();
            underWay.put(name, future);
            future.whenComplete((result, failure) -> underWay.remove(name));
        }
    }

    @Override
    public CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl) {
        check(holding.key(), ttl);
        long sentNanos = loop.nanoTime();
        return told(
                        servers.renew(holding, Ttl.millis(holding.key(), ttl)),
                        "lock '" + holding.key() + "' could not be renewed")
                .thenApply(held -> held ? Optional.of(holding.renewed(ttl, sentNanos)) : Optional.empty());
    }

    /** The answer for the caller, whose failures say what happened to the lock. */
    private <T> CompletableFuture<T> told(CompletableFuture<T> answer, String failedWhat) {
        CompletableFuture<T> told = answer.handle((value, failure) -> {
            if (failure == null) {
                return value;
            }
            throw RedisFailure.from(failure).toRequestException(failedWhat, UNKNOWN);
        });
        isUnderWay(told);
        return told;
    }

    @Override
    public CompletableFuture<Boolean> release(Holding holding) {
        CompletableFuture<Boolean> release = servers.release(holding);
        isUnderWay(release);
        CompletableFuture<Boolean> told = told(release, "lock '" + holding.key() + "' could not be released");
        Runnable cancelTimeout = loop.schedule(options.requestTimeout().toNanos(), () -> {
            if (!release.isDone()) {
                told.completeExceptionally(new OutcomeUnknownException("the release of lock '" + holding.key()
                        + "' is not confirmed by " + servers.name() + " within " + options.requestTimeout()
                        + "; it is repeated in the background, and the lock ends with its TTL at the latest"));
            }
        });
        told.whenComplete((released, failure) -> cancelTimeout.run());
        return told;
    }

    /** Releases an expired lock, because unanswered requests may have renewed or acquired it again. */
    @Override
    public void lapsed(Holding holding) {
        isUnderWay(servers.release(holding));
    }

    @Override
    public CompletableFuture<Boolean> isLocked(String key) {
        return told(servers.isLocked(key), "it is not known whether lock '" + key + "' is held");
    }

    private NotAppliedException closedFailure() {
        return new NotAppliedException("the locks of " + servers.name() + " are closed; open new ones");
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        acquisitions.forEach(acquisition -> acquisition.completeExceptionally(closedFailure()));
        awaitUnderWay();
        servers.close();
        loop.close();
        closeClient.run();
    }

    /** Waits until all requests are answered or undone, if the servers can be reached. */
    private void awaitUnderWay() {
        long deadline = loop.nanoTime() + options.requestTimeout().toNanos();
        List<CompletableFuture<?>> rest = List.copyOf(underWay.values());
        while (!rest.isEmpty() && deadline - loop.nanoTime() > 0) {
            // Wait for each separately, so that a failure does not end the wait for the others.
            rest.forEach(each -> Uninterrupted.await(each, deadline - loop.nanoTime()));
            rest = List.copyOf(underWay.values());
        }
        if (!rest.isEmpty()) {
            LOG.warn(
                    "{} requests to {} were not answered before the close; any locks that they acquired end with their TTL",
                    rest.size(),
                    servers.name());
        }
    }
}
