package io.balsa.raft;

/**
 * A state that answers the queries of a {@link RaftGroupClient}, which can't send it a function. A {@link ReplicatedState} or {@link
 * io.balsa.raft.port.DiskState} implements this too.
 */
public interface Queryable {
    /**
     * Answers a query, under the same rules as a function of {@link RaftGroup#read}: it must not change the state, and should be quick.
     *
     * @param query at most 1 MiB, unless the options say otherwise
     * @return the response; null counts as empty
     * @throws Exception to reject the query. The client gets a {@link io.balsa.raft.client.MalformedRequestException} with its message, and the member goes on
     */
    byte[] query(byte[] query) throws Exception;
}
