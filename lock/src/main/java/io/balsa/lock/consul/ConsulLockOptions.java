package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulClients;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * Options of Consul locks. Immutable.
 *
 * @param prefix the prefix of the locks' keys in Consul's key-value store; not empty. Clients that share locks must use the same
 *     prefix
 * @param owner the holder's name for operators: the name of the session and the value of the key
 * @param lockDelay how long Consul does not grant a lock after its holder lost it, so that a holder that does not know it yet can
 *     finish; 0 to 60 s, in whole milliseconds. The default is 15 s, as at Consul. A released lock is free at once.
 *     From 3 s on, it is also the longest time that a lease stays valid without contact to Consul
 * @param requestTimeout the longest time to wait for one answer; positive, at most one minute
 * @param requests how many acquire requests may run at once, each on its own connection: 1 to 128. Renewals and releases have
 *     half as many of their own, and so have requests that end unused sessions
 */
public record ConsulLockOptions(
        String prefix, String owner, Duration lockDelay, Duration requestTimeout, int requests) {
    /** The longest lock delay that Consul accepts. */
    static final Duration MAX_LOCK_DELAY = Duration.ofSeconds(60);

    private static final int MAX_REQUESTS = 128;

    private static final ConsulLockOptions DEFAULTS = new ConsulLockOptions(
            "balsa/locks/",
            "process " + ProcessHandle.current().pid(),
            Duration.ofSeconds(15),
            Duration.ofSeconds(10),
            32);

    public ConsulLockOptions {
        Objects.requireNonNull(owner, "owner");
        if (prefix.isEmpty() || prefix.startsWith("/")) {
            throw new IllegalArgumentException("the prefix of locks at Consul is '" + prefix
                    + "'; it must not be empty nor begin with a slash: balsa/locks/, say");
        }
        Durations.requireBetween(Duration.ZERO, MAX_LOCK_DELAY, "the lock delay", lockDelay);
        ConsulClients.requireTimeout(requestTimeout);
        if (requests < 1 || requests > MAX_REQUESTS) {
            throw new IllegalArgumentException(
                    "there cannot be " + requests + " requests at once; 1 to " + MAX_REQUESTS + " can");
        }
    }

    /**
     * Under {@code balsa/locks/}, with the process id as the owner, Consul's lock delay of 15 s, a request timeout of 10 s, and
     * 32 requests at once.
     */
    public static ConsulLockOptions defaults() {
        return DEFAULTS;
    }

    /** The same under another prefix. */
    public ConsulLockOptions withPrefix(String newPrefix) {
        return new ConsulLockOptions(newPrefix, owner, lockDelay, requestTimeout, requests);
    }

    /** The same with another name of the holder. */
    public ConsulLockOptions withOwner(String newOwner) {
        return new ConsulLockOptions(prefix, newOwner, lockDelay, requestTimeout, requests);
    }

    /** The same with another lock delay. */
    public ConsulLockOptions withLockDelay(Duration newLockDelay) {
        return new ConsulLockOptions(prefix, owner, newLockDelay, requestTimeout, requests);
    }

    /** The same with another request timeout. */
    public ConsulLockOptions withRequestTimeout(Duration newRequestTimeout) {
        return new ConsulLockOptions(prefix, owner, lockDelay, newRequestTimeout, requests);
    }

    /** The same with another number of requests at once. */
    public ConsulLockOptions withRequests(int newRequests) {
        return new ConsulLockOptions(prefix, owner, lockDelay, requestTimeout, newRequests);
    }
}
