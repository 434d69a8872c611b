package io.balsa.spring.internal.config;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.env.MapPropertySource;

/**
 * Takes {@code spring.config.import=balsa:config/shop/}, and {@code balsa:config/shop.yaml} for a whole file. It only marks the place of the properties among the others. {@link
 * ConfigImportListener} reads them when all files are read, since each of these may have the settings of the connection.
 */
final class ConfigImport implements ConfigDataLocationResolver<ConfigImport.Keys>, ConfigDataLoader<ConfigImport.Keys> {
    private static final String PREFIX = "balsa:";

    /** {@code shop.yaml}, or {@code data[.yaml]} for a key without an extension. */
    private static final Pattern FILE =
            Pattern.compile("(.*[^/])(?:(\\.(ya?ml|properties))|\\[\\.(ya?ml|properties)])");

    /**
     * A key that holds a whole file.
     *
     * @param suffix what follows the prefix and the profile in the key
     */
    record File(String suffix, boolean isYaml) {}

    /** The keys that an application imports. */
    static final class Keys extends ConfigDataResource {
        private final String path;
        private final String prefix;
        private final Optional<File> file;
        private final boolean mayBeMissing;
        private final boolean isOfProfiles;

        Keys(String written, boolean mayBeMissing, boolean isOfProfiles) {
            Matcher name = FILE.matcher(written);
            if (name.matches()) {
                String extension = Objects.requireNonNullElse(name.group(3), name.group(4));
                this.path = written;
                this.prefix = name.group(1);
                this.file = Optional.of(
                        new File(Objects.requireNonNullElse(name.group(2), ""), !extension.equals("properties")));
            } else {
                this.path = written.isEmpty() || written.endsWith("/") ? written : written + "/";
                this.prefix = path;
                this.file = Optional.empty();
            }
            this.mayBeMissing = mayBeMissing;
            this.isOfProfiles = isOfProfiles;
        }

        /** Whether these are the files of the active profiles, which have a place of their own. */
        boolean isOfProfiles() {
            return isOfProfiles;
        }

        /** The name of the property source. */
        String sourceName() {
            return this + (isOfProfiles ? " (profiles)" : "");
        }

        /** For a file, its key without the extension. Otherwise with a slash at the end, unless it is empty. */
        String prefix() {
            return prefix;
        }

        /** Empty if each key is one property. */
        Optional<File> file() {
            return file;
        }

        /** Whether the application starts without them if the cluster does not answer. */
        boolean mayBeMissing() {
            return mayBeMissing;
        }

        /** Spring Boot loads only the first of equal resources, so an optional one must not equal a required one. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Keys that
                    && path.equals(that.path)
                    && mayBeMissing == that.mayBeMissing
                    && isOfProfiles == that.isOfProfiles;
        }

        @Override
        public int hashCode() {
            return Objects.hash(path, mayBeMissing, isOfProfiles);
        }

        @Override
        public String toString() {
            return PREFIX + path;
        }
    }

    /** Is empty for ever. Spring Cloud puts another one in its place when it reads all files again. */
    static final class Place extends MapPropertySource {
        private final Keys keys;

        Place(Keys keys) {
            super(keys.sourceName() + (keys.mayBeMissing() ? " (optional import)" : " (import)"), Map.of());
            this.keys = keys;
        }

        Keys keys() {
            return keys;
        }
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    @Override
    public List<Keys> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(new Keys(location.getNonPrefixedValue(PREFIX), location.isOptional(), false));
    }

    @Override
    public List<Keys> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        Keys keys = new Keys(location.getNonPrefixedValue(PREFIX), location.isOptional(), true);
        return keys.file().isPresent() ? List.of(keys) : List.of();
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Keys keys) {
        List<Place> place = List.of(new Place(keys));
        // The option ranks them above the application's own files for these profiles.
        return keys.isOfProfiles() ? new ConfigData(place, ConfigData.Option.PROFILE_SPECIFIC) : new ConfigData(place);
    }
}
