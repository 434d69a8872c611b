/**
 * Health, information and an endpoint of Balsa for Spring Boot's Actuator. Begin with {@code ClusterView}, from which all of them read. The
 * types for health differ between Spring Boot 3 and 4, so each version has an auto-configuration of its own.
 */
package io.balsa.spring.actuator;
