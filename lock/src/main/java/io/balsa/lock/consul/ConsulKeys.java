package io.balsa.lock.consul;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Maps lock names to Consul keys. Each name has its own key, which is valid in the path of a URL. */
final class ConsulKeys {
    /** Path segments that no web server changes: not empty, and without a dot at the beginning. */
    private static final Pattern PLAIN =
            Pattern.compile("[A-Za-z0-9_~-][A-Za-z0-9._~-]*(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*");

    private final String prefix;

    ConsulKeys(String prefix) {
        this.prefix = prefix;
    }

    /**
     * The key of a lock. Safe names are used unchanged, others are encoded. An encoded name always has a character that no safe
     * name has.
     */
    String of(String lock) {
        if (PLAIN.matcher(lock).matches()) {
            return prefix + lock;
        }
        String encoded = URLEncoder.encode(lock, StandardCharsets.UTF_8);
        return prefix + (encoded.startsWith(".") ? "%2E" + encoded.substring(1) : encoded);
    }
}
