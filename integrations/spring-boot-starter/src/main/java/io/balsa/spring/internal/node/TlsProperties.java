package io.balsa.spring.internal.node;

import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.StartFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Reads {@code balsa.cluster.key}, {@code balsa.tls.*} and {@code balsa.insecure}. The section {@code cluster} is not
 * bound as a whole, since the command line's variable {@code BALSA_CLUSTER} gives it a value of its own.
 */
final class TlsProperties {
    private static final String KEY = "balsa.cluster.key";

    /** Set by the test kit, whose cluster has no TLS, whatever the application's files say. */
    private static final String IN_TEST_CLUSTER = "io.balsa.testing.cluster";

    private TlsProperties() {}

    /**
     * Returns the options of all connections; empty for plain text.
     *
     * @throws StartFailure if only a part of them is set, or one is empty
     */
    static Optional<TlsOptions> of(BalsaProperties properties, Binder binder) {
        if (binder.bind(IN_TEST_CLUSTER, Boolean.class).orElse(false)) {
            return Optional.empty();
        }
        for (String name : List.of(KEY, "balsa.tls.certificate", "balsa.tls.key", "balsa.tls.authority")) {
            // A program may set a property to a Path, which Spring does not convert to a string.
            Optional<String> value = Optional.ofNullable(
                            binder.bind(name, Object.class).orElse(null))
                    .map(Object::toString);
            if (value.filter(text -> text.contains("-----BEGIN")).isPresent()) {
                throw new StartFailure(name + " has the content of a PEM file.", "Set it to the path of the file.");
            }
            if (value.filter(String::isBlank).isPresent()) {
                throw new StartFailure(
                        name + " is empty, so connections would be in plain text.",
                        "Set it to the path of a file. If it comes from an environment variable, check that"
                                + " one. For plain text, remove it.");
            }
        }
        BalsaProperties.Tls tls = properties.tls();
        boolean isNode = properties.mode() == BalsaProperties.Mode.EMBEDDED;
        Optional<Path> key = Optional.ofNullable(binder.bind(KEY, Path.class).orElse(null));
        if (tls.authority() == null && tls.certificate() == null && tls.key() == null) {
            return key.map(TlsOptions::clusterKey);
        }
        if (key.isPresent()) {
            throw new StartFailure(
                    "Both " + KEY + " (or BALSA_CLUSTER_KEY) and balsa.tls are set.",
                    "Remove one: a cluster has either a key or certificates.");
        }
        boolean isHalf = (tls.certificate() == null) != (tls.key() == null);
        if (tls.authority() == null || isHalf || (isNode && tls.certificate() == null)) {
            throw new StartFailure(
                    "Only a part of balsa.tls is set.",
                    "Set balsa.tls.authority, balsa.tls.certificate and balsa.tls.key. A client needs only the first if the"
                            + " servers accept clients without a certificate.");
        }
        TlsOptions options = new TlsOptions(
                Optional.ofNullable(tls.certificate()), Optional.ofNullable(tls.key()), tls.authority(), true);
        return Optional.of(tls.clientsNeedCertificate() ? options : options.withAnonymousClients());
    }

    /** Empty unless the node is declared insecure. */
    static Optional<InsecureMode> insecure(Binder binder) {
        String written = binder.bind("balsa.insecure", String.class).orElse("");
        Optional<InsecureMode> mode = parse(written);
        // The builder reads the variable, which a property of higher precedence hides here.
        if (mode.isEmpty()
                && !written.isEmpty()
                && parse(System.getenv().getOrDefault(InsecureMode.VARIABLE, ""))
                        .isPresent()) {
            throw new StartFailure(
                    "balsa.insecure is false, but " + InsecureMode.VARIABLE + " says the opposite.",
                    "Remove one of them.");
        }
        return mode;
    }

    private static Optional<InsecureMode> parse(String text) {
        try {
            return InsecureMode.parse(text);
        } catch (IllegalArgumentException e) {
            throw new StartFailure("balsa.insecure: " + e.getMessage() + ".", "Correct it, or remove it.", e);
        }
    }

    static List<String> nodeNames(Binder binder) {
        return binder.bind("balsa.tls.node-names", Bindable.listOf(String.class))
                .orElse(List.of());
    }
}
