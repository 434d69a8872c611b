/**
 * How Balsa starts threads once it runs, for its own modules. The application may take all threads that the process is
 * allowed, so a thread that can't start delays work, and never drops it. Begin with
 * {@link io.balsa.raft.internal.platform.pools.ThreadShortage}.
 */
package io.balsa.raft.internal.platform.pools;
