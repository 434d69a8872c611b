package io.balsa.statemachine.internal.client.engine;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.client.loop.Loops;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A holder checks the passed deadline and then reports the end of the session, while the loop gets the response to a command that was sent in time. */
class SessionLivenessRaceTest extends RaceTest {
    private static final long TTL_NANOS = Duration.ofSeconds(10).toNanos();

    @Override
    protected void scenario(Threads threads) {
        Loop loop = Loops.embedded();
        MovedClock runtime = new MovedClock();
        List<SessionState> reported = new ArrayList<>();
        SessionLiveness liveness =
                new SessionLiveness(loop, runtime, TTL_NANOS, 0, false, CompletableFuture::new, reported::add);
        liveness.unanswered();
        runtime.nanos = TTL_NANOS;

        Runnable holder = () -> {
            check(
                    liveness.state() != SessionState.LOST || liveness.remainingNanos() == 0,
                    "A lost session has no time left.");
            liveness.expired();
        };
        loop.execute(() -> {
            threads.execute(holder);
            liveness.confirmed(TTL_NANOS / 2);
        });
        threads.join();

        check(liveness.state() == SessionState.LOST, "A lost session stays lost.");
        check(reported.indexOf(SessionState.LOST) == reported.size() - 1, "The loss is reported once, and last.");
    }

    /** Only its clock is used. */
    private static final class MovedClock implements SessionRuntime {
        private long nanos;

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Executor callbacks() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Executor events() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchExecutor watchExecutor(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public byte[] nonce(int bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void begin(long session) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void end() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void awaitEnd() {
            throw new UnsupportedOperationException();
        }
    }
}
