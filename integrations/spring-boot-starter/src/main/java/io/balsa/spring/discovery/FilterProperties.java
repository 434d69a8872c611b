package io.balsa.spring.discovery;

import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** One service's entry in {@code balsa.discovery.filters}. */
record FilterProperties(
        @DefaultValue Set<String> tags, @DefaultValue("") String version) {
    private static final Log LOG = Log.of(FilterProperties.class);
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("balsa.discovery.filters");

    /** The filters by the name of their service. Rejects a misspelled key, which would send calls to all instances. */
    static Function<String, InstanceFilter> read(Environment environment) {
        return read(
                environment, new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
    }

    /** Only warns of an invalid filter, with which applications without Spring Cloud must keep starting. */
    static Function<String, InstanceFilter> readLeniently(Environment environment) {
        try {
            return read(environment);
        } catch (BindException invalid) {
            LOG.warn(
                    "A filter in {} can only have 'tags' and 'version'. Correct it, or calls go to instances that it should exclude: {}",
                    PREFIX,
                    NestedExceptionUtils.getMostSpecificCause(invalid).getMessage());
            return read(environment, new IgnoreErrorsBindHandler());
        }
    }

    private static Function<String, InstanceFilter> read(Environment environment, BindHandler handler) {
        Map<String, FilterProperties> named = bind(environment, handler);
        List<ConfigurationPropertySource> variables = StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .filter(source -> source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                        && source.containsDescendantOf(PREFIX) != ConfigurationPropertyState.ABSENT)
                .toList();
        return service -> {
            if (named.containsKey(service)) {
                return named.get(service).filter();
            }
            // The name of a variable has lost the case and the punctuation of its service, so it is no key of the map.
            String name = PREFIX + "."
                    + service.toLowerCase(Locale.ROOT).replace('.', '-').replace('_', '-');
            return variables.isEmpty() || !ConfigurationPropertyName.isValid(name)
                    ? InstanceFilter.any()
                    : new Binder(variables, new PropertySourcesPlaceholdersResolver(environment))
                            .bindOrCreate(name, FilterProperties.class)
                            .filter();
        };
    }

    /** Warns of each version or tag that YAML has read as a number. How it was written is lost by then. */
    static void warnOfNumbers(Environment environment) {
        bind(environment, new IgnoreErrorsBindHandler() {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                ConfigurationProperty property = context.getConfigurationProperty();
                if (property != null && property.getName().equals(name) && property.getValue() instanceof Number) {
                    LOG.warn(
                            "{} is a number, and selects '{}'. Put it in quotes, since YAML reads 1.10 as 1.1.",
                            name,
                            property.getValue());
                }
                return result;
            }
        });
    }

    private static Map<String, FilterProperties> bind(Environment environment, BindHandler handler) {
        return Binder.get(environment)
                .bind(PREFIX, Bindable.mapOf(String.class, FilterProperties.class), handler)
                .orElse(Map.of());
    }

    private InstanceFilter filter() {
        return InstanceFilter.any().withTags(tags).withVersion(version);
    }
}
