/**
 * The tests that every {@link io.balsa.lock.DistributedLock} and every {@link io.balsa.discovery.ServiceDiscovery} passes, for authors of another one.
 * Extend {@link io.balsa.contracts.DistributedLockContract} or {@link io.balsa.contracts.ServiceDiscoveryContract} in a test, and give it the
 * service as a {@link io.balsa.contracts.TcpService}.
 */
package io.balsa.contracts;
