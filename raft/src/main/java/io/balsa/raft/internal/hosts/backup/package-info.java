/** Saves the backups of running nodes, and restores the groups of a running host. */
package io.balsa.raft.internal.hosts.backup;
