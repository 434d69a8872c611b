/**
 * What surrounds an application's state: what a node must know of it ({@code hosted}), the {@code sessions} that filter
 * its commands, and its snapshot in memory or on disk ({@code spill}).
 */
package io.balsa.raft.internal.state;
