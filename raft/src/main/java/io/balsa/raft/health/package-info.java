/**
 * Measures a member's progress in time, and says what is wrong with it. Start with {@link io.balsa.raft.health.Vitals}. Not exported: applications
 * get a {@link io.balsa.raft.port.Health}.
 */
package io.balsa.raft.health;
