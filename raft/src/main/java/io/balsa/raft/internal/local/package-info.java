/** Nodes within one JVM whose links can be cut, for the test kit. Begin with {@link LocalNodes}. */
package io.balsa.raft.internal.local;
