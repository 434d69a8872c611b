package io.balsa.simulation.internal.workloads;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.simulation.internal.checkers.BarrierWatch;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Repeatedly meets other clients at a barrier. Sometimes gives up. */
final class BarrierClient extends ClientActivity {
    private static final int BARRIERS = 2;
    private static final int FEWEST_PARTIES = 2;
    private static final int LONGEST_PAUSE_MILLIS = 600;
    /** Longer than a session lives, so a waiting client may be gone before the others arrive. */
    private static final int LONGEST_WAIT_MILLIS = 12_000;

    private final BarrierWatch watch;

    BarrierClient(CoordinationClient client, BarrierWatch watch, SplittableRandom random) {
        super(client, random, LONGEST_PAUSE_MILLIS);
        this.watch = watch;
    }

    @Override
    void next() {
        if (session.state() == SessionState.LOST) {
            // The arrival would belong to the next session, whose id is not known yet.
            begin();
            return;
        }
        int number = random.nextInt(BARRIERS);
        String barrier = "b" + number;
        Duration wait = Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? LONGEST_WAIT_MILLIS : 1_500));
        BarrierWatch.Ticket ticket = watch.arriving(barrier, session.id());
        CompletableFuture<OptionalLong> arrival =
                session.barriers().arriveAsync(barrier, FEWEST_PARTIES + number, wait);
        CompletableFuture<?> unused = arrival.whenComplete((generation, failure) -> done(ticket, generation, failure));
        if (random.nextInt(8) == 0) {
            process.after(Duration.ofMillis(random.nextInt(1_000)), () -> arrival.cancel(false));
        }
    }

    private void done(BarrierWatch.Ticket ticket, OptionalLong generation, Throwable failure) {
        String what = "arrive at " + ticket.barrier();
        if (failure != null) {
            client.failed(what, failure);
            if (failure instanceof NotAppliedException || failure instanceof SessionExpiredException) {
                begin();
            }
            // Otherwise the client may still be at the barrier, and a session can be at a barrier only once at a time.
        } else if (generation.isPresent()) {
            client.succeeded(what, generation.getAsLong());
            watch.toldPassed(ticket, generation.getAsLong());
            begin();
        } else {
            client.succeeded(what, "not in time");
            watch.toldLeft(ticket);
            begin();
        }
    }
}
