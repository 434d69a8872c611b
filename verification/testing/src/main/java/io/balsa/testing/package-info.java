/**
 * A cluster within the JVM, for the tests of applications. It has real connections, and keeps its state in memory.
 *
 * <p>Begin with {@link io.balsa.testing.BalsaCluster}, which gives a cluster to a JUnit test or to the application of a Spring Boot test.
 * {@link io.balsa.testing.TestCluster} has clients, and faults for clients and nodes. {@link io.balsa.testing.TestGroup} has the same for a state of
 * one's own.
 */
package io.balsa.testing;
