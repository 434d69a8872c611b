/**
 * The health model of every kind of node. {@link Vitals}, {@code CapacityRules} and {@link MemberRules} turn
 * measurements into findings, and {@link HealthVerdict} turns findings into a verdict. Start with {@code Vitals}. Not
 * exported: applications get a {@link io.balsa.raft.port.Health} and a {@link io.balsa.raft.port.ClusterHealth}.
 */
package io.balsa.raft.internal.health;
