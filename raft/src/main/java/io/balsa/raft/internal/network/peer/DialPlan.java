package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.Backoff;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides which address of a peer is tried next, and when. Each round tries all known addresses, beginning with the most likely one. The
 * pauses between rounds grow up to a maximum. Not thread-safe.
 */
final class DialPlan {
    private final Supplier<? extends Collection<HostAndPort>> addresses;
    private final Backoff backoff;
    private final Deque<HostAndPort> remaining = new ArrayDeque<>();
    private int round;
    private int retries;

    /** @param addresses returns the currently known addresses, at least one, the most likely first */
    DialPlan(Supplier<? extends Collection<HostAndPort>> addresses, Backoff backoff) {
        this.addresses = addresses;
        this.backoff = backoff;
    }

    /** The address to try now. */
    HostAndPort next() {
        if (remaining.isEmpty()) {
            remaining.addAll(addresses.get());
            round++;
        }
        return remaining.remove();
    }

    /** Chooses one of the addresses of a host name. Each round uses another one, since the peer may not listen on all of them. */
    InetAddress choose(InetAddress[] ofHost) {
        return ofHost[Math.floorMod(round - 1, ofHost.length)];
    }

    /** The time until {@link #next} should be called. */
    long pauseMillis() {
        return remaining.isEmpty() ? TimeUnit.NANOSECONDS.toMillis(backoff.jitteredNanos(retries++)) : 0;
    }

    /** Begins again with the most likely address and short pauses, since the next attempt will probably succeed. */
    void restart() {
        remaining.clear();
        retries = 0;
    }

    /**
     * A connection ended after this time. The next round begins with the most likely address. The backoff restarts only if the connection
     * outlasted its maximum, so a peer that accepts connections and closes them at once is not called all the time.
     */
    void workedFor(long millis) {
        remaining.clear();
        if (TimeUnit.MILLISECONDS.toNanos(millis) >= backoff.maxNanos()) {
            retries = 0;
        }
    }
}
