package io.balsa.spring.internal.config;

import io.balsa.raft.internal.base.logging.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;

/** Collects the beans that depend on properties, to try a change on them before Spring Cloud applies it. Thread-safe. */
final class BoundBeans implements BeanPostProcessor {
    private static final Log LOG = Log.of(ImportedProperties.class);
    private static final String SPRING_CLOUD = "org.springframework.cloud.context.scope.refresh.RefreshScope";

    private final ConfigurableApplicationContext context;
    private final Map<String, List<BoundBean>> byName = new ConcurrentSkipListMap<>();

    private BoundBeans(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /**
     * Collects nothing unless Spring Cloud refreshes the beans.
     *
     * @param context has no beans yet, so that this sees them before Spring Boot binds them
     */
    static BoundBeans of(ConfigurableApplicationContext context) {
        BoundBeans beans = new BoundBeans(context);
        if (ClassUtils.isPresent(SPRING_CLOUD, context.getClassLoader())
                && context.getEnvironment().getProperty("spring.cloud.refresh.enabled", Boolean.class, true)) {
            context.getBeanFactory().addBeanPostProcessor(beans);
        }
        return beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        // A refresh initializes a bean again, when it no longer has its defaults.
        if (name != null && !byName.containsKey(name) && beans.containsBeanDefinition(name)) {
            BeanDefinition definition = beans.getMergedBeanDefinition(name);
            // Beans of all other scopes are created again too.
            boolean isRefreshScoped = !definition.isSingleton();
            List<BoundBean> bound = new ArrayList<>();
            try {
                bound.addAll(InjectedValue.of(beans, name, bean.getClass(), isRefreshScoped));
                Optional.ofNullable(ConfigurationPropertiesBean.get(context, bean, name))
                        .ifPresent(properties -> bound.add(new PropertiesBean(context, properties, isRefreshScoped)));
            } catch (RuntimeException | LinkageError e) {
                // For example, a method names a class of an optional library. That must not prevent the start.
                LOG.debug("changes of properties are not checked against bean '{}'", name, e);
            }
            byName.putIfAbsent(name, bound);
        }
        return bean;
    }

    /** Why a bean can't use a change. The message of the cause often quotes the value. */
    record Problem(String bean, Throwable cause) {}

    /** Returns a check of changed properties. It leaves out what fails with the current ones, which would reject every change. */
    Supplier<Optional<Problem>> check() {
        List<Map.Entry<String, BoundBean>> passing = byName.entrySet().stream()
                .flatMap(bean -> bean.getValue().stream().map(bound -> Map.entry(bean.getKey(), bound)))
                .filter(bean -> problemOf(bean).isEmpty())
                .toList();
        return () -> passing.stream()
                .map(BoundBeans::problemOf)
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<Problem> problemOf(Map.Entry<String, BoundBean> bean) {
        try {
            bean.getValue().check();
            return Optional.empty();
        } catch (RuntimeException failure) {
            return Optional.of(new Problem(shown(bean.getKey()), NestedExceptionUtils.getMostSpecificCause(failure)));
        }
    }

    private static String shown(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }

    /** Resets deleted properties to their defaults, and warns of beans that a refresh won't update. */
    void prepareRefresh(Set<String> changed, Set<String> deleted) {
        Set<String> stale = new TreeSet<>();
        byName.forEach((name, all) -> all.forEach(bound -> {
            try {
                if (!bound.prepareRefresh(changed, deleted)) {
                    stale.add(name);
                }
            } catch (RuntimeException failure) {
                LOG.debug("can't prepare the refresh of bean '{}'", name, failure);
                stale.add(name);
            }
        }));
        if (!stale.isEmpty()) {
            LOG.warn(
                    "the beans {} keep their old values after the change of {} until the application restarts; to follow changes, use"
                            + " @ConfigurationProperties with getters and setters, or @RefreshScope",
                    stale,
                    changed);
        }
    }
}
