package io.balsa.server.keyfiles;

import java.time.Duration;
import java.util.Optional;

/**
 * A key of a file.
 *
 * @param ttl what was left of the value's lifetime
 * @param endsWithClient whether the value belonged to a session, or to a lease of etcd
 * @param hasFlags whether Consul kept a number beside the value
 */
public record KeyEntry(String key, byte[] value, Optional<Duration> ttl, boolean endsWithClient, boolean hasFlags) {
    static KeyEntry of(String key, byte[] value) {
        return new KeyEntry(key, value, Optional.empty(), false, false);
    }
}
