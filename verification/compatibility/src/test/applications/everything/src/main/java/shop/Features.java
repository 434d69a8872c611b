package shop;

import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

@Configuration(proxyBeanMethods = false)
@EnableAsync
@EnableCaching
@EnableMethodSecurity
@EnableRetry
public class Features {
    /** Leaves all checks to the methods. */
    @Bean
    SecurityFilterChain requests(HttpSecurity http) throws Exception {
        return http.csrf(csrf -> csrf.disable()).build();
    }
}
