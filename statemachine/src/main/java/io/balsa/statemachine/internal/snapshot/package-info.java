/**
 * The format of the state's snapshots ({@link SnapshotCodec}), and what a restored cluster keeps of one ({@link
 * FormerState}).
 */
package io.balsa.statemachine.internal.snapshot;
