/** How a node writes its log, and why it may be unable to open its data directory. */
package io.balsa.raft.adapter;
