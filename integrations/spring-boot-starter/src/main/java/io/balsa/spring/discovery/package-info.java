/**
 * Service discovery for Spring Cloud, over the application's {@link io.balsa.discovery.ServiceDiscovery} bean.
 *
 * <p>{@link io.balsa.spring.discovery.BalsaServiceInstanceListSupplier} finds the instances for a call, and {@code
 * ApplicationRegistration} decides when the application itself is registered.
 */
package io.balsa.spring.discovery;
