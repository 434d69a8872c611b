package io.balsa.simulation.internal.workloads;

import static io.balsa.statemachine.transaction.Transactions.get;

import io.balsa.raft.client.RaftClient;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.Workload;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Sessions that write values and read them in bursts of transactions, whose results the servers store. They ignore
 * rejections: {@code Gates} has the checks.
 */
public final class GreedyWorkload implements Workload {
    private static final int KEYS = 12;
    private static final int MAX_BURST = 16;
    private static final int MAX_PAUSE_MILLIS = 1_500;

    private final int sessionsPerProcess;
    private final int maxValueBytes;
    private long transactions;

    public GreedyWorkload(int sessionsPerProcess, int maxValueBytes) {
        this.sessionsPerProcess = sessionsPerProcess;
        this.maxValueBytes = maxValueBytes;
    }

    @Override
    public void begin(ClientProcess process) {
        for (int i = 0; i < sessionsPerProcess; i++) {
            open(process);
        }
    }

    private void open(ClientProcess process) {
        RaftClient client = process.connect();
        SessionOptions options = SessionOptions.builder()
                .requestTimeout(Duration.ofSeconds(2))
                .clientName(process.name())
                .build();
        CompletableFuture<?> unused = Session.overAsync(client, options, client::close, process.sessionRuntime())
                .whenComplete((session, failure) -> {
                    if (failure == null) {
                        next(process, session);
                    } else {
                        process.after(Duration.ofMillis(100), () -> open(process));
                    }
                });
    }

    private void next(ClientProcess process, Session session) {
        SplittableRandom random = process.random();
        String key = "k" + random.nextInt(KEYS);
        // The reads may enter the log behind the write, before any state shows how large the value is.
        if (random.nextBoolean()) {
            byte[] value = new byte[random.nextInt(maxValueBytes / 2, maxValueBytes)];
            observe(process, "put " + key, session.keyValues().putAsync(key, value), () -> {});
        }
        for (int i = random.nextInt(MAX_BURST); i > 0; i--) {
            observe(process, "read " + key, session.transaction().then(get(key)).commitAsync(), () -> transactions++);
        }
        process.after(Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)), () -> next(process, session));
    }

    private static void observe(ClientProcess process, String what, CompletableFuture<?> response, Runnable onSuccess) {
        CompletableFuture<?> unused = response.whenComplete((result, failure) -> {
            process.witness(failure == null ? 1 : 0);
            process.note(() -> what + ": " + (failure == null ? "done" : failure.getMessage()));
            if (failure == null) {
                onSuccess.run();
            }
        });
    }

    /** Its clusters end with their clients. */
    @Override
    public void stop() {}

    /** The number of successful transactions. */
    @Override
    public long succeeded() {
        return transactions;
    }
}
