package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.network.proto.Hello;
import java.util.Set;

/**
 * The list with which a server was started.
 *
 * @param names of the voters in it
 * @param isFollowed whether the membership follows the lists, so that the server joins a cluster that exists without it
 */
public record NodeList(Set<String> names, boolean isFollowed) {
    static final NodeList UNKNOWN = new NodeList(Set.of(), false);

    /** Completes a handshake. Only a bootstrap needs the list. */
    Hello addTo(Hello.Builder hello) {
        return (hello.getFounding() ? hello.addAllListed(names).setMayJoin(isFollowed) : hello).build();
    }
}
