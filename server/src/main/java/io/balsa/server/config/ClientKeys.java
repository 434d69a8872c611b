package io.balsa.server.config;

import io.balsa.discovery.balance.LoadBalancingStrategy;
import io.balsa.discovery.balance.RetryConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Validates the keys that only clients use, with the clients' parsers. */
final class ClientKeys {
    /** {@code max_delay} is compared with {@code initial_delay}, so it comes after it. */
    private static final List<ConfigKey> RETRY = List.of(
            ConfigKey.RETRY_MAX_ATTEMPTS,
            ConfigKey.RETRY_INITIAL_DELAY,
            ConfigKey.RETRY_MAX_DELAY,
            ConfigKey.RETRY_BACKOFF);

    private ClientKeys() {}

    /** Returns those that the file sets. */
    static List<String> read(ConfigTree tree) {
        List<String> present = new ArrayList<>();
        Map<String, String> retry = new HashMap<>();
        for (ConfigKey key : RETRY) {
            check(tree, key, present, text -> {
                retry.put(nameOf(key), text);
                RetryConfig.parse(retry);
            });
        }
        check(tree, ConfigKey.LOAD_BALANCER_STRATEGY, present, LoadBalancingStrategy::parse);
        return List.copyOf(present);
    }

    private static void check(ConfigTree tree, ConfigKey key, List<String> present, Consumer<String> parser) {
        tree.value(key.path()).ifPresent(value -> {
            try {
                parser.accept(value.text());
            } catch (IllegalArgumentException e) {
                throw value.wrong(e.getMessage().replaceFirst("^" + nameOf(key) + ":? ", ""));
            }
            present.add(key.path());
        });
    }

    private static String nameOf(ConfigKey key) {
        return key.path().substring(key.path().lastIndexOf('.') + 1);
    }
}
