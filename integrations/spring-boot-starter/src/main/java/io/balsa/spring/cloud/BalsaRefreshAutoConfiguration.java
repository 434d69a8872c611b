package io.balsa.spring.cloud;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.ConditionalOnBalsa;
import io.balsa.spring.ConfigurationChangedEvent;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;

/**
 * Lets Spring Cloud take changes of imported properties into the beans of the application. It binds those with {@code
 * @ConfigurationProperties} again, and makes those with {@code @RefreshScope} anew.
 */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnBalsa
@ConditionalOnClass({EnvironmentChangeEvent.class, RefreshScope.class})
public class BalsaRefreshAutoConfiguration {
    @Bean
    ApplicationListener<PayloadApplicationEvent<ConfigurationChangedEvent>> balsaRefresh(
            ApplicationContext context, ObjectProvider<RefreshScope> scope) {
        return event -> {
            context.publishEvent(
                    new EnvironmentChangeEvent(context, event.getPayload().properties()));
            scope.ifAvailable(RefreshScope::refreshAll);
        };
    }
}
