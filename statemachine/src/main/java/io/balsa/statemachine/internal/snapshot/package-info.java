/** The format of the state's snapshots ({@link SnapshotCodec}). */
package io.balsa.statemachine.internal.snapshot;
