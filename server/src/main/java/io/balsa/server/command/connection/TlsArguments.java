package io.balsa.server.command.connection;

import io.balsa.raft.internal.base.logging.SecretPaths;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.UserPath;
import io.balsa.server.config.SecurityConfig;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options for connections by TLS. */
public final class TlsArguments {
    @Option(
            names = "--cluster-key",
            paramLabel = "FILE",
            description = "The cluster key, a client's file of it, or its public part; enables TLS. Default:"
                    + " $BALSA_CLUSTER_KEY.")
    private String clusterKey;

    @Option(
            names = {"--tls-authority", "--tls-ca"},
            paramLabel = "FILE",
            description = "CA certificate (PEM) that verifies the nodes; enables TLS. Default: $BALSA_TLS_CA or "
                    + "$BALSA_TLS_AUTHORITY; without it or a cluster key, plaintext.")
    private String authorityOption;

    @Option(
            names = {"--tls-certificate", "--tls-cert"},
            paramLabel = "FILE",
            description = "Client certificate (PEM) for mTLS. Default: $BALSA_TLS_CERTIFICATE.")
    private String certificateOption;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Private key (PEM) of the client certificate. Default: $BALSA_TLS_KEY.")
    private String keyOption;

    /** Empty if it is not set. */
    private static String variable(String name) {
        return Optional.ofNullable(System.getenv(name)).orElse("");
    }

    /**
     * Empty for plain text. Options override variables, and the variables of certificates override that of the key, as
     * on a node.
     */
    Optional<TlsOptions> options() {
        if (clusterKey != null) {
            if (clusterKey.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, "--cluster-key is empty; give the path of a file");
            }
            if (authorityOption != null || certificateOption != null || keyOption != null) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--cluster-key takes the place of the options --tls-*; give only one kind");
            }
            return Optional.of(TlsOptions.clusterKey(path("--cluster-key", clusterKey)));
        }
        String authority = Objects.requireNonNullElse(
                authorityOption,
                variable("BALSA_TLS_CA").isEmpty() ? variable("BALSA_TLS_AUTHORITY") : variable("BALSA_TLS_CA"));
        return ofFiles(
                        authority,
                        Objects.requireNonNullElse(certificateOption, variable("BALSA_TLS_CERTIFICATE")),
                        Objects.requireNonNullElse(keyOption, variable("BALSA_TLS_KEY")))
                .or(() -> Optional.of(variable(SecurityConfig.KEY_VARIABLE))
                        .filter(file -> !file.isEmpty())
                        .map(file -> TlsOptions.clusterKey(path(SecurityConfig.KEY_VARIABLE, file))));
    }

    private static Optional<TlsOptions> ofFiles(String authority, String certificate, String key) {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    certificate.isEmpty()
                            ? "--tls-key needs --tls-certificate, the certificate of this key"
                            : "--tls-certificate needs --tls-key, the private key of this certificate");
        }
        if (authority.isEmpty()) {
            if (!certificate.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "--tls-certificate needs --tls-authority, which has signed the certificates of the nodes");
            }
            return Optional.empty();
        }
        Path authorityFile = path("--tls-authority (or BALSA_TLS_CA)", authority);
        return Optional.of(
                certificate.isEmpty()
                        ? TlsOptions.trusting(authorityFile)
                        : TlsOptions.of(
                                path("--tls-certificate (or BALSA_TLS_CERTIFICATE)", certificate),
                                path("--tls-key (or BALSA_TLS_KEY)", key),
                                authorityFile));
    }

    private static Path path(String setting, String text) {
        if (text.contains("-----BEGIN")) {
            throw new CommandFailure(ExitCode.USAGE, setting + " has the content of a PEM file; set the file's path");
        }
        Path file = CommandFailure.unlessWrong(setting + ": ", () -> UserPath.ofSecret(text));
        if (SecretPaths.mayBeKey(file.toString())) {
            throw new CommandFailure(ExitCode.USAGE, SecretPaths.namesNoFile(setting));
        }
        return file;
    }
}
