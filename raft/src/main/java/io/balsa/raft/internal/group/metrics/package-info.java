/** The meters that coordination nodes and an application's groups share. Only this package and {@code GroupMetrics} need Micrometer. */
package io.balsa.raft.internal.group.metrics;
