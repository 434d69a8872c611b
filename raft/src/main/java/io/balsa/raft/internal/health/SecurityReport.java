package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a node protects its connections now, so that an operator can check each step of a move to TLS or a rotation. A
 * key is a cluster key or a CA, and is named by its ID.
 *
 * @param trustedKeys sorted
 * @param signingKey the key that has signed the node's certificate; empty without TLS
 * @param clients the open connections of applications, by the key that has signed their certificates, or under {@link
 *     #PLAINTEXT} or {@link #NO_CERTIFICATE}
 */
public record SecurityReport(
        boolean acceptsTls,
        boolean acceptsPlaintext,
        boolean dialsTls,
        List<String> trustedKeys,
        Optional<String> signingKey,
        Map<String, Integer> clients) {
    public static final String TLS = "tls";
    public static final String PLAINTEXT = "plaintext";
    public static final String NO_CERTIFICATE = "no-certificate";

    /** Plaintext and each trusted key always have a count, so that a check can look for a 0. */
    public SecurityReport {
        trustedKeys = List.copyOf(trustedKeys);
        Map<String, Integer> counts = new TreeMap<>(clients);
        counts.putIfAbsent(PLAINTEXT, 0);
        trustedKeys.forEach(key -> counts.putIfAbsent(key, 0));
        clients = Collections.unmodifiableMap(counts);
    }

    /** {@link #TLS}, {@link #PLAINTEXT}, or both. */
    public List<String> accepts() {
        return acceptsTls && acceptsPlaintext ? List.of(TLS, PLAINTEXT) : List.of(acceptsTls ? TLS : PLAINTEXT);
    }

    /** {@link #TLS} or {@link #PLAINTEXT}. */
    public String dials() {
        return dialsTls ? TLS : PLAINTEXT;
    }

    /**
     * Warns of nodes that another one would reject. Their links still work if they are older than the keys, or in
     * plaintext.
     */
    public static List<String> mismatches(Map<NodeId, SecurityReport> nodes) {
        List<String> warnings = new ArrayList<>();
        Map<NodeId, SecurityReport> sorted = new TreeMap<>(nodes);
        sorted.forEach((signer, report) -> report.signingKey.ifPresent(key -> {
            List<NodeId> distrusting = sorted.entrySet().stream()
                    .filter(other -> other.getValue().acceptsTls
                            && !other.getValue().trustedKeys.contains(key))
                    .map(Map.Entry::getKey)
                    .toList();
            if (!distrusting.isEmpty()) {
                warnings.add("node " + signer + " uses the key " + key + ", which is not trusted by "
                        + HealthText.names(distrusting)
                        + ", so their next TLS connection fails: correct the files before you restart a node");
            }
        }));
        return warnings;
    }
}
