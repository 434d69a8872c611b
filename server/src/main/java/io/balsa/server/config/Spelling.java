package io.balsa.server.config;

import io.balsa.cap.CapKey;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds keys of the configuration file, and the known key that is most similar to an unknown one. */
final class Spelling {
    /** All keys and aliases, with those that {@link CapKey} describes. */
    private static final List<String> PATHS = Stream.of(
                    Arrays.stream(ConfigKey.values()).map(ConfigKey::path),
                    Arrays.stream(ConfigKey.values()).flatMap(key -> key.alias().stream()),
                    Arrays.stream(CapKey.values()).map(CapKey::path),
                    Arrays.stream(CapKey.values()).flatMap(key -> key.aliases().stream()))
            .flatMap(paths -> paths)
            .toList();

    private Spelling() {}

    /** The key at a path whose list items are written {@code []}. */
    static Optional<ConfigKey> keyAt(String pattern) {
        return Arrays.stream(ConfigKey.values())
                .filter(key -> key.path().equals(pattern) || key.alias().equals(Optional.of(pattern)))
                .findFirst();
    }

    /** Whether a path is an alias of a key in the section {@code cap}. */
    static boolean isCapAlias(String path) {
        return Arrays.stream(CapKey.values()).anyMatch(key -> key.aliases().contains(path));
    }

    /** Whether there are keys below a path. */
    static boolean isSection(String pattern) {
        return PATHS.stream().anyMatch(path -> path.startsWith(pattern + "."));
    }

    /** Whether a path is that of a secret, or of a section with secrets. Then no message has its value. */
    static boolean hasSecrets(String path) {
        // A file that is one text may be that of a password.
        return path.isEmpty()
                || Arrays.stream(ConfigKey.values())
                        .filter(key -> key.type() == ConfigType.SECRET || key.type() == ConfigType.SECRETS)
                        .anyMatch(key -> (key.path() + ".").startsWith(path + ".") || path.startsWith(key.path()));
    }

    /** The names directly below a section; the empty path is the whole file. */
    static Set<String> childrenOf(String section) {
        String prefix = section.isEmpty() ? "" : section + ".";
        Set<String> children = new LinkedHashSet<>();
        for (String path : PATHS) {
            if (path.startsWith(prefix)) {
                children.add(path.substring(prefix.length()).split("[.\\[]", 2)[0]);
            }
        }
        return children;
    }

    /** A hint for an unknown key: the most similar key, or all keys that the section can have. */
    static String hint(String unknown) {
        int dot = unknown.lastIndexOf('.');
        String section = unknown.substring(0, Math.max(dot, 0));
        String name = unknown.substring(dot + 1);
        Set<String> siblings = childrenOf(section);
        String prefix = section.isEmpty() ? "" : section + ".";
        Stream<String> near = siblings.stream().map(sibling -> prefix + sibling);
        Stream<String> elsewhere = PATHS.stream();
        return Stream.concat(near, elsewhere)
                .filter(candidate -> isNear(name, lastName(candidate)))
                .min(Comparator.comparingInt(candidate -> distance(plain(name), plain(lastName(candidate)))))
                .map(meant -> "did you mean " + meant + "?")
                .orElseGet(() -> "the keys here are " + String.join(", ", siblings));
    }

    private static String lastName(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private static boolean isNear(String unknown, String known) {
        return distance(plain(unknown), plain(known))
                <= Math.max(1, plain(known).length() / 3);
    }

    /** {@code heartbeatInterval} and {@code heartbeat-interval} are near {@code heartbeat_interval}. */
    private static String plain(String name) {
        return name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
    }

    /** How many letters must be inserted, deleted or replaced to turn one text into the other. */
    private static int distance(String from, String to) {
        int[] previous = new int[to.length() + 1];
        Arrays.setAll(previous, column -> column);
        for (int row = 1; row <= from.length(); row++) {
            int[] current = new int[to.length() + 1];
            current[0] = row;
            for (int column = 1; column <= to.length(); column++) {
                int replaced = previous[column - 1] + (from.charAt(row - 1) == to.charAt(column - 1) ? 0 : 1);
                current[column] = Math.min(replaced, 1 + Math.min(previous[column], current[column - 1]));
            }
            previous = current;
        }
        return previous[to.length()];
    }
}
