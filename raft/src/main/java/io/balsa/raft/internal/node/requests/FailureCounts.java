package io.balsa.raft.internal.node.requests;

import io.balsa.raft.port.ClientResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that were refused or have failed, by reason. A request that succeeds costs one comparison. Thread-safe. */
public final class FailureCounts {
    private static final Map<Class<? extends ClientResponse>, String> REASONS = Map.of(
            ClientResponse.Busy.class, "busy",
            ClientResponse.Denied.class, "denied",
            ClientResponse.Invalid.class, "invalid",
            ClientResponse.NoRoom.class, "no_room",
            ClientResponse.NotLeader.class, "not_leader",
            ClientResponse.ReadTimedOut.class, "timed_out",
            ClientResponse.Refused.class, "refused",
            ClientResponse.TransferTimedOut.class, "timed_out",
            ClientResponse.Unavailable.class, "unavailable",
            ClientResponse.Unknown.class, "unknown");

    private final Map<String, LongAdder> counts = new HashMap<>();

    public FailureCounts() {
        reasons().forEach(reason -> counts.put(reason, new LongAdder()));
    }

    /** All reasons, by name. */
    public static List<String> reasons() {
        return REASONS.values().stream().distinct().sorted().toList();
    }

    /** The reason why a request was refused or has failed; empty for a success. */
    public static Optional<String> reasonOf(ClientResponse response) {
        return Optional.ofNullable(REASONS.get(response.getClass()));
    }

    /** Counts a response, unless it is a success. */
    public void count(ClientResponse response) {
        if (response instanceof ClientResponse.Applied || response instanceof ClientResponse.Answer) {
            return;
        }
        String reason = REASONS.get(response.getClass());
        if (reason != null) {
            counts.get(reason).increment();
        }
    }

    /**
     * How often there was a reason.
     *
     * @param reason one of {@link #reasons()}
     */
    public long of(String reason) {
        return counts.get(reason).sum();
    }
}
