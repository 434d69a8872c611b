package io.balsa.discovery.redis;

import io.balsa.backends.internal.base.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends the heartbeats of many instances as one request, so that a process can have thousands. Thread-safe. */
// The futures of the heartbeats receive every failure.
@SuppressWarnings("FutureReturnValueIgnored")
final class Heartbeats {
    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** A script with this many heartbeats blocks the server for a few milliseconds. */
    private static final int MOST_AT_ONCE = 500;

    private record Heartbeat(String member, long index, CompletableFuture<Boolean> answer) {}

    private final RegistryRequests requests;
    private final Loop loop;
    private final String ttlMillis;
    // Guarded by this.
    private List<Heartbeat> gathered = new ArrayList<>();

    Heartbeats(RegistryRequests requests, Loop loop, String ttlMillis) {
        this.requests = requests;
        this.loop = loop;
        this.ttlMillis = ttlMillis;
    }

    /**
     * Sends a heartbeat for an instance.
     *
     * @param index the index that its registration returned
     * @return false if it must be registered again
     */
    CompletableFuture<Boolean> send(String member, long index) {
        Heartbeat heartbeat = new Heartbeat(member, index, new CompletableFuture<>());
        List<Heartbeat> full = List.of();
        synchronized (this) {
            gathered.add(heartbeat);
            if (gathered.size() == 1) {
                loop.schedule(GATHERING_NANOS, this::sendGathered);
            } else if (gathered.size() == MOST_AT_ONCE) {
                full = taken();
            }
        }
        send(full);
        return heartbeat.answer();
    }

    /** Sends what is gathered now. */
    void sendGathered() {
        send(taken());
    }

    private synchronized List<Heartbeat> taken() {
        List<Heartbeat> taken = gathered;
        gathered = new ArrayList<>();
        return taken;
    }

    private void send(List<Heartbeat> heartbeats) {
        if (heartbeats.isEmpty()) {
            return;
        }
        List<String> arguments = new ArrayList<>();
        arguments.add(ttlMillis);
        for (Heartbeat heartbeat : heartbeats) {
            arguments.add(heartbeat.member());
            arguments.add(Long.toString(heartbeat.index()));
        }
        requests.<List<Object>>run("send heartbeats", RegistryScripts.RENEW, arguments.toArray(String[]::new))
                .whenComplete((answers, failure) -> {
                    for (int i = 0; i < heartbeats.size(); i++) {
                        CompletableFuture<Boolean> answer = heartbeats.get(i).answer();
                        if (failure == null) {
                            answer.complete((Long) answers.get(i) == 1);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    }
                });
    }
}
