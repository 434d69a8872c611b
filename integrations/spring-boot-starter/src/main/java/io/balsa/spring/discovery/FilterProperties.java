package io.balsa.spring.discovery;

import io.balsa.discovery.balance.InstanceFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/** One service's entry in {@code balsa.discovery.filters}. */
record FilterProperties(
        @DefaultValue Set<String> tags, @DefaultValue("") String version) {
    /** The filters by the name of their service. Rejects a misspelled key, which would send calls to all instances. */
    static Map<String, InstanceFilter> read(Environment environment) {
        BindHandler strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
        Map<String, InstanceFilter> filters = new HashMap<>();
        Binder.get(environment)
                .bind("balsa.discovery.filters", Bindable.mapOf(String.class, FilterProperties.class), strict)
                .orElse(Map.of())
                .forEach((service, set) -> filters.put(
                        service, InstanceFilter.any().withTags(set.tags).withVersion(set.version)));
        return filters;
    }
}
