package io.balsa.spring.internal.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A field or parameter of a bean with {@code @Value("${…}")}. */
final class InjectedValue implements BoundBean {
    private final ConfigurableListableBeanFactory beans;
    private final String beanName;
    private final boolean isRefreshScoped;
    private final DependencyDescriptor target;
    private final String placeholder;
    private String resolved;

    private InjectedValue(
            ConfigurableListableBeanFactory beans,
            String beanName,
            boolean isRefreshScoped,
            DependencyDescriptor target,
            String placeholder) {
        this.beans = beans;
        this.beanName = beanName;
        this.isRefreshScoped = isRefreshScoped;
        this.target = target;
        this.placeholder = placeholder;
        this.resolved = resolve();
    }

    /** Leaves out expressions, because evaluating them may have side effects. */
    static List<BoundBean> of(
            ConfigurableListableBeanFactory beans, String beanName, Class<?> type, boolean isRefreshScoped) {
        List<BoundBean> values = new ArrayList<>();
        for (DependencyDescriptor target : targetsOf(beans, beanName, ClassUtils.getUserClass(type))) {
            Value value = AnnotatedElementUtils.getMergedAnnotation(
                    AnnotatedElementUtils.forAnnotations(target.getAnnotations()), Value.class);
            if (value == null && target.getMethodParameter() != null) {
                value = target.getMethodParameter().getMethodAnnotation(Value.class);
            }
            if (value != null && value.value().contains("${") && !value.value().contains("#{")) {
                values.add(new InjectedValue(beans, beanName, isRefreshScoped, target, value.value()));
            }
        }
        return values;
    }

    private static List<DependencyDescriptor> targetsOf(
            ConfigurableListableBeanFactory beans, String beanName, Class<?> type) {
        List<DependencyDescriptor> targets = new ArrayList<>();
        List<Executable> injected = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        ReflectionUtils.doWithFields(
                type,
                field -> targets.add(new DependencyDescriptor(field, true)),
                field -> field.getAnnotations().length > 0);
        ReflectionUtils.doWithMethods(type, injected::add, InjectedValue::isInjected);
        if (beans.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition definition
                && definition.getResolvedFactoryMethod() != null) {
            injected.add(definition.getResolvedFactoryMethod());
        }
        for (Executable executable : injected) {
            for (int i = 0; i < executable.getParameterCount(); i++) {
                targets.add(new DependencyDescriptor(MethodParameter.forExecutable(executable, i), true));
            }
        }
        return targets;
    }

    private static boolean isInjected(Method method) {
        return method.isAnnotationPresent(Value.class) || method.isAnnotationPresent(Autowired.class);
    }

    @Override
    public void check() {
        beans.resolveDependency(target, beanName);
    }

    @Override
    public boolean prepareRefresh(Set<String> changed, Set<String> deleted) {
        String before = resolved;
        resolved = resolve();
        return isRefreshScoped || Objects.equals(before, resolved);
    }

    private String resolve() {
        try {
            return beans.resolveEmbeddedValue(placeholder);
        } catch (IllegalArgumentException unresolvable) {
            return placeholder;
        }
    }
}
