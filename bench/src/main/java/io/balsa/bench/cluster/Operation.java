package io.balsa.bench.cluster;

/** What a product's own client does. */
public enum Operation {
    /** A free lock is acquired and released, without the leases of {@code DistributedLock}. */
    LOCK,
    PUT,
    STRONG_GET,
    LEASE_GET,
    SESSION_GET,
    LOCAL_GET
}
