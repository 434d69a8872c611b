/**
 * Holds the snapshot of an application's state in memory while the heap allows it, and streams it to the disk beyond
 * that. Begin with {@code SpillingOutput}; {@code StateAdapter} writes to it. Not exported.
 */
package io.balsa.raft.internal.state.spill;
