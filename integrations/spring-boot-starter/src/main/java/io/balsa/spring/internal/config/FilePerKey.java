package io.balsa.spring.internal.config;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * One key holds a whole YAML or properties file. Profiles work as for Spring Boot's own files: {@code shop-prod.yaml} overrides {@code
 * shop.yaml}, and a document may have {@code spring.config.activate}.
 */
final class FilePerKey implements KeyLayout {
    private static final Log LOG = Log.of(ImportedProperties.class);
    private static final String ACTIVATE = "spring.config.activate.";
    private static final String LEGACY_PROFILES = "spring.profiles";
    /** How SnakeYAML prints a position. Its types can't be used, since an application need not have them. */
    private static final Pattern YAML_LINE = Pattern.compile("(?m)^ in '\\w+', line (\\d+), column \\d+:$");

    private static final Pattern FROM_INDEX = Pattern.compile("\\[\\d+].*");

    private final Environment environment;
    private final boolean isYaml;
    /** The keys without the prefix, in ascending precedence. */
    private final List<String> names = new ArrayList<>();

    private final Map<String, Parsed> files = new HashMap<>();
    private boolean isStarting = true;

    /** @param revision the last one that was read, even if it was malformed */
    private record Parsed(long revision, Map<String, Object> properties) {}

    /** @param isOfProfiles whether to read the files of the active profiles, instead of the common one */
    FilePerKey(ConfigImport.File file, boolean isOfProfiles, Environment environment) {
        this.environment = environment;
        this.isYaml = file.isYaml();
        if (!isOfProfiles) {
            names.add(file.suffix());
            return;
        }
        String[] active = environment.getActiveProfiles();
        for (String profile : active.length > 0 ? active : environment.getDefaultProfiles()) {
            names.add("-" + profile + file.suffix());
        }
    }

    /** @throws StartFailure if a file is malformed at the first call, when there is no earlier version to keep */
    @Override
    public Map<String, Object> propertiesOf(Map<String, KeyValue> values) {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (String name : names) {
            Parsed file =
                    files.compute(name, (same, last) -> values.containsKey(name) ? read(values.get(name), last) : null);
            if (file != null) {
                override(properties, file.properties());
            }
        }
        isStarting = false;
        return properties;
    }

    private Parsed read(KeyValue value, Parsed last) {
        if (last != null && last.revision() == value.revision()) {
            return last;
        }
        try {
            return new Parsed(value.revision(), parse(value));
        } catch (IOException | RuntimeException e) {
            String problem = "'" + value.key() + "' is not a valid " + (isYaml ? "YAML" : "properties") + " file";
            String reason =
                    e.getMessage() == null ? e.toString() : e.getMessage().strip();
            if (isStarting) {
                throw new StartFailure("The value of " + problem + ": " + reason, "Correct it with `balsa kv put`.", e);
            }
            LOG.warn("the value of {}, so its last valid version stays in effect: {}", problem, reason);
            return new Parsed(value.revision(), last == null ? Map.of() : last.properties());
        }
    }

    private Map<String, Object> parse(KeyValue value) throws IOException {
        String text = UnicodeText.decode("the value", value.value());
        List<PropertySource<?>> documents = isYaml
                ? loadYaml(value.key(), text)
                : new PropertiesPropertySourceLoader().load(value.key(), resourceOf(escaped(text)));
        Map<String, Object> properties = new LinkedHashMap<>();
        for (PropertySource<?> document : documents) {
            if (document.containsProperty(LEGACY_PROFILES) || document.containsProperty(LEGACY_PROFILES + "[0]")) {
                throw new IllegalArgumentException("replace " + LEGACY_PROFILES + " with " + ACTIVATE + "on-profile");
            }
            if (isActive(document)) {
                Map<String, Object> own = new LinkedHashMap<>();
                for (String name : ((EnumerablePropertySource<?>) document).getPropertyNames()) {
                    if (!name.startsWith(ACTIVATE)) {
                        own.put(name, document.getProperty(name));
                    }
                }
                override(properties, own);
            }
        }
        return properties;
    }

    /** The parser's exceptions quote the file, which may have passwords, so only their line numbers are passed on. */
    private static List<PropertySource<?>> loadYaml(String name, String text) throws IOException {
        try {
            return new YamlPropertySourceLoader().load(name, resourceOf(text));
        } catch (RuntimeException | StackOverflowError e) {
            // An alias within its own anchor overflows the stack of the parser.
            String lines = YAML_LINE
                    .matcher(String.valueOf(e.getMessage()))
                    .results()
                    .map(line -> " line " + line.group(1))
                    .distinct()
                    .collect(Collectors.joining(" or"));
            throw new IllegalArgumentException(e.getClass().getSimpleName() + (lines.isEmpty() ? "" : " in" + lines));
        }
    }

    private static ByteArrayResource resourceOf(String text) {
        return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Spring Boot reads properties files as ISO 8859-1, and values are UTF-8. */
    private static String escaped(String text) {
        return text.chars()
                .mapToObj(c -> c < 0x80
                        ? Character.toString(c)
                        : "\\u" + HexFormat.of().toHexDigits((char) c))
                .collect(Collectors.joining());
    }

    private boolean isActive(PropertySource<?> document) {
        Binder binder = new Binder(ConfigurationPropertySources.from(document));
        String[] profiles = binder.bind(ACTIVATE + "on-profile", String[].class).orElse(new String[0]);
        CloudPlatform platform = CloudPlatform.getActive(environment);
        return (profiles.length == 0 || environment.acceptsProfiles(Profiles.of(profiles)))
                && binder.bind(ACTIVATE + "on-cloud-platform", CloudPlatform.class)
                        .map(wanted -> wanted == (platform == null ? CloudPlatform.NONE : platform))
                        .orElse(true);
    }

    /** As between property sources, a list replaces the whole earlier list, however either is written. */
    private static void override(Map<String, Object> properties, Map<String, Object> later) {
        Set<String> replaced =
                later.keySet().stream().map(FilePerKey::withoutIndex).collect(Collectors.toSet());
        properties.keySet().removeIf(name -> replaced.contains(withoutIndex(name)));
        properties.putAll(later);
    }

    static String withoutIndex(String name) {
        return name.contains("[") ? FROM_INDEX.matcher(name).replaceFirst("") : name;
    }
}
