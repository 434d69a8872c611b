package io.balsa.raft.port;

import java.time.Duration;
import java.util.Objects;

/**
 * The rest of the life of a server's certificate.
 *
 * @param remaining for how long it and all its CAs are still valid; not negative
 * @param endsSoon whether one of them should be replaced now
 */
public record CertificateLife(Duration remaining, boolean endsSoon) {
    public CertificateLife {
        Objects.requireNonNull(remaining, "remaining");
    }
}
