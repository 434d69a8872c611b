package io.balsa.spring.internal.config;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Restores the precedence of imports over encrypted values in the application's files. Spring Cloud copies those, decrypted, into a source
 * above all others. This source comes before that one, and has the imported properties that the copies would hide.
 */
final class OverDecrypted extends EnumerablePropertySource<Object> {
    private static final String NAME = "balsa (over decrypted)";
    private static final String DECRYPTED = "decrypted";

    private final MutablePropertySources sources;

    private OverDecrypted(MutablePropertySources sources) {
        super(NAME);
        this.sources = sources;
    }

    static void addTo(MutablePropertySources sources) {
        if (sources.contains(DECRYPTED)) {
            sources.addBefore(DECRYPTED, new OverDecrypted(sources));
        }
    }

    /** Whether a source with a higher precedence has the property, apart from copies. */
    static boolean isOverridden(MutablePropertySources sources, String source, String name) {
        return sources.stream()
                .takeWhile(other -> !other.getName().equals(source))
                // Spring Boot's view of all sources is not enumerable.
                .filter(other -> other instanceof EnumerablePropertySource)
                .filter(other ->
                        !other.getName().equals(NAME) && !other.getName().equals(DECRYPTED))
                .anyMatch(other -> other.containsProperty(name));
    }

    private Stream<ImportedProperties> imports() {
        return sources.stream().filter(ImportedProperties.class::isInstance).map(ImportedProperties.class::cast);
    }

    /** Without indexes, since a list is replaced as a whole. */
    private Set<String> copied() {
        return sources.get(DECRYPTED) instanceof EnumerablePropertySource<?> copies
                ? Arrays.stream(copies.getPropertyNames())
                        .map(FilePerKey::withoutIndex)
                        .collect(Collectors.toSet())
                : Set.of();
    }

    @Override
    public String[] getPropertyNames() {
        Set<String> copied = copied();
        return imports()
                .flatMap(source -> Arrays.stream(source.getPropertyNames())
                        .filter(name -> copied.contains(FilePerKey.withoutIndex(name))
                                && !isOverridden(sources, source.getName(), name)))
                .toArray(String[]::new);
    }

    @Override
    public Object getProperty(String name) {
        return imports()
                .filter(source -> source.containsProperty(name))
                .findFirst()
                .filter(source -> copied().contains(FilePerKey.withoutIndex(name))
                        && !isOverridden(sources, source.getName(), name))
                .map(source -> source.getProperty(name))
                .orElse(null);
    }
}
