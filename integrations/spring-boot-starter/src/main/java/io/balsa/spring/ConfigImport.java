package io.balsa.spring;

import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.MapPropertySource;

/**
 * Takes {@code spring.config.import=balsa:config/shop/}. It only marks the place of the properties among the others. {@link
 * ConfigImportListener} reads them when all files are read, since each of these may have the settings of the connection.
 */
final class ConfigImport implements ConfigDataLocationResolver<ConfigImport.Keys>, ConfigDataLoader<ConfigImport.Keys> {
    private static final String PREFIX = "balsa:";

    /** The keys that an application imports. */
    static final class Keys extends ConfigDataResource {
        private final String prefix;
        private final boolean mayBeMissing;

        Keys(String prefix, boolean mayBeMissing) {
            this.prefix = prefix;
            this.mayBeMissing = mayBeMissing;
        }

        /** With a slash at the end, unless it is empty. */
        String prefix() {
            return prefix;
        }

        /** Whether the application starts without them if the cluster does not answer. */
        boolean mayBeMissing() {
            return mayBeMissing;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Keys that && prefix.equals(that.prefix);
        }

        @Override
        public int hashCode() {
            return prefix.hashCode();
        }

        @Override
        public String toString() {
            return PREFIX + prefix;
        }
    }

    /** Is empty for ever. Spring Cloud puts another one in its place when it reads all files again. */
    static final class Place extends MapPropertySource {
        private final Keys keys;

        Place(Keys keys) {
            super(keys + " (import)", Map.of());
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
        String path = location.getNonPrefixedValue(PREFIX);
        String prefix = path.isEmpty() || path.endsWith("/") ? path : path + "/";
        return List.of(new Keys(prefix, location.isOptional()));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Keys keys) {
        return new ConfigData(List.of(new Place(keys)));
    }
}
