package io.balsa.spring;

import io.balsa.raft.logging.Log;
import jakarta.persistence.metamodel.Metamodel;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;

/**
 * Warns at startup about entities that {@link PersistenceContexts} can't protect. Failing would reject correct programs: the method may
 * use only an entity's id, and without a snapshot, the caller's edit looks the same as a stale value.
 */
record EntityWarnings(ConfigurableListableBeanFactory beans, GuardPostProcessor<LockGuard> locks)
        implements SmartInitializingSingleton {
    private static final Log LOG = Log.of(EntityWarnings.class);

    @Override
    public void afterSingletonsInstantiated() {
        Map<Method, LockGuard> methods = locks.found();
        for (String name : beans.getSingletonNames()) {
            if (!methods.isEmpty() && beans.getSingleton(name) instanceof EntityManagerFactoryInfo factory) {
                Metamodel model = factory.getNativeEntityManagerFactory().getMetamodel();
                if (model.getClass().getName().startsWith("org.hibernate.")) {
                    methods.forEach((method, guard) -> checkParameters(method, guard, model));
                } else {
                    LOG.warn(
                            "'{}' does not use Hibernate, so saving an entity that was read before a @BalsaLock can lose an update;"
                                    + " refresh it under the lock, or give it a @Version",
                            name);
                }
            }
        }
    }

    private void checkParameters(Method method, LockGuard guard, Metamodel model) {
        if (guard.kind() == ResultKind.DIRECT
                && !guard.hasExecutor()
                && beans.containsBean("openEntityManagerInViewInterceptor")) {
            return;
        }
        List<Class<?>> parameters = List.of(method.getParameterTypes());
        model.getEntities().stream()
                .filter(entity -> !entity.hasVersionAttribute() && parameters.contains(entity.getJavaType()))
                .forEach(entity -> LOG.warn(
                        "{} has @BalsaLock and takes the entity {}: if that is detached or from another thread, saving it can"
                                + " lose an update; pass its id, or give it a @Version",
                        GuardPostProcessor.nameOf(method.getDeclaringClass(), method),
                        entity.getName()));
    }
}
