/** How servers identify and reach each other: addresses, identities, the marks of data directories, and limits. */
package io.balsa.raft.internal.peers;
