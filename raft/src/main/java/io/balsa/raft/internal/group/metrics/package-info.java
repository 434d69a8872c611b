/**
 * The meters that coordination nodes and an application's groups share, and the life cycle of all of Balsa's meters.
 * Only this package and {@code GroupMetrics} need Micrometer.
 */
package io.balsa.raft.internal.group.metrics;
