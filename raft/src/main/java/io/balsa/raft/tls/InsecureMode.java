package io.balsa.raft.tls;

import java.util.Locale;
import java.util.Optional;

/**
 * Declares that a node may serve strangers beyond loopback. A running cluster moves from {@link #OPEN} to a cluster key
 * or TLS in three rolling restarts: with {@link #ACCEPT_TLS}, with {@link #DIAL_TLS}, and without any mode. No
 * connection ever falls back to plain text.
 */
public enum InsecureMode {
    /** The node needs no TLS. If it has TLS, it takes no plain text, but its anonymous clients need no user. */
    OPEN,
    /** The node accepts TLS and plain text, and connects to other nodes in plain text. */
    ACCEPT_TLS,
    /** The node accepts TLS and plain text, and connects to other nodes by TLS. */
    DIAL_TLS;

    /** The environment variable that declares the mode of each node that has none in its settings. */
    public static final String VARIABLE = "BALSA_INSECURE";

    /**
     * Reads the value of a setting: {@code true}, {@code accept_tls} or {@code dial_tls}.
     *
     * @return empty for {@code false} and the empty string
     * @throws IllegalArgumentException for any other value
     */
    public static Optional<InsecureMode> parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT).replace('-', '_')) {
            case "", "false" -> Optional.empty();
            case "true" -> Optional.of(OPEN);
            case "accept_tls" -> Optional.of(ACCEPT_TLS);
            case "dial_tls" -> Optional.of(DIAL_TLS);
            default ->
                throw new IllegalArgumentException("'" + text + "' is none of true, false, accept_tls and dial_tls");
        };
    }
}
