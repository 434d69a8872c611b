package io.balsa.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Starts a cluster before the application, and sets the application's properties to its addresses. Spring keeps one context for all tests
 * with equal configuration, and this record is part of that. The cluster ends after the beans of the context.
 */
record ApplicationCluster(ClusterRequest request) implements ContextCustomizer {
    private static final String BEAN = "balsaTestCluster";
    private static final String NODES = "balsa.nodes";

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        ClusterUse<TestCluster> use = request.begin();
        context.getBeanFactory().registerSingleton(BEAN, use.cluster());
        ((DefaultSingletonBeanRegistry) context.getBeanFactory()).registerDisposableBean(BEAN, use::close);
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        sources.addFirst(new MapPropertySource(BEAN, properties(use.cluster(), sources)));
    }

    private static Map<String, Object> properties(TestCluster cluster, MutablePropertySources sources) {
        Map<String, Object> properties = new HashMap<>();
        properties.put("balsa.mode", "client");
        properties.put("balsa.cluster-id", "balsa");
        properties.put(NODES, cluster.addresses());
        // Spring Boot prefers nodes that the application's configuration names one by one to a single text.
        List<String> named = sources.stream()
                .filter(EnumerablePropertySource.class::isInstance)
                .flatMap(source -> Stream.of(((EnumerablePropertySource<?>) source).getPropertyNames()))
                .filter(name -> name.startsWith(NODES + ".") || name.startsWith(NODES + "["))
                .distinct()
                .sorted()
                .toList();
        if (!named.isEmpty()) {
            List<String> addresses = List.of(cluster.addresses().split(","));
            for (int i = 0; i < Math.max(named.size(), addresses.size()); i++) {
                String name = i < named.size() ? named.get(i) : NODES + ".of-test-" + i;
                properties.put(name, addresses.get(i % addresses.size()));
            }
        }
        return properties;
    }
}
