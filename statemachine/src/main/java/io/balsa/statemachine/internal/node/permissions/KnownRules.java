package io.balsa.statemachine.internal.node.permissions;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The rights of users as this node knows them.
 *
 * <p>A node that starts has the state of its last snapshot, until the leader tells it more. So it may know no users yet, or former rights.
 * The file {@code has-users} in the data directory says that the cluster has users. With this file, a node trusts its rules only after a
 * strong read, which needs a leader. Thread-safe.
 */
public final class KnownRules {
    private static final Log LOG = Log.of(KnownRules.class);

    private static final String FILE = "has-users";
    private static final long CONFIRMATION_MILLIS = 2_000;
    private static final byte[] ANY_QUERY = Query.newBuilder()
            .setVersion(FormatVersions.QUERY)
            .setGetSession(GetSession.getDefaultInstance())
            .build()
            .toByteArray();

    private final RaftService node;
    private final Optional<Path> file;
    private volatile AccessRules present = AccessRules.OPEN;
    private volatile boolean areCurrent;
    private volatile boolean areConfirmed;

    /**
     * @param node serves strong reads
     * @param directory for the file; empty for a node that keeps everything in memory
     */
    public KnownRules(RaftService node, Optional<Path> directory) {
        this.node = node;
        this.file = directory.map(there -> there.resolve(FILE));
        this.areCurrent = file.isEmpty() || Files.notExists(file.get());
    }

    /** Called by the state machine after each change. */
    public void changed(AccessRules rules) {
        boolean wasOpen = present.isOpen();
        present = rules;
        if (wasOpen != rules.isOpen()) {
            file.ifPresent(this::remember);
        }
    }

    private synchronized void remember(Path there) {
        boolean hasUsers = !present.isOpen();
        try {
            if (!hasUsers) {
                Files.deleteIfExists(there);
            } else if (Files.notExists(there)) {
                PrivateFiles.create(there);
            }
        } catch (IOException e) {
            LOG.warn("{} can't be {}: {}", there, hasUsers ? "created" : "deleted", e.toString());
        }
    }

    /** The rules after the last entry that this node has applied. */
    AccessRules present() {
        return present;
    }

    /** Whether the node has learned the rules from a leader since it started, or never knew of users. */
    boolean areCurrent() {
        return areCurrent;
    }

    /**
     * Whether a leader has confirmed the rules since this node started. A node that never knew of users may have missed the first one, because
     * it was down, is new or has lost its disk. Its own state is as old as its rules, but that of other nodes is newer.
     */
    boolean areConfirmed() {
        return areConfirmed;
    }

    /** Whether the cluster has users, or had them when this node last ran. */
    public boolean hasUsers() {
        return !present.isOpen() || !areCurrent;
    }

    /**
     * Waits until this node has applied every change that was acknowledged before this call.
     *
     * @return completes with false if there is no leader that could tell
     */
    CompletableFuture<Boolean> refresh() {
        return node.submit(new ClientRequest.Read(
                        ReadConsistency.LINEARIZABLE,
                        0,
                        ANY_QUERY,
                        CONFIRMATION_MILLIS,
                        RequestTrace.NONE,
                        Watcher.NONE,
                        true))
                .thenApply(response -> {
                    boolean isFresh = response instanceof ClientResponse.Answer;
                    if (isFresh && !areConfirmed) {
                        areCurrent = true;
                        areConfirmed = true;
                        // The last user may have been removed before the restart.
                        file.ifPresent(this::remember);
                    }
                    return isFresh;
                });
    }
}
