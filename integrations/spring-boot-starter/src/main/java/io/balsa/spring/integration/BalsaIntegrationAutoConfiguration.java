package io.balsa.spring.integration;

import io.balsa.lock.DistributedLock;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.ConditionalOnBalsa;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/** Offers Balsa's locks to Spring Integration, unless the application has a lock registry of its own. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnBalsa
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(DistributedLock.class)
@EnableConfigurationProperties(BalsaIntegrationProperties.class)
public class BalsaIntegrationAutoConfiguration {

    /** The registry. It is not made if the application has one. */
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    BalsaLockRegistry balsaLockRegistry(DistributedLock locks, BalsaIntegrationProperties properties) {
        return new BalsaLockRegistry(locks, properties.lockTtl(), properties.keyPrefix());
    }
}
