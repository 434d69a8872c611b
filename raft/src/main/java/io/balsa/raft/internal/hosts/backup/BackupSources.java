package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The order in which nodes are asked for a backup. Two kinds of node are deferred: one that does not say whether it
 * encrypts, since another may say so, and last a leader whose snapshot may pause its state.
 */
public final class BackupSources {
    private final boolean isPlaintextUnasked;
    private final Queue<HostAndPort> unseen;
    private final Queue<HostAndPort> silent = new ArrayDeque<>();
    private final Queue<HostAndPort> leaders = new ArrayDeque<>();
    private HostAndPort current;
    private boolean wasDeferred;

    /** Whether some node has said that it does not encrypt. */
    private boolean hasSeenPlaintext;

    /** @param isPlaintextUnasked whether the backup has no key, and the caller has not asked for plaintext */
    public BackupSources(List<HostAndPort> addresses, boolean isPlaintextUnasked) {
        this.unseen = new ArrayDeque<>(addresses);
        this.isPlaintextUnasked = isPlaintextUnasked;
    }

    public boolean hasNext() {
        return !unseen.isEmpty() || !silent.isEmpty() || !leaders.isEmpty();
    }

    public HostAndPort next() {
        wasDeferred = unseen.isEmpty();
        current = (!wasDeferred ? unseen : silent.isEmpty() ? leaders : silent).remove();
        return current;
    }

    /**
     * Whether the node of {@link #next} should send the backup now. Otherwise it comes again.
     *
     * @param sparesLeader whether a snapshot may pause the state of this node
     * @throws PlaintextBackupException if its data would leave it as plaintext unasked
     */
    public boolean accepts(ClientResponse.Status node, boolean sparesLeader) {
        if (isPlaintextUnasked && node.encrypts().orElse(false)) {
            throw new PlaintextBackupException(node.status().id());
        }
        hasSeenPlaintext |= node.encrypts().isPresent();
        if (wasDeferred) {
            return true;
        } else if (sparesLeader && node.status().role() == Role.LEADER) {
            leaders.add(current);
            return false;
        } else if (mayExposeData()) {
            silent.add(current);
            return false;
        }
        return true;
    }

    /** Whether the backup is in plaintext unasked, and no node has said so far whether it encrypts. */
    public boolean mayExposeData() {
        return isPlaintextUnasked && !hasSeenPlaintext;
    }
}
