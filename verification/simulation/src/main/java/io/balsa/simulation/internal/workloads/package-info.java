/**
 * What simulated clients do with locks, keys and services. They report to the checkers. Begin with
 * {@code CoordinationWorkload}.
 */
package io.balsa.simulation.internal.workloads;
