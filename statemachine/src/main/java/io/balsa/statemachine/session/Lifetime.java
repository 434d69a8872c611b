package io.balsa.statemachine.session;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * When a value is deleted by itself. The next write of the key sets another lifetime, or none, unless it
 * {@linkplain #keep keeps} this one. Immutable.
 *
 * <pre>{@code
 * session.keyValues().put("workers/7", "busy", Lifetime.session());
 * session.keyValues().put("workers/7", "idle", Lifetime.keep());
 * session.keyValues().put("codes/4711", "valid", Lifetime.of(Duration.ofMinutes(5)));
 * }</pre>
 */
public final class Lifetime {
    private static final Lifetime SESSION = new Lifetime(Optional.empty(), false);
    private static final Lifetime KEEP = new Lifetime(Optional.empty(), true);

    private final Optional<Duration> ttl;
    private final boolean isKept;

    private Lifetime(Optional<Duration> ttl, boolean isKept) {
        this.ttl = ttl;
        this.isKept = isKept;
    }

    /** Until the session that writes the value is closed or lost. A {@link StateClient} has no session, and refuses this. */
    public static Lifetime session() {
        return SESSION;
    }

    /**
     * For a time, which counts from the write and by the clock of the cluster. A failover does not shorten it.
     *
     * @param ttl from 1 ms to 366 days, in whole milliseconds
     */
    public static Lifetime of(Duration ttl) {
        return new Lifetime(Optional.of(Objects.requireNonNull(ttl, "ttl")), false);
    }

    /**
     * The lifetime that the key already has, like etcd's {@code ignore_lease}. An ephemeral key stays with the session
     * that owns it, a TTL does not restart, and a permanent key stays permanent. Any client that may write the key can
     * use this, also a {@link StateClient}.
     *
     * <p>Such a write never creates a key. If the key is absent, a {@code put} throws {@link NoSuchKeyException}, a
     * compare-and-set finds a mismatch, and a transaction changes nothing.
     */
    public static Lifetime keep() {
        return KEEP;
    }

    /** The time for which the value stays; empty for {@link #session} and {@link #keep}. */
    public Optional<Duration> ttl() {
        return ttl;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Lifetime that && ttl.equals(that.ttl) && isKept == that.isKept;
    }

    @Override
    public int hashCode() {
        return Objects.hash(ttl, isKept);
    }

    @Override
    public String toString() {
        return ttl.map(Duration::toString).orElse(isKept ? "the key's current lifetime" : "the session");
    }
}
