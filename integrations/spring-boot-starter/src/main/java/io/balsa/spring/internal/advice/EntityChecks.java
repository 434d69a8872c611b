package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.jpa.DetachedEntities;
import io.balsa.spring.internal.jpa.EclipseLinkWrites;
import io.balsa.spring.internal.jpa.SessionStatements;
import jakarta.persistence.EntityManagerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ObjectUtils;

/** Installs the checks of stale writes in each JPA provider, if the application has a locked method. Warns about what they can't cover. */
public record EntityChecks(
        ConfigurableListableBeanFactory beans,
        GuardPostProcessor<LockGuard> locks,
        GuardPostProcessor<LeaderGuard> leaders)
        implements SmartInitializingSingleton {
    private static final Log LOG = Log.of(EntityChecks.class);

    @Override
    public void afterSingletonsInstantiated() {
        boolean hasLocks = locks.guardsOf(beans).findAny().isPresent();
        // A leader's fence refreshes entities too.
        if (!hasLocks && leaders.guardsOf(beans).allMatch(guard -> guard.fence().isEmpty())) {
            return;
        }
        beans.getBeansOfType(EntityManagerFactory.class, false, true).forEach((name, factory) -> {
            // A mock has no metamodel.
            String provider = ObjectUtils.nullSafeClassName(factory.getMetamodel());
            boolean isHibernate = provider.startsWith("org.hibernate.");
            if (isHibernate) {
                SessionStatements.install(factory);
            }
            if (!hasLocks) {
                return;
            }
            if (isHibernate) {
                DetachedEntities.install(factory);
                return;
            }
            if (provider.startsWith("org.eclipse.persistence.")) {
                EclipseLinkWrites.install(factory);
            }
            LOG.warn(
                    "'{}' does not use Hibernate, so saving an entity that was read before a @BalsaLock can fail, or lose an update;"
                            + " refresh it under the lock, or give it a @Version",
                    name);
        });
    }
}
