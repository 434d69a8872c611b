package io.balsa.server.config;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What a node writes to its log, and where.
 *
 * @param level {@code error}, {@code warn}, {@code info} or {@code debug}; empty if the file does not say
 * @param isJson whether each event is a JSON object
 * @param output where it is written
 * @param file of the log; empty unless the output is a file
 * @param topics the parts that have a level of their own. Empty for a part that has the level of the whole log, while the parts that are not
 *     listed write only warnings and errors
 */
public record LoggingConfig(
        Optional<String> level,
        boolean isJson,
        Output output,
        Optional<Path> file,
        Map<LogTopic, Optional<String>> topics) {
    /** Where the log is written. */
    public enum Output {
        STDERR,
        STDOUT,
        FILE
    }

    private static final String[] LEVELS = {"error", "warn", "info", "debug"};

    public LoggingConfig {
        topics = Map.copyOf(topics);
    }

    /** Without anything in the file. */
    public static LoggingConfig defaults() {
        return new LoggingConfig(Optional.empty(), false, Output.STDERR, Optional.empty(), Map.of());
    }

    /** Whether the parts that are not in {@link #topics} write only warnings and errors. */
    public boolean hidesOtherTopics() {
        return topics.containsValue(Optional.<String>empty());
    }

    static LoggingConfig read(ConfigTree tree) {
        Output output = ServerConfig.withDefault(tree, ConfigKey.MONITORING_LOGGING_OUTPUT, LoggingConfig::output);
        // Words such as file, syslog or both name a destination in other products.
        tree.value(ConfigKey.MONITORING_LOGGING_OUTPUT.path())
                .filter(value -> output == Output.FILE && value.text().matches("[A-Za-z, ]+"))
                .ifPresent(
                        value -> tree.warn(
                                value.path(),
                                "'" + value.written()
                                        + "' is taken as the name of a file; write stderr, stdout, or a path such as ./balsa.log"));
        return new LoggingConfig(
                tree.value(ConfigKey.MONITORING_LOGGING_LEVEL.path()).map(value -> value.oneOf(LEVELS)),
                ServerConfig.withDefault(
                                tree, ConfigKey.MONITORING_LOGGING_FORMAT, value -> value.oneOf("text", "json"))
                        .equals("json"),
                output,
                output == Output.FILE
                        ? tree.value(ConfigKey.MONITORING_LOGGING_OUTPUT.path()).map(ConfigValue::directory)
                        : Optional.empty(),
                readTopics(tree.list(ConfigKey.MONITORING_LOGGING_TOPICS.path())));
    }

    private static Output output(ConfigValue value) {
        return switch (value.text().toLowerCase(Locale.ROOT)) {
            case "stderr", "console", "/dev/stderr" -> Output.STDERR;
            case "stdout", "/dev/stdout" -> Output.STDOUT;
            default -> Output.FILE;
        };
    }

    private static Map<LogTopic, Optional<String>> readTopics(List<ConfigValue> values) {
        Map<LogTopic, Optional<String>> topics = new EnumMap<>(LogTopic.class);
        for (ConfigValue value : values) {
            String[] parts = value.text().split("=", 2);
            LogTopic topic = Arrays.stream(LogTopic.values())
                    .filter(known -> known.text().equals(parts[0]))
                    .findFirst()
                    .orElseThrow(() -> value.wrong("'" + parts[0] + "' is not one of " + LogTopic.texts()));
            Optional<String> level = parts.length == 1
                    ? Optional.empty()
                    : Optional.of(new ConfigValue(value.file(), value.line(), value.path(), parts[1]).oneOf(LEVELS));
            if (topics.put(topic, level) != null) {
                throw value.wrong("'" + parts[0] + "' is listed twice");
            }
        }
        return topics;
    }
}
