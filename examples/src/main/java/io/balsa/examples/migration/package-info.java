/**
 * A server that comes from Ratis or SOFAJRaft, with a singleton store, snapshots that are directories, and its own
 * clients. Begin with {@link io.balsa.examples.migration.CounterMachine}, which adapts the store. {@code
 * SnapshotDirectories} and {@code RecentRequests} don't depend on the store, so you can copy them as they are.
 * {@code ModuleGroups} runs groups that modules register at run time.
 */
package io.balsa.examples.migration;
