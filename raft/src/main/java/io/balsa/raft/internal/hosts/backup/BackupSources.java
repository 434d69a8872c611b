package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.hosts.backup.BackupTransfer.NotSentException;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** The order in which nodes are asked for a backup. A leader whose snapshot may pause its state comes last. */
public final class BackupSources {
    private final boolean isPlaintextUnasked;
    private final Queue<HostAndPort> unseen;
    private final Queue<HostAndPort> leaders = new ArrayDeque<>();
    private HostAndPort current;
    private boolean wasDeferred;

    /** @param isPlaintextUnasked whether the backup has no key, and the caller has not asked for plaintext */
    public BackupSources(List<HostAndPort> addresses, boolean isPlaintextUnasked) {
        this.unseen = new ArrayDeque<>(addresses);
        this.isPlaintextUnasked = isPlaintextUnasked;
    }

    public boolean hasNext() {
        return !unseen.isEmpty() || !leaders.isEmpty();
    }

    public HostAndPort next() {
        wasDeferred = unseen.isEmpty();
        current = (wasDeferred ? leaders : unseen).remove();
        return current;
    }

    /**
     * Whether the node of {@link #next} should send the backup now. Otherwise it comes again.
     *
     * @param sparesLeader whether a snapshot may pause the state of this node
     * @throws PlaintextBackupException if its data would leave it as plaintext unasked
     * @throws NotSentException if it is too old to say whether that is so
     */
    public boolean accepts(ClientResponse.Status node, boolean sparesLeader) throws NotSentException {
        if (isPlaintextUnasked && node.encrypts().isEmpty()) {
            throw new NotSentException("this node runs a version of Balsa that does not say whether it encrypts its"
                    + " data; upgrade it, or pass --key-file KEY or --plaintext to balsa backup save");
        }
        if (isPlaintextUnasked && node.encrypts().orElseThrow()) {
            throw new PlaintextBackupException(node.status().id());
        }
        if (!wasDeferred && sparesLeader && node.status().role() == Role.LEADER) {
            leaders.add(current);
            return false;
        }
        return true;
    }
}
