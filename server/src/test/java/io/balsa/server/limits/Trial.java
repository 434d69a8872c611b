package io.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The clients with which one row of the limits is tried.
 *
 * <p>Alone on a cluster, a request within the limit must succeed, and one past it must be rejected by that limit. Beside other trials, any
 * request may also meet their limits, and only the cluster's survival counts.
 */
final class Trial implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The errors of the limits on memory. */
    static final String STATE_FULL = "the replicated state is full";

    private final JarCluster cluster;
    private final String leader;
    private final RaftClient raft;
    private final HttpClient httpClient;
    private final HttpApiClient http;
    private final String prefix;
    private final boolean isAlone;
    private final Deque<Runnable> cleanUp = new ArrayDeque<>();
    private final List<Session> sessions = new ArrayList<>();
    private final Deque<Runnable> clients = new ArrayDeque<>();
    private final Path directory;
    private Session session;

    /** @param prefix of all names that the trial uses */
    Trial(JarCluster cluster, String leader, RaftClient raft, HttpClient httpClient, String prefix, boolean isAlone) {
        this.cluster = cluster;
        this.directory = cluster.dataDirectory(leader).getParent();
        this.leader = leader;
        this.raft = raft;
        this.httpClient = httpClient;
        this.http = new HttpApiClient(httpClient, "http://" + cluster.httpAddress(leader));
        this.prefix = prefix;
        this.isAlone = isAlone;
    }

    /** A key or name that no other trial uses. */
    String name(Object suffix) {
        return prefix + suffix;
    }

    /** The same with a length in bytes. */
    String name(Object suffix, int bytes) {
        return name(suffix) + "-".repeat(bytes - name(suffix).length());
    }

    /** A file that no other trial uses. */
    Path file(int number) {
        return directory.resolve(name(number).replace('/', '-'));
    }

    /** Beside other trials, requests may be busy for long, and are given up earlier. */
    Duration timeout() {
        return isAlone ? TIMEOUT : TIMEOUT.dividedBy(6);
    }

    /** Checks what only holds while no other trial runs. */
    void expect(Runnable assertions) {
        if (isAlone) {
            assertions.run();
        }
    }

    <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task, prefix).start());
    }

    long usedBytes(MemoryBudget.Use use) {
        return status().memory().orElseThrow().shares().stream()
                .filter(share -> share.name().equals(use.label()))
                .mapToLong(MemoryUse.Share::usedBytes)
                .sum();
    }

    /** Registers what closes a client. It runs last, also if the cluster is gone. */
    void keep(Runnable close) {
        clients.push(close);
    }

    Session session() {
        if (session == null) {
            session = newSession();
        }
        return session;
    }

    Session newSession() {
        Session opened = Session.connect(
                cluster.addresses(),
                SessionOptions.builder()
                        .ttl(TIMEOUT)
                        .openTimeout(TIMEOUT)
                        .requestTimeout(timeout())
                        .build());
        sessions.add(opened);
        return opened;
    }

    RaftClient raft() {
        return raft;
    }

    RawSession rawSession() {
        RawSession opened = RawSession.open(raft, prefix).join();
        atEnd(() -> opened.close().join());
        return opened;
    }

    /** Sends a request to the leader's HTTP port, and gives the end of the response. An error fails the future, with the status and the text. */
    CompletableFuture<String> http(String method, String path, String body) {
        return httpClient
                .sendAsync(http.request(method, path, body), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> {
                    String text = response.body();
                    if (response.statusCode() >= 400) {
                        throw new NotAppliedException(response.statusCode() + " " + text);
                    }
                    return text.substring(Math.max(0, text.length() - 1_000));
                });
    }

    /** Opens a stream of server-sent events, and reads the first event. An error fails the future, with its text. */
    CompletableFuture<?> firstEvent(String path) {
        return inBackground(() -> {
            HttpResponse<Stream<String>> response =
                    http.exchange(http.request("GET", path, ""), HttpResponse.BodyHandlers.ofLines());
            try (Stream<String> lines = response.body()) {
                String data =
                        lines.filter(line -> line.contains("{")).findFirst().orElse("{\"error\":\"no event\"}");
                if (data.contains("{\"error\":")) {
                    throw new NotAppliedException(data);
                }
                return data.length();
            }
        });
    }

    String leaderAddress() {
        return cluster.address(leader);
    }

    String httpAddress() {
        return cluster.httpAddress(leader);
    }

    JarCluster cluster() {
        return cluster;
    }

    NodeStatus status() {
        return raft.status(leaderAddress(), TIMEOUT).join();
    }

    /** Registers what frees the trial's resources; the last one runs first. */
    void atEnd(Runnable action) {
        cleanUp.push(action);
    }

    /** Tries a request at a limit, and one past it. */
    void boundary(long limit, String error, IntFunction<CompletableFuture<?>> request) {
        accepts(() -> request.apply((int) limit));
        rejects(error, () -> request.apply((int) limit + 1));
    }

    void accepts(Supplier<CompletableFuture<?>> request) {
        Optional<Throwable> failure = failureOf(started(request));
        if (isAlone) {
            assertThat(failure).isEmpty();
        }
    }

    /** @param error a pattern that the message contains */
    void rejects(String error, Supplier<CompletableFuture<?>> request) {
        check(failureOf(started(request)), error);
    }

    /**
     * Sends requests until one is rejected.
     *
     * @param window how many are in flight
     * @param error a pattern that the message of each rejection contains
     * @return how many were accepted
     */
    int fill(int window, String error, IntFunction<CompletableFuture<?>> request) {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        boolean isFull = false;
        int accepted = 0;
        for (int next = 0; !isFull || !inFlight.isEmpty(); ) {
            if (!isFull && inFlight.size() < window) {
                int number = next++;
                inFlight.add(started(() -> request.apply(number)));
                continue;
            }
            Optional<Throwable> failure = failureOf(inFlight.remove());
            if (failure.isPresent()) {
                check(failure, error);
                isFull = true;
            } else {
                accepted++;
            }
        }
        return accepted;
    }

    /** Like {@link #fill}, for a limit that must be met exactly. */
    void fillTo(long limit, int window, String error, IntFunction<CompletableFuture<?>> request) {
        int accepted = fill(window, error, request);
        assertThat((long) accepted).isBetween(isAlone ? limit : 0, limit);
    }

    /** Sends requests, all of which must succeed. */
    void acceptsAll(int count, int window, IntFunction<CompletableFuture<?>> request) {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            inFlight.add(started(() -> request.apply(number)));
            if (inFlight.size() == window) {
                accepts(inFlight::remove);
            }
        }
        inFlight.forEach(last -> accepts(() -> last));
    }

    /** Sends all requests at once. Some must succeed, and the others must be rejected with this error. */
    void flood(int count, String error, IntFunction<CompletableFuture<?>> request) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            all.add(started(() -> request.apply(number)));
        }
        List<Optional<Throwable>> failures = all.stream().map(Trial::failureOf).toList();
        failures.stream().filter(Optional::isPresent).forEach(failure -> check(failure, error));
        if (isAlone) {
            assertThat(failures).contains(Optional.empty());
        }
    }

    private void check(Optional<Throwable> failure, String error) {
        if (isAlone) {
            assertThat(failure).as("a rejection with '%s'", error).isPresent();
            assertThat(failure.get().getMessage()).containsPattern(Pattern.compile(error));
        }
    }

    private static CompletableFuture<?> started(Supplier<CompletableFuture<?>> request) {
        try {
            return request.get();
        } catch (RequestException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Optional<Throwable> failureOf(CompletableFuture<?> response) {
        try {
            response.join();
            return Optional.empty();
        } catch (CompletionException e) {
            return Optional.of(e.getCause());
        }
    }

    /** Whether a failure is one that a cluster at its limits may cause. */
    static boolean isOverload(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RequestException
                || cause instanceof IOException
                || cause instanceof UncheckedIOException;
    }

    /** Frees what the trial has on the cluster. */
    @Override
    public void close() {
        cleanUp.forEach(Runnable::run);
        clients.forEach(Runnable::run);
        sessions.forEach(Session::close);
    }

    /** Stops the clients, and leaves everything on the cluster. */
    void abandon() {
        sessions.forEach(Session::detach);
        clients.forEach(Runnable::run);
    }
}
