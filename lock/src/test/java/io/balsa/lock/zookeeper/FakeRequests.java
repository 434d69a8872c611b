package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Requests.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;

/** A server with one session, whose answers a test can lose, before or after the request was applied. */
final class FakeRequests implements SessionRequests {
    /** The fate of a request. */
    enum Fate {
        ANSWERED,
        /** It never arrived. */
        LOST,
        /** It was applied; its answer was lost. */
        APPLIED_UNANSWERED,
        /** It arrives when the test allows it. */
        HELD_BACK,
        /**
         * Its answer was lost, and the session has moved to a server that follows a former leader: this one knows of the request only with the
         * next transaction, which takes the present leader.
         */
        APPLIED_ELSEWHERE,
        /** The server does not know such requests. */
        UNIMPLEMENTED
    }

    static final long TIMEOUT_MILLIS = 8_000;

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Deque<Fate> creations = new ArrayDeque<>();
    private final Deque<Fate> deletions = new ArrayDeque<>();
    private final List<Runnable> heldBack = new ArrayList<>();
    private final List<Runnable> elsewhere = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private boolean silent;
    private boolean alive = true;
    private int sequence;
    private long zxid = 100;

    /** Sets the fates of the next creations in a queue. Later ones are answered. */
    void creations(Fate... fates) {
        creations.addAll(List.of(fates));
    }

    /** Sets the fates of the next deletions. Later ones are answered. */
    void deletions(Fate... fates) {
        deletions.addAll(List.of(fates));
    }

    /** No request arrives. */
    void silence(boolean nowSilent) {
        silent = nowSilent;
    }

    /** Answers the requests that were held back. */
    void letThrough() {
        List<Runnable> all = List.copyOf(heldBack);
        heldBack.clear();
        all.forEach(Runnable::run);
    }

    /** The session's server learns what the present leader has applied. */
    void catchUp() {
        elsewhere.forEach(Runnable::run);
        elsewhere.clear();
    }

    void expire() {
        alive = false;
        nodes.clear();
    }

    /** The existing nodes by path. */
    Map<String, Node> nodes() {
        return nodes;
    }

    /** All requests in order. */
    List<String> log() {
        return log;
    }

    private <T> CompletableFuture<T> answer(Fate fate, String path, Supplier<T> effect) {
        if (!alive) {
            return failed(Code.SESSIONEXPIRED, path);
        }
        CompletableFuture<T> applied = new CompletableFuture<>();
        return switch (silent ? Fate.LOST : fate) {
            case ANSWERED -> apply(effect);
            case LOST -> failed(Code.CONNECTIONLOSS, path);
            case APPLIED_UNANSWERED -> apply(effect).thenCompose(any -> failed(Code.CONNECTIONLOSS, path));
            case HELD_BACK -> {
                heldBack.add(() -> applied.complete(effect.get()));
                yield applied;
            }
            case APPLIED_ELSEWHERE -> {
                elsewhere.add(() -> applied.complete(effect.get()));
                yield failed(Code.CONNECTIONLOSS, path);
            }
            case UNIMPLEMENTED -> failed(Code.UNIMPLEMENTED, path);
        };
    }

    private static <T> CompletableFuture<T> apply(Supplier<T> effect) {
        return CompletableFuture.completedFuture(null).thenApply(any -> effect.get());
    }

    private static <T> CompletableFuture<T> failed(Code code, String path) {
        return CompletableFuture.failedFuture(KeeperException.create(code, path));
    }

    private static Fate next(Deque<Fate> fates) {
        return fates.isEmpty() ? Fate.ANSWERED : fates.removeFirst();
    }

    private void require(String path) {
        if (!nodes.containsKey(path)) {
            throw new CompletionException(KeeperException.create(Code.NONODE, path));
        }
    }

    private static String above(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private Node put(String path, byte[] data) {
        if (!above(path).isEmpty()) {
            require(above(path));
        }
        if (nodes.containsKey(path)) {
            return nodes.get(path);
        }
        Stat stat = new Stat();
        stat.setCzxid(++zxid);
        Node node = new Node(path, data, stat);
        nodes.put(path, node);
        return node;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    }

    @Override
    public CompletableFuture<Node> createInQueue(String prefix, byte[] data) {
        log.add("create");
        return answer(next(creations), prefix, () -> {
            require(above(prefix));
            return put(prefix + String.format(Locale.ROOT, "%010d", sequence++), data);
        });
    }

    @Override
    public CompletableFuture<Void> createContainer(String path) {
        return answer(Fate.ANSWERED, path, () -> {
            for (int end = path.indexOf('/', 1); end >= 0; end = path.indexOf('/', end + 1)) {
                put(path.substring(0, end), new byte[0]);
            }
            put(path, new byte[0]);
            return null;
        });
    }

    @Override
    public CompletableFuture<Void> delete(String path) {
        log.add("delete");
        return answer(next(deletions), path, () -> {
            require(path);
            nodes.remove(path);
            return null;
        });
    }

    @Override
    public CompletableFuture<List<String>> children(String path) {
        return answer(Fate.ANSWERED, path, () -> {
            require(path);
            return nodes.keySet().stream()
                    .filter(each -> above(each).equals(path))
                    .map(each -> each.substring(path.length() + 1))
                    .toList();
        });
    }

    @Override
    public CompletableFuture<Optional<Node>> read(String path) {
        return answer(Fate.ANSWERED, path, () -> Optional.ofNullable(nodes.get(path)));
    }

    @Override
    public CompletableFuture<Optional<Node>> watch(String path, Runnable changed) {
        throw new UnsupportedOperationException("nodes and sessions do not watch");
    }

    @Override
    public void unwatch(String path, Runnable changed) {
        throw new UnsupportedOperationException("nodes and sessions do not watch");
    }

    @Override
    public CompletableFuture<Void> confirm(String path) {
        log.add("confirm");
        return answer(Fate.ANSWERED, path, () -> {
            catchUp();
            return null;
        });
    }
}
