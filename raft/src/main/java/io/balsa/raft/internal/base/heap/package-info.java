/**
 * How the threads of clients survive a full heap, how groups share it, and how Agrona's tables grow in it, for Balsa's
 * own modules.
 */
package io.balsa.raft.internal.base.heap;
