package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An {@link OutOfMemoryError} strikes the client once, at one point after the other: wherever it reads its clock, sets a timer, sends a request or
 * hands a task to another thread. It must never be left half alive.
 */
class FailingTasksTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final SessionOptions OPTIONS = SessionOptions.builder()
            .ttl(TTL)
            .requestTimeout(Duration.ofSeconds(1))
            .build();

    /** The kinds of calls in which the client can fail. */
    enum Point {
        CLOCK,
        TIMER,
        REQUEST,
        CALLBACK,
        LISTENER,
        WATCH
    }

    @ParameterizedTest
    @EnumSource(Point.class)
    void theClientGoesOnWhereverItFails(Point point) {
        failEverywhere(point, full -> full);
    }

    /** As when a lambda is first evaluated. */
    @ParameterizedTest
    @EnumSource(Point.class)
    void theClientGoesOnIfTheJdkWrapsTheError(Point point) {
        failEverywhere(point, InternalError::new);
    }

    @Test
    void aWatchRestartsIfItsListenerMeetsAWrappedError() {
        VirtualTime time = new VirtualTime();
        VirtualCluster cluster = new VirtualCluster(time);
        cluster.useNewestFormat(1);
        Session session = time.await(Session.overAsync(cluster.client(), OPTIONS, () -> {}, time));
        KeyValueCache cache = KeyValueCache.openInBackground(session.keyValues(), "");
        cache.onChange(names -> {
            if (names.contains("first")) {
                throw new InternalError(new OutOfMemoryError());
            }
        });
        for (String key : List.of("first", "last")) {
            time.await(session.keyValues().putAsync(key, new byte[1]));
            time.advance(TTL.toMillis());
        }
        assertThat(cache.all()).containsOnlyKeys("first", "last");
    }

    private static void failEverywhere(Point point, UnaryOperator<Error> wrapping) {
        int calls = 0;
        while (new Run(point, calls + 1, wrapping).play()) {
            calls++;
        }
        assertThat(calls).as("failures that were injected").isPositive();
    }

    private static final class Run implements SessionRuntime {
        private final VirtualTime time = new VirtualTime();
        private final VirtualCluster cluster = new VirtualCluster(time);
        private final Point point;
        private final UnaryOperator<Error> wrapping;
        private final String name;
        private final List<CompletableFuture<?>> calls = new ArrayList<>();
        private final List<SessionState> states = new ArrayList<>();
        private int untilFailure;
        private boolean isArmed;
        private Loop loop;

        Run(Point point, int call, UnaryOperator<Error> wrapping) {
            this.point = point;
            this.wrapping = wrapping;
            this.untilFailure = call;
            this.name = point + " " + call;
        }

        /** Returns whether the client has reached the failure. */
        boolean play() {
            cluster.useNewestFormat(1);
            RaftClient client = cluster.client(request -> {
                strike(Point.REQUEST);
                return cluster.submit(request);
            });
            loop = Dispatcher.of(client).loop();
            Session other = time.await(Session.overAsync(cluster.client(), OPTIONS, () -> {}, time));
            Session session = time.await(Session.overAsync(client, OPTIONS, () -> {}, this));
            session.addListener(states::add);
            KeyValueCache cache = KeyValueCache.openInBackground(session.keyValues(), "");
            time.advance(10);

            isArmed = true;
            work(session);
            cluster.cutOff(true);
            work(session);
            time.advance(TTL.toMillis());
            cluster.cutOff(false);
            time.advance(2_000);
            work(session);
            isArmed = false;

            time.advance(20_000);
            assertThat(calls).as(name).allMatch(CompletableFuture::isDone);
            assertThat(states).as(name).contains(SessionState.LOST).endsWith(SessionState.CONNECTED);
            long id = session.id();
            time.await(other.keyValues().putAsync("last", new byte[1]));
            time.advance(2 * TTL.toMillis());
            assertThat(cache.all()).as(name).containsKey("last");
            assertThat(time.await(session.locks().acquireAsync("lock", TTL, Duration.ZERO)))
                    .as(name)
                    .isPresent();
            assertThat(time.await(session.services().registerAsync(ServiceInstance.of("shop", "a", "host", 2))))
                    .as(name)
                    .isPositive();
            assertThat(session.id()).as("%s: keep-alives go on", name).isEqualTo(id);
            return untilFailure <= 0;
        }

        private void work(Session session) {
            calls.add(session.keyValues().putAsync("key", new byte[1]));
            calls.add(session.keyValues().getAsync("key", ReadConsistency.LINEARIZABLE));
            calls.add(session.locks().acquireAsync("lock", TTL, Duration.ofMillis(100)));
            calls.add(session.services().registerAsync(ServiceInstance.of("shop", "a", "host", 1)));
            time.advance(1_200);
        }

        /** Only in the loop: an application's own thread gets its error, and nothing of the client has changed. */
        private void strike(Point here) {
            if (isArmed && here == point && loop.inLoop() && --untilFailure == 0) {
                throw wrapping.apply(new OutOfMemoryError(name));
            }
        }

        private Executor failing(Point here, Executor executor) {
            return task -> {
                strike(here);
                executor.execute(task);
            };
        }

        @Override
        public long nanoTime() {
            strike(Point.CLOCK);
            return time.nanoTime();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            strike(Point.TIMER);
            return time.schedule(delayNanos, task);
        }

        @Override
        public Executor callbacks() {
            return failing(Point.CALLBACK, time.callbacks());
        }

        @Override
        public Executor events() {
            return failing(Point.LISTENER, time.events());
        }

        @Override
        public WatchExecutor watchExecutor(String watch) {
            Executor lane = failing(Point.WATCH, time.callbacks());
            return new WatchExecutor() {
                @Override
                public void execute(Runnable task) {
                    lane.execute(task);
                }

                @Override
                public void close() {
                    // Queued tasks may still run.
                }
            };
        }

        @Override
        public byte[] nonce(int bytes) {
            return time.nonce(bytes);
        }

        @Override
        public void begin(long session) {
            // There are no threads to be named after it.
        }

        @Override
        public void end() {
            // The remaining tasks do nothing.
        }

        @Override
        public void awaitEnd() {
            // Everything runs on the thread of the test.
        }
    }
}
