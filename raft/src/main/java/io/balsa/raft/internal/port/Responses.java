package io.balsa.raft.internal.port;

import io.balsa.raft.port.ClientResponse;
import java.util.List;

/**
 * Receives the responses to the commands of {@code RaftService.submitAll}: one for each command, in any order, on any
 * thread.
 */
@FunctionalInterface
public interface Responses {
    /**
     * Takes the responses to consecutive commands. Must not block.
     *
     * @param first the position of the first of these commands in their list
     * @param responses at least one; neither side changes the list afterwards
     */
    void take(int first, List<ClientResponse> responses);

    /** The receiver for the commands from a position on, which counts them from 0. */
    default Responses from(int position) {
        return position == 0 ? this : (first, responses) -> take(position + first, responses);
    }
}
