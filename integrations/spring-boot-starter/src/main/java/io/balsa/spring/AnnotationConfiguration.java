package io.balsa.spring;

import io.balsa.lock.DistributedLock;
import io.balsa.spring.internal.advice.EntityChecks;
import io.balsa.spring.internal.advice.GuardPostProcessor;
import io.balsa.spring.internal.advice.LeaderGuard;
import io.balsa.spring.internal.advice.LockGuard;
import io.balsa.spring.internal.advice.WorkerAdvice;
import io.balsa.spring.internal.held.CommitChecks;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.spring.internal.jpa.CommitFlush;
import io.balsa.statemachine.session.Session;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskDecorator;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.util.ClassUtils;

/** Gives {@link BalsaLock} and {@link LeaderOnly} their effect. */
@Configuration(proxyBeanMethods = false)
class AnnotationConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GuardPostProcessor<LockGuard> balsaLockPostProcessor(
            ConfigurableBeanFactory beans,
            ObjectProvider<DistributedLock> locks,
            ObjectProvider<LockedCalls> calls,
            Environment environment) {
        return GuardPostProcessor.forLocks(beans, locks, calls, environment);
    }

    @Bean
    LockedCalls balsaLockedCalls(ObjectProvider<TaskDecorator> decorators) {
        return new LockedCalls(decorators.orderedStream().toList());
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GuardPostProcessor<LeaderGuard> balsaLeaderPostProcessor(
            ConfigurableBeanFactory beans, ObjectProvider<Elections> elections, Environment environment) {
        return GuardPostProcessor.forLeaders(beans, elections, environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConfigurableTransactionManager.class)
    static class Transactions {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static CommitChecks balsaCommitChecks() {
            boolean hasJpa = Stream.of(
                            "jakarta.persistence.EntityManager", "org.springframework.orm.jpa.EntityManagerHolder")
                    .allMatch(type -> ClassUtils.isPresent(type, Transactions.class.getClassLoader()));
            return new CommitChecks(hasJpa ? CommitFlush::run : (_, _) -> {});
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"jakarta.persistence.Entity", "org.springframework.orm.jpa.EntityManagerFactoryInfo"})
    @ConditionalOnProperty(name = "balsa.advice.refresh-entities", matchIfMissing = true)
    static class Entities {
        @Bean
        EntityChecks balsaEntityChecks(
                ConfigurableListableBeanFactory beans,
                GuardPostProcessor<LockGuard> balsaLockPostProcessor,
                GuardPostProcessor<LeaderGuard> balsaLeaderPostProcessor) {
            return new EntityChecks(beans, balsaLockPostProcessor, balsaLeaderPostProcessor);
        }
    }

    @Bean
    AwaitedJobs balsaAwaitedJobs(ConfigurableApplicationContext context, LockedCalls calls, Elections elections) {
        return new AwaitedJobs(context, calls, elections);
    }

    @Bean
    Elections balsaElections(Session session, BalsaProperties properties, ApplicationEventPublisher events) {
        return new Elections(session, properties.leadership().ttl(), events);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static WorkerAdvice balsaWorkerAdvice(ConfigurableBeanFactory beans) {
        return new WorkerAdvice(beans);
    }

    @Bean
    PartitionedMethods balsaPartitionedMethods(
            Session session, ConfigurableListableBeanFactory beans, Elections elections) {
        return new PartitionedMethods(session, beans, elections);
    }
}
