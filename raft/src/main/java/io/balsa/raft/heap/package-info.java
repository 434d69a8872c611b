/** How the threads of clients survive a full heap, and how groups share it, for Balsa's own modules. */
package io.balsa.raft.heap;
