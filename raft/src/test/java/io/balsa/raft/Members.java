package io.balsa.raft;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.node.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Free addresses for the members of a group on this machine. */
final class Members {
    final Map<String, String> addresses = new TreeMap<>();

    Members(String... ids) {
        for (String id : ids) {
            addresses.put(id, "127.0.0.1:" + LocalPorts.free());
        }
    }

    /** A builder for a member whose data is below a directory. */
    RaftGroup.Builder<Void> builder(String id, Path data) {
        return addTo(RaftGroup.builder(id)).dataDirectory(data.resolve(id)).options(Members::keepLeader);
    }

    /** Like {@link #builder}, for a member that closes at once, instead of waiting for a successor that is closed already. */
    RaftGroup.Builder<Void> withoutHandover(String id, Path data) {
        return builder(id, data).options(raft -> keepLeader(raft).handoverTimeout(Duration.ZERO));
    }

    /**
     * Lets a leader keep its leadership although a busy machine or disk delays it for seconds. The founders of a group
     * still elect the first one at once.
     */
    static RaftOptions.Builder keepLeader(RaftOptions.Builder options) {
        return options.electionTimeout(Duration.ofSeconds(5));
    }

    <B extends GroupDescription<B>> B addTo(B builder) {
        addresses.forEach(builder::member);
        return builder;
    }
}
