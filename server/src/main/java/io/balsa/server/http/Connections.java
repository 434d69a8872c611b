package io.balsa.server.http;

import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Limits the open connections, by number and by memory. At the limit, a new one takes the place of the one that has been without a request
 * longest. If all have a request, it gets a reserved place for one request: an essential one is served, and any other learns of the limit.
 * Used on the network thread.
 */
// A connection that can't be closed is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class Connections {
    /** Places beyond the limit. */
    static final int RESERVED = 64;

    private final int max;
    private final Supplier<Allowance> memory;
    private final Map<Channel, Allowance.Hold> open = new HashMap<>();
    private final Set<Channel> reserved = new LinkedHashSet<>();
    /** The longest idle first. */
    private final Set<Channel> idle = new LinkedHashSet<>();

    Connections(int max, Supplier<Allowance> memory) {
        this.max = max;
        this.memory = memory;
    }

    /** Adds a connection that has no request yet. Returns false if there is no place for it. */
    boolean enter(Channel channel) {
        Optional<Allowance.Hold> place = place().or(() -> closeIdle(false) ? place() : Optional.empty());
        if (place.isEmpty()) {
            if (reserved.size() >= RESERVED && !closeIdle(true)) {
                return false;
            }
            reserved.add(channel);
        }
        open.put(channel, place.orElseGet(() -> memory.get().charge(PortMemory.CONNECTION_BYTES)));
        idle.add(channel);
        channel.closeFuture().addListener(closed -> leave(channel));
        return true;
    }

    private Optional<Allowance.Hold> place() {
        return isAtMax() ? Optional.empty() : memory.get().tryReserve(PortMemory.CONNECTION_BYTES);
    }

    private boolean isAtMax() {
        return open.size() - reserved.size() >= max;
    }

    private boolean closeIdle(boolean ofReserved) {
        Optional<Channel> longest = idle.stream()
                .filter(channel -> reserved.contains(channel) == ofReserved)
                .findFirst();
        longest.ifPresent(channel -> {
            leave(channel);
            channel.close();
        });
        return longest.isPresent();
    }

    private void leave(Channel channel) {
        Optional.ofNullable(open.remove(channel)).ifPresent(Allowance.Hold::release);
        reserved.remove(channel);
        idle.remove(channel);
    }

    /** Whether the connection is beyond the limit. */
    boolean isReserved(Channel channel) {
        return reserved.contains(channel);
    }

    /** The error for a request that is not essential, on a connection beyond the limit. */
    ApiException exhausted() {
        return new ApiException(
                503,
                "busy",
                "this node's HTTP port is at its limit of connections (" + max
                        + ", or fewer while the node's memory for"
                        + " connections is in use); a retry can succeed, also at another node");
    }

    /** Called when a request has arrived. */
    void busy(Channel channel) {
        idle.remove(channel);
    }

    /** Called when a request was answered. */
    void idle(Channel channel) {
        if (open.containsKey(channel)) {
            idle.add(channel);
        }
    }
}
