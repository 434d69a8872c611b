/** How the threads of clients survive a full heap, for Balsa's own modules. */
package io.balsa.raft.heap;
