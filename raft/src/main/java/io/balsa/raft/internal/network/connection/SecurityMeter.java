package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.health.SecurityReport;
import io.balsa.raft.internal.network.tls.KeyIds;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the clients of all ports of a node by their protection, and reports that with the node's mode and keys.
 * Thread-safe.
 */
public final class SecurityMeter {
    /** Its name among the services of a coordination node, where the HTTP port finds it. */
    public static final String SERVICE = "balsa-security";

    private final Tls tls;
    private final Map<String, Integer> clients = new ConcurrentHashMap<>();

    public SecurityMeter(Tls tls) {
        this.tls = tls;
    }

    /**
     * Counts a client until its connection closes. Call it once, after the handshake of TLS.
     *
     * @param hasCertificate whether the client has shown a valid one
     */
    // The listener can't fail.
    @SuppressWarnings("FutureReturnValueIgnored")
    public void count(Channel channel, boolean hasCertificate) {
        String kind = tls.sessionOf(channel)
                .map(session -> tls.context()
                        .filter(any -> hasCertificate)
                        .flatMap(context -> context.keyOf(session))
                        .orElse(SecurityReport.NO_CERTIFICATE))
                .orElse(SecurityReport.PLAINTEXT);
        clients.merge(kind, 1, Integer::sum);
        channel.closeFuture()
                .addListener(closed -> clients.computeIfPresent(kind, (any, count) -> count == 1 ? null : count - 1));
    }

    /** The mode and keys of a node with TLS, for its log. */
    public String describe() {
        SecurityReport now = report();
        return "accepts " + String.join(" and ", now.accepts()) + ", and dials " + now.dials()
                + "; the trusted keys are " + String.join(",", now.trustedKeys())
                + now.signingKey().map(key -> ", and " + key + " signs").orElse("");
    }

    /** Like a new connection, it may read changed TLS files. */
    public SecurityReport report() {
        KeyIds keys = tls.context().map(TlsContext::keyIds).orElse(KeyIds.NONE);
        boolean hasTls = tls.context().isPresent();
        return new SecurityReport(
                hasTls,
                !hasTls || tls.acceptsPlainText(),
                hasTls && !tls.defersDialingTls(),
                keys.trusted(),
                keys.signing(),
                clients);
    }
}
