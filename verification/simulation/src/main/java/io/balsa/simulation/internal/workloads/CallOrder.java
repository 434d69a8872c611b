package io.balsa.simulation.internal.workloads;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SessionOpened;
import io.balsa.statemachine.session.LockGrant;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Checks in the log that the commands of a session take effect in the order of their calls. Its clients send bursts of writes without waiting,
 * and some of them release a lock right after the writes that it protects.
 */
final class CallOrder {
    private static final String NAME = "order";
    private static final int MAX_BURST = 12;
    private static final int MAX_PAUSE_MILLIS = 2_500;
    private static final Duration TTL = Duration.ofSeconds(5);

    private final WorkloadContext context;

    /** The numbers of the calls, which grow: of a write by its value, and of a release by its token. */
    private final Map<String, Long> calls = new HashMap<>();

    /** The number of the last call that took effect, by session. */
    private final Map<Long, Long> lastCalls = new HashMap<>();

    /** The sessions whose order the state machine checks from their start. */
    private final Set<Long> ordered = new HashSet<>();

    /** The calls that were executed, or reported as not applied. */
    private final Set<String> settled = new HashSet<>();

    private long lastCall;

    CallOrder(WorkloadContext context) {
        this.context = context;
    }

    /** Sends bursts until the client stops. */
    void begin(CoordinationClient client, SplittableRandom random) {
        client.process().after(Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)), () -> {
            if (!client.goesOn()) {
                return;
            }
            if (random.nextBoolean()) {
                write(client, random);
            } else {
                CompletableFuture<?> unused = client.session()
                        .locks()
                        .acquireAsync(NAME, TTL, Duration.ZERO)
                        .thenAccept(grant -> grant.ifPresent(held -> writeAndRelease(client, random, held)));
            }
            begin(client, random);
        });
    }

    private void write(CoordinationClient client, SplittableRandom random) {
        for (int left = random.nextInt(2, MAX_BURST); left > 0; left--) {
            String value = "write " + ++lastCall;
            calls.put(value, lastCall);
            CompletableFuture<?> unused = client.session()
                    .keyValues()
                    .putAsync(NAME, value.getBytes(StandardCharsets.UTF_8))
                    .whenComplete((revision, failure) -> {
                        if (failure instanceof NotAppliedException) {
                            settle(value, "is reported as not applied");
                        }
                    });
        }
    }

    private void writeAndRelease(CoordinationClient client, SplittableRandom random, LockGrant held) {
        write(client, random);
        calls.put("release " + held.token(), ++lastCall);
        CompletableFuture<?> unused = client.session().locks().releaseAsync(held.id());
    }

    private void settle(String call, String how) {
        context.require(
                settled.add(call),
                "one-effect",
                () -> call + " " + how + ", but was executed or reported as not applied before");
    }

    /** Called when a session was opened, also by a retry. */
    void opened(LogEntry entry, SessionOpened opened) {
        if (opened.getSession() == entry.index() && opened.getGeneration() != 0) {
            ordered.add(opened.getSession());
        }
    }

    /** Called when a command of a session is executed. */
    void executed(LogEntry entry, Command command, Result result) {
        String call = command.getPut().getKey().equals(NAME)
                ? command.getPut().getValue().toStringUtf8()
                : command.getReleaseLock().getName().equals(NAME)
                        ? "release " + command.getReleaseLock().getToken()
                        : "";
        if (result.hasError() || !calls.containsKey(call)) {
            return;
        }
        if (command.hasPut()) {
            settle(call, "is executed in entry " + entry.index());
        }
        if (!ordered.contains(command.getSession())) {
            return;
        }
        long number = calls.get(call);
        Long last = lastCalls.put(command.getSession(), number);
        context.require(
                last == null || last < number,
                "call-order",
                () -> "entry " + entry.index() + " executes call " + number + " of session " + command.getSession()
                        + " (" + call + ") after its call " + last);
    }
}
