/**
 * The health model of every kind of node. {@link io.balsa.raft.health.Vitals}, {@code CapacityRules} and {@link io.balsa.raft.health.MemberRules} turn
 * measurements into findings, and {@link io.balsa.raft.health.HealthVerdict} turns findings into a verdict. Start with {@code Vitals}. Not exported:
 * applications get a {@link io.balsa.raft.port.Health} and a {@link io.balsa.raft.port.ClusterHealth}.
 */
package io.balsa.raft.health;
