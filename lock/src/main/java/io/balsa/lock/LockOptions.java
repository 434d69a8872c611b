package io.balsa.lock;

/**
 * How leases behave. Immutable.
 *
 * @param autoRenew whether a lease is renewed automatically about every third of its TTL, until it is released or
 *     lost
 */
public record LockOptions(boolean autoRenew) {
    private static final LockOptions DEFAULTS = new LockOptions(false);
    private static final LockOptions RENEWING = new LockOptions(true);

    /** With automatic renewal: the usual case. A lease ends when it is released, when it is lost, or when its process dies. */
    public static LockOptions renewing() {
        return RENEWING;
    }

    /** Without automatic renewal: a lease ends with its TTL unless the application renews it. */
    public static LockOptions defaults() {
        return DEFAULTS;
    }

    /** The same options, with or without automatic renewal. */
    public LockOptions withAutoRenew(boolean newAutoRenew) {
        return new LockOptions(newAutoRenew);
    }
}
