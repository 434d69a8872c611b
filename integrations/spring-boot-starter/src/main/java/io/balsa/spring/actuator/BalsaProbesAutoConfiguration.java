package io.balsa.spring.actuator;

import io.balsa.spring.ConditionalOnBalsa;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.PropertySource;

/**
 * Lets Spring Boot 3 answer probes everywhere, as Boot 4 does. Otherwise it does so only in Kubernetes. The application's own property has
 * precedence.
 */
@AutoConfiguration(
        beforeName = "org.springframework.boot.actuate.autoconfigure.availability.AvailabilityProbesAutoConfiguration")
@ConditionalOnBalsa
@PropertySource("classpath:io/balsa/spring/actuator/probes.properties")
public class BalsaProbesAutoConfiguration {}
