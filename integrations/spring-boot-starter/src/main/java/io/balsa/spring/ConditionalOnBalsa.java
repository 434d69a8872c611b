package io.balsa.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Belongs to each auto-configuration of the starter: with {@code balsa.enabled=false} there are no beans. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ConditionalOnProperty(name = "balsa.enabled", matchIfMissing = true)
public @interface ConditionalOnBalsa {}
