package io.balsa.statemachine.internal.operation;

/**
 * The digest of the service instances that a session owns: the sum of one number per instance. Servers and clients
 * compute it alike, so it is part of the protocol.
 */
public final class ServiceDigest {
    /** The digest of a session without instances. A server of an older version gives it for every session. */
    public static final long NONE = 0;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private ServiceDigest() {}

    /** What one instance adds to the digest. It is never 0, so the loss of an instance always shows. */
    public static long of(String name, String id) {
        long hash = (((long) name.hashCode() << 32) + id.hashCode()) * MULTIPLIER;
        return ((hash ^ (hash >>> 32)) * MULTIPLIER) | 1;
    }
}
