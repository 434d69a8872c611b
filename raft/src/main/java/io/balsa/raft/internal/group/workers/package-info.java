/**
 * The threads on which groups run an application's code, which may block. Begin with {@link StateThreads}. Not
 * exported.
 */
package io.balsa.raft.internal.group.workers;
