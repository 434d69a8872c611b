package io.balsa.cap.internal.options;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptionException;
import io.balsa.cap.CapStrategy;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The texts of {@code cap} options, and what they say. */
public final class CapValues {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");
    private static final Pattern FRACTION = Pattern.compile("(\\d+(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?");

    private final Map<String, String> values;
    private final BiFunction<String, String, CapOptionException> exceptions;

    /**
     * Takes options by their whole keys.
     *
     * @param exceptions creates the exception for a key and its problem
     * @throws CapOptionException if there is no such option
     */
    CapValues(Map<String, String> values, BiFunction<String, String, CapOptionException> exceptions) {
        this.exceptions = exceptions;
        this.values = new TreeMap<>(values);
        this.values.forEach((path, text) -> {
            if (path.equals("cap.locks") || path.startsWith("cap.locks.")) {
                throw exceptions.apply(path, StrategyChecks.WHY_NOT_AVAILABLE);
            }
            if (keyAt(path).isEmpty()) {
                throw exceptions.apply(path, "unknown key; " + knownBeside(path));
            }
        });
    }

    boolean has(CapKey key) {
        return spellings(key).anyMatch(values::containsKey);
    }

    /** The key as the user wrote it. */
    String pathOf(CapKey key) {
        return spellings(key).filter(values::containsKey).findFirst().orElse(key.path());
    }

    /** Parses each spelling of an option that is set, and requires equal values. */
    private <T> Optional<T> read(CapKey key, BiFunction<String, String, T> parser) {
        Optional<T> first = text(key).map(text -> parser.apply(pathOf(key), text));
        for (String alias : key.aliases()) {
            String text = values.get(alias);
            if (text != null && !parser.apply(alias, text).equals(first.orElseThrow())) {
                throw exceptions.apply(
                        alias,
                        "'" + text + "' disagrees with " + pathOf(key)
                                + ", which is the same setting; remove one of them");
            }
        }
        return first;
    }

    /** The strategies below a mapping, by prefix. */
    Map<String, CapStrategy> strategies(CapKey mapping) {
        String section = mapping.path() + ".";
        Map<String, CapStrategy> rules = new TreeMap<>();
        values.forEach((path, text) -> {
            if (path.startsWith(section)) {
                if (text.equals(nameOf(CapStrategy.CA))) {
                    throw exceptions.apply(path, "'ca' is for a whole cluster (cap.strategy); expected cp or ap");
                }
                rules.put(
                        path.substring(section.length()), choice(path, text, List.of(CapStrategy.CP, CapStrategy.AP)));
            }
        });
        return rules;
    }

    <E extends Enum<E>> E choice(CapKey key, E otherwise) {
        return choice(key, otherwise, List.of(otherwise.getDeclaringClass().getEnumConstants()));
    }

    <E extends Enum<E>> E choice(CapKey key, E otherwise, List<E> possible) {
        return read(key, (path, text) -> choice(path, text, possible)).orElse(otherwise);
    }

    private <E extends Enum<E>> E choice(String path, String text, List<E> possible) {
        return possible.stream()
                .filter(value -> nameOf(value).equals(text))
                .findFirst()
                .orElseThrow(() -> exceptions.apply(
                        path,
                        "'" + text + "' is not one of "
                                + possible.stream().map(CapValues::nameOf).collect(Collectors.joining(", "))));
    }

    public static String nameOf(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    boolean flag(CapKey key, boolean otherwise) {
        return read(key, (path, text) -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw exceptions.apply(path, "'" + text + "' is neither true nor false");
                })
                .orElse(otherwise);
    }

    int number(CapKey key, int otherwise, int min, int max) {
        return read(key, (path, text) -> {
                    int number = NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
                    if (number < min || number > max) {
                        throw notOfItsType(key, path, text);
                    }
                    return number;
                })
                .orElse(otherwise);
    }

    /** A number above 0, up to 1. */
    double share(CapKey key, double otherwise) {
        return read(key, (path, text) -> {
                    double share = FRACTION.matcher(text).matches() ? Double.parseDouble(text) : 0;
                    if (share <= 0 || share > 1) {
                        throw notOfItsType(key, path, text);
                    }
                    return share;
                })
                .orElse(otherwise);
    }

    Duration duration(CapKey key, Duration otherwise, Duration min, Duration max) {
        return read(key, (path, text) -> {
                    try {
                        Durations.requireBetween(min, max, key.path(), Durations.parse(text));
                        return Durations.parse(text);
                    } catch (IllegalArgumentException wrong) {
                        throw notOfItsType(key, path, text);
                    }
                })
                .orElse(otherwise);
    }

    private CapOptionException notOfItsType(CapKey key, String path, String text) {
        return exceptions.apply(
                path, "'" + text + "' is wrong; expected a " + key.type().replace("`", ""));
    }

    /**
     * Makes options of values that must fit together.
     *
     * @param keys the first of them that was given is blamed if they do not
     */
    <T> T together(Supplier<T> options, CapKey... keys) {
        try {
            return options.get();
        } catch (CapOptionException wrong) {
            throw wrong;
        } catch (IllegalArgumentException wrong) {
            CapKey blamed = Arrays.stream(keys).filter(this::has).findFirst().orElse(keys[0]);
            throw wrong(blamed, text(blamed).map(text -> "'" + text + "': ").orElse("") + wrong.getMessage());
        }
    }

    CapOptionException wrong(CapKey key, String problem) {
        return exceptions.apply(pathOf(key), problem);
    }

    private Optional<String> text(CapKey key) {
        return Optional.ofNullable(values.get(pathOf(key)));
    }

    /** The path, then the aliases. */
    static Stream<String> spellings(CapKey key) {
        return Stream.concat(Stream.of(key.path()), key.aliases().stream());
    }

    /** The option with a key, also one below a mapping. */
    private static Optional<CapKey> keyAt(String path) {
        return Arrays.stream(CapKey.values())
                .filter(key -> key.isMapping()
                        ? path.startsWith(key.path() + ".")
                        : spellings(key).anyMatch(path::equals))
                .findFirst();
    }

    /** The keys that may stand where an unknown one stands. */
    private static String knownBeside(String unknown) {
        String section = unknown;
        do {
            section = section.substring(0, Math.max(0, section.lastIndexOf('.')));
            String prefix = section.isEmpty() ? "" : section + ".";
            String known = Arrays.stream(CapKey.values())
                    .flatMap(CapValues::spellings)
                    .filter(path -> path.startsWith(prefix))
                    .map(path -> path.substring(prefix.length()).split("\\.", 2)[0])
                    .distinct()
                    .collect(Collectors.joining(", "));
            if (!known.isEmpty()) {
                return section.isEmpty() ? known : section + " has " + known;
            }
        } while (!section.isEmpty());
        return "";
    }
}
