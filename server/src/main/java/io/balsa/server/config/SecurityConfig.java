package io.balsa.server.config;

import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Who may connect to a node, and how it connects to others.
 *
 * @param tls the cluster key or the section {@code tls}; empty for plain text
 * @param insecure empty unless the node is declared insecure
 * @param nodeNames further names of certificates that count as nodes
 * @param otherKeys a client's file for each other cluster that has its own key, by name
 */
public record SecurityConfig(
        Optional<TlsOptions> tls,
        Optional<InsecureMode> insecure,
        List<String> nodeNames,
        Map<String, Path> otherKeys) {
    /** Names the cluster key of a node or a command that has no other TLS setting. */
    public static final String KEY_VARIABLE = "BALSA_CLUSTER_KEY";

    public SecurityConfig {
        nodeNames = List.copyOf(nodeNames);
        otherKeys = Map.copyOf(otherKeys);
    }

    /** How the node connects to other clusters; empty for plain text. */
    public Optional<TlsOptions> dialing() {
        return tls.filter(any -> !insecure.equals(Optional.of(InsecureMode.ACCEPT_TLS)));
    }

    static SecurityConfig read(ConfigTree tree, UnaryOperator<String> variables) {
        Map<String, Path> otherKeys = new HashMap<>();
        String keys = ConfigKey.TRANSACTIONS_KEYS.path();
        tree.texts(keys)
                .forEach((name, file) ->
                        otherKeys.put(name, new ConfigValue(tree.file(), 0, keys + "." + name, file).directory()));
        return new SecurityConfig(
                readTls(tree, variables),
                readInsecure(tree, variables),
                tree.list(ConfigKey.TLS_NODE_NAMES.path()).stream()
                        .map(ConfigValue::hostOrWildcard)
                        .toList(),
                otherKeys);
    }

    private static Optional<InsecureMode> readInsecure(ConfigTree tree, UnaryOperator<String> variables) {
        Optional<ConfigValue> written = tree.value(ConfigKey.INSECURE.path());
        return written.flatMap(SecurityConfig::mode).or(() -> {
            Optional<InsecureMode> mode =
                    variable(tree, variables, InsecureMode.VARIABLE).flatMap(SecurityConfig::mode);
            if (mode.isPresent() && written.isPresent()) {
                throw written.get()
                        .wrong("the variable " + InsecureMode.VARIABLE + " says the opposite; remove one of them");
            }
            return mode;
        });
    }

    private static Optional<TlsOptions> readTls(ConfigTree tree, UnaryOperator<String> variables) {
        Optional<ConfigValue> key = tree.value(ConfigKey.CLUSTER_KEY.path());
        if (tree.textsBelow("tls").isEmpty()) {
            return key.or(() -> variable(tree, variables, KEY_VARIABLE))
                    .map(file -> TlsOptions.clusterKey(file.directory()));
        }
        if (key.isPresent()) {
            throw key.get()
                    .wrong("the section tls is set too; a node has either a cluster key or certificates,"
                            + " so remove one");
        }
        TlsOptions options = TlsOptions.of(
                file(tree, ConfigKey.TLS_CERTIFICATE),
                file(tree, ConfigKey.TLS_KEY),
                file(tree, ConfigKey.TLS_AUTHORITY));
        return Optional.of(
                ServerConfig.withDefault(tree, ConfigKey.TLS_CLIENTS_NEED_CERTIFICATE, ConfigValue::flag)
                        ? options
                        : options.withAnonymousClients());
    }

    private static Path file(ConfigTree tree, ConfigKey key) {
        return tree.value(key.path())
                .orElseThrow(() -> tree.missing(key.path()))
                .directory();
    }

    private static Optional<ConfigValue> variable(ConfigTree tree, UnaryOperator<String> variables, String name) {
        return Optional.ofNullable(variables.apply(name))
                .filter(text -> !text.isEmpty())
                .map(text -> new ConfigValue(tree.file(), 0, name, text));
    }

    private static Optional<InsecureMode> mode(ConfigValue value) {
        try {
            return InsecureMode.parse(value.text());
        } catch (IllegalArgumentException e) {
            throw value.wrong(e.getMessage());
        }
    }
}
