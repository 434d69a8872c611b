/** Nodes and clients that are killed or replaced, whose disks fail, or that run out of memory, files or threads. */
package io.balsa.server.faults;
