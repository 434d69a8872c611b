package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.lock.Capability;
import io.balsa.lock.backend.Holding;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A quorum of independent servers. An owner holds a lock if a majority of them granted it in less time than its TTL. Otherwise,
 * all granted parts are released.
 *
 * <p>Each attempt uses a new owner, because the parts of earlier attempts are still being released.
 */
// The continuations only cancel a timer.
@SuppressWarnings("FutureReturnValueIgnored")
final class ServerQuorum implements Servers {
    /** The pause before the next attempt is random up to this limit, so that one of several competing processes is first. */
    private static final long LONGEST_PAUSE_MILLIS = 100;

    private static final long SHORTEST_PAUSE_MILLIS = 5;

    /** After this long without a response, a server delays neither a split vote nor the release of a failed attempt. */
    private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final List<LockServer> servers;
    private final Loop loop;
    private final User user;
    private final String holderName;
    private final Duration poll;
    private final long requestTimeoutNanos;

    ServerQuorum(List<LockServer> servers, RedisLockOptions options, Loop loop, User user) {
        this.servers = List.copyOf(servers);
        this.loop = loop;
        this.user = user;
        this.holderName = options.holderName();
        this.poll = options.pollInterval();
        this.requestTimeoutNanos = options.requestTimeout().toNanos();
    }

    private int majority() {
        return servers.size() / 2 + 1;
    }

    @Override
    public String name() {
        return "a majority of " + servers.stream().map(LockServer::name).collect(Collectors.joining(", "));
    }

    /**
     * No {@code FENCING}, because tokens of independent servers can't be compared. No {@code MAJORITY}, because a server that
     * forgets a lock makes two holders possible.
     */
    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.SERVER_TTL);
    }

    @Override
    public CompletableFuture<Attempt> acquire(Acquisition acquisition) {
        String key = acquisition.key();
        long ttlMillis = Ttl.millis(key, acquisition.ttl());
        Holding holding = new Holding(
                key, RedisBackend.newOwner(holderName), Holding.NO_TOKEN, acquisition.ttl(), loop.nanoTime());
        List<CompletableFuture<Boolean>> votes = servers.stream()
                .map(server -> server.acquire(key, holding.id(), ttlMillis)
                        .thenApply(answer -> answer.kind() == LockAnswer.Kind.GRANTED))
                .toList();
        List<CompletableFuture<Boolean>> counted =
                votes.stream().map(CompletableFuture::copy).toList();
        return Votes.count(counted, majority(), () -> skipSilentServers(acquisition, counted))
                .thenCompose(result -> {
                    if (result.isCarried()) {
                        // RedisBackend releases a grant that came too late, and asks again.
                        return CompletableFuture.completedFuture(new Attempt.Granted(holding));
                    }
                    return giveBack(holding, votes).thenApply(done -> refused(result));
                });
    }

    /** Counts silent servers as votes against. Otherwise, the contenders of each split vote would block the lock for a request timeout. */
    private void skipSilentServers(Acquisition acquisition, List<CompletableFuture<Boolean>> votes) {
        // A waiter only loses one attempt. A caller without a wait would be told that the lock is held.
        boolean isLastAttempt = loop.nanoTime() - acquisition.untilNanos(false) >= 0;
        long silenceNanos = isLastAttempt ? requestTimeoutNanos : SILENCE_NANOS;
        for (int i = 0; i < votes.size(); i++) {
            falseAfter(servers.get(i).nanosUntilSilentFor(silenceNanos), votes.get(i));
        }
    }

    private CompletableFuture<Boolean> falseAfter(long delayNanos, CompletableFuture<Boolean> result) {
        if (!result.isDone()) {
            Runnable cancel = loop.schedule(delayNanos, () -> result.complete(false));
            result.whenComplete((value, failure) -> cancel.run());
        }
        return result;
    }

    /**
     * Releases a lock at all servers that granted it or may still do so. Continues in the background for servers that do not
     * answer soon.
     *
     * @return completed when no server that answers has the lock
     */
    private CompletableFuture<Void> giveBack(Holding holding, List<CompletableFuture<Boolean>> votes) {
        CompletableFuture<?>[] back = new CompletableFuture<?>[votes.size()];
        for (int i = 0; i < back.length; i++) {
            LockServer server = servers.get(i);
            CompletableFuture<Boolean> release = votes.get(i)
                    .exceptionally(failure -> server.isUnsettled(holding.id()))
                    .thenCompose(
                            mayHave -> mayHave ? server.release(holding) : CompletableFuture.completedFuture(false))
                    .exceptionally(failure -> false);
            user.isUnderWay(release);
            back[i] = falseAfter(Math.min(SILENCE_NANOS, server.nanosUntilSilentFor(SILENCE_NANOS)), release.copy());
        }
        return CompletableFuture.allOf(back);
    }

    private Attempt refused(Votes.Result result) {
        if (result.failures().size() > servers.size() - majority()) {
            return new Attempt.Failed(failure(result));
        }
        long longest = Math.max(SHORTEST_PAUSE_MILLIS + 1, Math.min(LONGEST_PAUSE_MILLIS, poll.toMillis()));
        return new Attempt.Busy(
                TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextLong(SHORTEST_PAUSE_MILLIS, longest)));
    }

    private RedisFailure failure(Votes.Result result) {
        String reasons = result.failures().stream().map(Throwable::getMessage).collect(Collectors.joining("; "));
        return RedisFailure.of(
                result.failures().size() + " of " + servers.size() + " servers failed, where " + majority()
                        + " must agree: " + reasons,
                result.failures());
    }

    /** Does nothing, because the parts of each failed attempt are released already, or are being released. */
    @Override
    public CompletableFuture<?> abandon(Acquisition acquisition) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Boolean> renew(Holding holding, long ttlMillis) {
        return decide(servers.stream()
                .map(server -> server.renew(holding.key(), holding.id(), ttlMillis))
                .toList());
    }

    @Override
    public CompletableFuture<Boolean> release(Holding holding) {
        List<CompletableFuture<Boolean>> votes =
                servers.stream().map(server -> server.release(holding)).toList();
        // A majority decides the result, but the lock must be released at all servers.
        user.isUnderWay(CompletableFuture.allOf(votes.toArray(CompletableFuture[]::new)));
        return decide(votes);
    }

    /** May return true for a moment because of a failed attempt of another process. */
    @Override
    public CompletableFuture<Boolean> isLocked(String key) {
        return decide(servers.stream().map(server -> server.isLocked(key)).toList());
    }

    private CompletableFuture<Boolean> decide(List<CompletableFuture<Boolean>> votes) {
        return Votes.count(votes, majority()).thenApply(result -> {
            if (result.isCarried()) {
                return true;
            }
            if (result.isRejected()) {
                return false;
            }
            throw failure(result);
        });
    }

    @Override
    public void listen(String key) {
        // Servers release one after the other, so the first message would wake all waiters too early. Waiters poll
        // instead.
    }

    @Override
    public void ignore(String key) {
        // There is no subscription.
    }

    @Override
    public void close() {
        servers.forEach(LockServer::close);
    }
}
