/** The threads on which groups run an application's code, which may block. Begin with {@link io.balsa.raft.workers.StateThreads}. Not exported. */
package io.balsa.raft.workers;
