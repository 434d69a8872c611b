package io.balsa.simulation.internal.workloads;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.WorkloadContext;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * One client process with one session. It runs several kinds of operations at the same time. When the cluster ends the
 * session, some processes continue with the same session object, and others open a new one.
 */
final class CoordinationClient {
    private static final int MOST_IN_A_HURRY = 16;
    private static final int LONGEST_HURRY_MILLIS = 700;
    private static final int LONGEST_SESSION_MILLIS = 15_000;
    private static final byte[] VALUE = {1};

    private final CoordinationWorkload workload;
    private final ClientProcess process;
    private final Session session;
    private final boolean recovers;
    private boolean wasLost;

    CoordinationClient(CoordinationWorkload workload, ClientProcess process, Session session) {
        this.workload = workload;
        this.process = process;
        this.session = session;
        this.recovers = workload.context()
                        .random("recovery of " + process.name() + " in session " + session.id())
                        .nextInt(3)
                > 0;
    }

    void begin() {
        session.addListener(this::stateChanged);
        new KeyValueClient(this, workload.keys()).begin();
        if (process.random().nextBoolean()) {
            new LockClient(this, workload.locks()).begin();
        }
        if (process.random().nextInt(3) == 0) {
            new ServiceClient(this).begin();
        }
        if (process.random().nextInt(3) == 0) {
            workload.services().watch(process, session);
        }
        if (workload.counts()) {
            countAndMeet(workload.context().random("counting of " + process.name() + " in session " + session.id()));
        }
        if (workload.transacts()) {
            transact(workload.context().random("transactions of " + process.name() + " in session " + session.id()));
        }
        if (process.random().nextInt(3) == 0) {
            workload.observers().watch(process, session, LockClient.drawName(process.random()));
        }
        if (process.random().nextInt(3) == 0) {
            process.after(Duration.ofMillis(process.random().nextInt(LONGEST_SESSION_MILLIS)), this::close);
        }
    }

    private void stateChanged(SessionState state) {
        process.note(() -> "session " + session.id() + " is " + state);
        if (state == SessionState.CONNECTED && wasLost) {
            workload.recovered();
        }
        wasLost = state == SessionState.LOST;
        if (isOver(state) && !process.isGone()) {
            expectNoFault("close", session.closeAsync());
            workload.open(process);
        }
    }

    private boolean isOver(SessionState state) {
        return recovers ? state == SessionState.CLOSED : state.isFinal();
    }

    private void countAndMeet(SplittableRandom random) {
        if (random.nextBoolean()) {
            new CounterClient(this, random.split()).begin();
        }
        if (random.nextBoolean()) {
            new BarrierClient(this, workload.barriers(), random.split()).begin();
        }
    }

    private void transact(SplittableRandom random) {
        new TransactingClient(this, random.split()).begin();
        if (random.nextBoolean()) {
            new EndingValueClient(this, workload.keepsLifetimes(), random.split()).begin();
        }
        if (random.nextBoolean()) {
            new KeyListClient(this, workload.keys(), random.split()).begin();
        }
        if (random.nextBoolean()) {
            new FencedWriter(this, random.split()).begin();
        }
        if (random.nextBoolean()) {
            workload.keyWatchers().watch(process, session, random.split());
        }
    }

    /** Closes the session, even if operations are under way. */
    private void close() {
        if (goesOn()) {
            process.note(() -> "closes session " + session.id());
            expectNoFault("close", session.closeAsync());
        }
    }

    /**
     * Sends many requests at once for a while: writes to keys that no other client reads, or repeated reads of them.
     */
    void hurry() {
        if (!goesOn() || process.isGone()) {
            return;
        }
        boolean writes = process.random().nextBoolean();
        int times = process.random().nextInt(1, MOST_IN_A_HURRY);
        for (int i = 0; i < times; i++) {
            String key = "hurry" + process.random().nextInt(3);
            if (writes) {
                expectNoFault("put " + key, session.keyValues().putAsync(key, VALUE));
            } else {
                process.after(
                        Duration.ofMillis(process.random().nextInt(LONGEST_HURRY_MILLIS)), () -> readInAHurry(key));
            }
        }
    }

    private void readInAHurry(String key) {
        if (goesOn()) {
            ReadConsistency consistency =
                    process.random().nextBoolean() ? ReadConsistency.LEASE : ReadConsistency.LINEARIZABLE;
            expectNoFault("get " + key, session.keyValues().getAsync(key, consistency));
        }
    }

    private void expectNoFault(String what, CompletableFuture<?> answer) {
        CompletableFuture<?> unused = answer.whenComplete((outcome, failure) -> {
            if (failure != null) {
                failed(what, failure);
            }
        });
    }

    ClientProcess process() {
        return process;
    }

    Session session() {
        return session;
    }

    WorkloadContext context() {
        return workload.context();
    }

    /** Whether the process should continue. */
    boolean goesOn() {
        return !workload.isStopped() && !isOver(session.state());
    }

    boolean countsVersions() {
        return workload.countsVersions();
    }

    void succeeded(String what, Object outcome) {
        workload.succeed();
        process.witness(Objects.hashCode(outcome));
        process.note(() -> what + ": " + outcome);
    }

    /** Called when an operation failed: either it certainly had no effect, or its outcome is unknown. */
    void settled(HistoryRecorder.Handle handle, String what, Throwable failure) {
        failed(what, failure);
        if (failure instanceof NotAppliedException) {
            handle.fail();
        } else {
            handle.info();
        }
    }

    void failed(String what, Throwable failure) {
        context()
                .require(
                        !(failure instanceof InvalidRequestException),
                        "unexpected-answer",
                        () -> String.format(Locale.ROOT, "%s of %s: %s", what, process.name(), failure));
        process.witness(failure.getClass().getName().hashCode());
        process.note(() -> what + ": " + failure.getMessage());
    }
}
