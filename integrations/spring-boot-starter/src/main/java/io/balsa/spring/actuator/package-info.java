/**
 * Health, information and an endpoint of Balsa for Spring Boot's Actuator. Begin with {@code ClusterView}, from
 * which all of them read.
 */
package io.balsa.spring.actuator;
