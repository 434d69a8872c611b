package io.balsa.spring.internal.config;

import java.beans.PropertyDescriptor;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedRuntimeException;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** A bean with {@code @ConfigurationProperties}. Changes are tried on a copy, by Spring Boot's own binder with its converters and validators. */
final class PropertiesBean implements BoundBean {
    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    private final ApplicationContext context;
    private final String name;
    private final Object instance;
    private final Class<?> type;
    private final ConfigurationPropertyName prefix;
    private final boolean isRefreshScoped;
    private final boolean isConstructorBound;
    /** False if a copy has to do without a constructor, and so lacks its nested objects and their defaults. */
    private final boolean isConstructible;
    /** The simple values that the bean had before it was bound, which include what a factory method has set. */
    private final Map<String, Object> defaults = new HashMap<>();

    /** @param bean is not bound yet */
    PropertiesBean(ApplicationContext context, ConfigurationPropertiesBean bean, boolean isRefreshScoped) {
        this.context = context;
        this.name = bean.getName();
        this.instance = bean.getInstance();
        this.type = ClassUtils.getUserClass(instance);
        this.prefix = ConfigurationPropertyName.adapt(bean.getAnnotation().prefix(), '.');
        this.isRefreshScoped = isRefreshScoped;
        this.isConstructorBound = bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
        // The constructor of a resource may open it.
        this.isConstructible = !(instance instanceof AutoCloseable)
                && Stream.of(type.getDeclaredConstructors())
                        .anyMatch(constructor -> constructor.getParameterCount() == 0);
        if (!isConstructorBound) {
            BeanWrapper unbound = new BeanWrapperImpl(instance);
            for (PropertyDescriptor property : unbound.getPropertyDescriptors()) {
                if (property.getWriteMethod() != null && isSimple(property.getPropertyType())) {
                    unlessRejected(
                            () -> defaults.put(property.getName(), unbound.getPropertyValue(property.getName())));
                }
            }
        }
    }

    private static boolean isSimple(Class<?> type) {
        return BeanUtils.isSimpleValueType(type) || Comparable.class.isAssignableFrom(type);
    }

    /** A property may lack its getter or setter, and those of libraries may reject a call. Returns false then. */
    private static boolean unlessRejected(Runnable access) {
        try {
            access.run();
            return true;
        } catch (BeansException | UnsupportedOperationException rejected) {
            return false;
        }
    }

    @Override
    public void check() {
        try {
            boundCopy();
        } catch (NestedRuntimeException failure) {
            // In an incomplete copy, any other failure may be due to what is missing.
            if (isConstructorBound || isConstructible || failure.contains(ConversionFailedException.class)) {
                throw failure;
            }
        }
    }

    private Object boundCopy() {
        if (isConstructorBound) {
            return ConstructorBound.from(context, name, type);
        }
        return context.getBean(ConfigurationPropertiesBindingPostProcessor.BEAN_NAME, BeanPostProcessor.class)
                .postProcessBeforeInitialization(unboundCopy(), name);
    }

    private Object unboundCopy() {
        Object copy = isConstructible ? BeanUtils.instantiateClass(type) : OBJENESIS.newInstance(type);
        BeanWrapper properties = new BeanWrapperImpl(copy);
        defaults.forEach((property, value) -> unlessRejected(() -> {
            if (!Objects.equals(value, properties.getPropertyValue(property))) {
                properties.setPropertyValue(property, value);
            }
        }));
        return copy;
    }

    /** Spring Cloud binds the properties that exist, and leaves the others as they are. So this resets the deleted ones. */
    @Override
    public boolean prepareRefresh(Set<String> changed, Set<String> deleted) {
        if (isRefreshScoped || below(changed).isEmpty()) {
            return true;
        }
        if (isConstructorBound) {
            return instance.equals(boundCopy());
        }
        Set<String> excluded = StringUtils.commaDelimitedListToSet(context.getEnvironment()
                .getProperty("spring.cloud.refresh.never-refreshable", "com.zaxxer.hikari.HikariDataSource"));
        if (excluded.contains(name) || excluded.contains(type.getName())) {
            return false;
        }
        List<ConfigurationPropertyName> resets = below(deleted);
        Object copy = resets.isEmpty() ? instance : isConstructible ? boundCopy() : unboundCopy();
        boolean isComplete = true;
        for (ConfigurationPropertyName reset : resets) {
            isComplete &= reset(instance, copy, reset, prefix.getNumberOfElements());
        }
        return isComplete;
    }

    private List<ConfigurationPropertyName> below(Set<String> names) {
        return names.stream()
                .map(each -> ConfigurationPropertyName.adapt(each, '.'))
                .filter(prefix::isAncestorOf)
                .toList();
    }

    /** Follows a name down to a value, a collection or a missing object, and takes that from the copy. Returns false if it can't. */
    private boolean reset(Object live, Object copy, ConfigurationPropertyName deleted, int depth) {
        BeanWrapper target = new BeanWrapperImpl(live);
        String element = deleted.getElement(depth, ConfigurationPropertyName.Form.UNIFORM);
        Optional<PropertyDescriptor> found = Stream.of(target.getPropertyDescriptors())
                .filter(property -> property.getName().replace("_", "").equalsIgnoreCase(element))
                .findFirst();
        if (found.isEmpty()) {
            return true;
        }
        String property = found.get().getName();
        if (found.get().getReadMethod() == null || !(isConstructible || defaults.containsKey(property))) {
            return false;
        }
        Object current = target.getPropertyValue(property);
        Object wanted = new BeanWrapperImpl(copy).getPropertyValue(property);
        if (depth + 1 < deleted.getNumberOfElements()
                && isNested(current)
                && isNested(wanted)
                && reset(current, wanted, deleted, depth + 1)) {
            return true;
        }
        return Objects.equals(current, wanted)
                || unlessRejected(() -> target.setPropertyValue(property, wanted))
                || refill(current, wanted);
    }

    private static boolean isNested(Object value) {
        return value != null
                && !(value instanceof Map
                        || value instanceof Collection
                        || value instanceof Record
                        || value.getClass().isArray());
    }

    /** For a map or collection without a setter. */
    @SuppressWarnings("unchecked") // Both are values of one property.
    private static boolean refill(Object current, Object wanted) {
        if (current instanceof Map<?, ?> map && wanted instanceof Map<?, ?> entries) {
            return unlessRejected(() -> {
                map.keySet().retainAll(entries.keySet());
                ((Map<Object, Object>) map).putAll(entries);
            });
        }
        return current instanceof Collection<?> collection
                && wanted instanceof Collection<?> elements
                && unlessRejected(() -> {
                    collection.clear();
                    ((Collection<Object>) collection).addAll(elements);
                });
    }
}
