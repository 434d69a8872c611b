/**
 * Balsa in a Spring Boot application. The starter makes the application a node or a client of a cluster, and gives
 * {@link io.balsa.spring.BalsaLock} and {@link io.balsa.spring.LeaderOnly} their effect.
 *
 * <p>Begin with {@link io.balsa.spring.BalsaAutoConfiguration}, which makes the beans. This package has the API, and
 * the classes that wire it to the packages below {@code internal}. Those are not for applications:
 *
 * <table>
 * <caption>Internal packages</caption>
 * <tr><th>Package<th>Owns<th>Uses
 * <tr><td>{@code startup}<td>the kind of launch, and failures of the start<td>
 * <tr><td>{@code node}<td>the embedded node and the session<td>{@code startup}
 * <tr><td>{@code config}<td>imported configuration, and its refresh<td>{@code startup}, {@code node}
 * <tr><td>{@code held}<td>the locks and leaderships that calls and transactions hold<td>
 * <tr><td>{@code jpa}<td>the refresh and the checks of JPA entities<td>{@code held}
 * <tr><td>{@code advice}<td>the interceptors of the annotations<td>{@code startup}, {@code held}, {@code jpa}
 * </table>
 *
 * <p>They may use the annotations, events and properties of this package, but not its wiring. {@code
 * StarterArchitectureTest} in the module {@code server} checks this.
 */
package io.balsa.spring;
