package io.balsa.memory;

import io.balsa.lock.Capability;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LeasingLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A lock service in memory: the least that an author writes for locks of another product. */
class MemoryLocks extends MemoryServer<DistributedLock, LockOptions> {
    private record Lock(String holder, long token, long endNanos) {}

    // Only the server's thread uses these.
    private final Map<String, Lock> locks = new HashMap<>();
    private long holders;
    private long tokens;

    /** The token of the next holder, larger than all before. */
    long nextToken() {
        return ++tokens;
    }

    /** Whether a client that holds, or held, this lock may release it. */
    boolean mayRelease(String releasing, String holder) {
        return releasing.equals(holder);
    }

    private Optional<Lock> held(String key) {
        return Optional.ofNullable(locks.get(key)).filter(lock -> lock.endNanos() - System.nanoTime() > 0);
    }

    /** The requests of one client. */
    private final class Client implements LockBackend {
        private final Line line = new Line();

        @Override
        public CompletableFuture<Optional<Holding>> acquire(String key, Duration ttl, Duration wait) {
            CompletableFuture<Optional<Holding>> answer = new CompletableFuture<>();
            long begunNanos = System.nanoTime();
            line.ask(answer, () -> attempt(answer, key, ttl, begunNanos, wait));
            return answer;
        }

        private void attempt(
                CompletableFuture<Optional<Holding>> answer, String key, Duration ttl, long begunNanos, Duration wait) {
            long nowNanos = System.nanoTime();
            if (answer.isDone()) {
                return; // The caller has given up.
            }
            if (held(key).isEmpty()) {
                Lock lock = new Lock("holder-" + ++holders, nextToken(), nowNanos + ttl.toNanos());
                if (answer.complete(Optional.of(new Holding(key, lock.holder(), lock.token(), ttl, nowNanos)))) {
                    locks.put(key, lock);
                }
            } else if (nowNanos - begunNanos >= wait.toNanos()) {
                answer.complete(Optional.empty());
            } else {
                line.later(() -> line.ask(answer, () -> attempt(answer, key, ttl, begunNanos, wait)));
            }
        }

        @Override
        public CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl) {
            long sentNanos = System.nanoTime();
            return line.ask(() -> {
                Optional<Lock> lock =
                        held(holding.key()).filter(each -> each.holder().equals(holding.id()));
                lock.ifPresent(each -> locks.put(
                        holding.key(), new Lock(each.holder(), each.token(), System.nanoTime() + ttl.toNanos())));
                return lock.map(each -> holding.renewed(ttl, sentNanos));
            });
        }

        @Override
        public CompletableFuture<Boolean> release(Holding holding) {
            return line.ask(() -> {
                boolean releases = held(holding.key())
                        .filter(lock -> mayRelease(holding.id(), lock.holder()))
                        .isPresent();
                if (releases) {
                    locks.remove(holding.key());
                }
                return releases;
            });
        }

        @Override
        public CompletableFuture<Boolean> isLocked(String key) {
            return line.ask(() -> held(key).isPresent());
        }

        @Override
        public String name() {
            return "memory";
        }

        @Override
        public Set<Capability> capabilities() {
            return EnumSet.of(Capability.FENCING, Capability.SERVER_TTL);
        }

        @Override
        public void close() {
            line.close();
        }
    }

    @Override
    public DistributedLock open(LockOptions options) {
        Client client = new Client();
        return connected(LeasingLock.over(client, options), client.line);
    }
}
