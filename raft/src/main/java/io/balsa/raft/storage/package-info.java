/** The keys that encrypt a node's log and snapshots. */
package io.balsa.raft.storage;
