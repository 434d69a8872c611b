package io.balsa.raft.port;

/**
 * The connections on a server's client port.
 *
 * @param open how many are open now. Operators have a reserve, so it may exceed {@code max}
 * @param max the limit for clients
 * @param rejected how many the limit has rejected since the server started
 */
public record ConnectionCounts(int open, int max, long rejected) {
    /** Whether the server rejects new clients now. */
    public boolean isFull() {
        return open >= max;
    }
}
