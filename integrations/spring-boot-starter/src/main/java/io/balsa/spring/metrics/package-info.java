/**
 * Meters of Balsa for Micrometer: those of a node, of a session and of locks. Begin with {@link io.balsa.spring.metrics.NodeMeters}. They
 * also work without Spring Boot.
 */
package io.balsa.spring.metrics;
