/**
 * Reports a node's health without waiting for its tasks. {@code HealthView} gathers the findings for every output, and
 * {@code NodeHealth} acts on them while the tasks hang. The rules are in {@code io.balsa.raft.internal.health}.
 */
package io.balsa.raft.internal.node.health;
