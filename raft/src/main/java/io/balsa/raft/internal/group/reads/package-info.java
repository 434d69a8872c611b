/**
 * Runs an application's functions on its replica of the state, for {@code RaftGroup.read} and for the queries of remote
 * clients. Begin with {@link io.balsa.raft.internal.group.reads.FunctionReads}. Not exported.
 */
package io.balsa.raft.internal.group.reads;
