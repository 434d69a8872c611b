package io.balsa.raft;

import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.tls.TlsOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * The settings of a node that takes part in one group or in many.
 *
 * @param <B> the builder itself
 */
abstract class GroupDescription<B extends GroupDescription<B>> extends NodeBuilder<B> {
    GroupDescription(String nodeId, String defaultClusterId) {
        super(nodeId, defaultClusterId);
    }

    abstract GroupSettings description();

    /**
     * The timeout for connecting to another member, and for the handshake. Default: 2 s and 5 s.
     *
     * @throws IllegalArgumentException if it is less than 1 ms, or more than 10 minutes
     */
    public B rpcTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofMinutes(10)) > 0) {
            throw new IllegalArgumentException("the RPC timeout must be from 1 ms to 10 minutes, not " + timeout);
        }
        description().transportLimits = description()
                .transportLimits
                .withConnectTimeoutMillis(timeout.toMillis())
                .withHandshakeTimeoutMillis(timeout.toMillis());
        return self();
    }

    /**
     * With {@link #tls}, lets a {@link RaftGroupClient} connect with a client certificate of the CA. It may propose and query, but not change the
     * members or the leader, take a backup, or act as a member. Default: every connection needs a certificate like those of the members.
     *
     * <p>A file from {@code balsa key client} has such a certificate. Together with {@link
     * TlsOptions#withAnonymousClients}, a client needs none, which beyond loopback also takes {@link #insecure()}.
     */
    public B acceptClientCertificates() {
        settings.security.clientsAmongNodes = true;
        return self();
    }

    /**
     * Says that every call to the state, and every function that reads it, takes microseconds and never blocks. They then run on the node's own
     * thread or on the reading one, which saves two thread switches per call. Default: other threads call the state.
     *
     * <p>A call that is slow nevertheless delays heartbeats and votes, with {@link RaftGroups} also those of other groups, and can cause an election.
     */
    public B quickState() {
        description().hasQuickState = true;
        return self();
    }

    /**
     * Takes no snapshot when a member closes, so its next start replays all commands since the latest regular one. By
     * default, a state in memory that has changed is saved then, within 10 s for all groups of a host, so that a new
     * build does not apply those commands again. A typed state still takes the snapshots of its seals.
     *
     * <p>This is also the way back from a snapshot that this build can't read. The member then sets it aside, warns,
     * and replays the log into a new object, if the log reaches back to a readable snapshot or to its first entry. A
     * {@code StateMachine} exists only once, so its start fails one more time, and the next one replays the log.
     */
    public B withoutSnapshotOnClose() {
        settings.snapshotsOnClose = false;
        return self();
    }

    /**
     * Declares the version of the application, for {@link RaftGroup#lowestApplicationVersion}. Raise it when the state learns a new command.
     *
     * @param version at least 0, which is the default
     */
    public B applicationVersion(int version) {
        if (version < 0) {
            throw new IllegalArgumentException("the application version must be at least 0, not " + version);
        }
        description().applicationVersion = version;
        return self();
    }

    /**
     * The timeout of calls that have none of their own. It includes the wait for a leader. A slow link that is moving data extends it by up to
     * 2 minutes. Default: 10 s.
     */
    public B requestTimeout(Duration timeout) {
        description().requestTimeout = GroupSettings.checkedTimeout(timeout);
        return self();
    }

    /**
     * Completes futures and calls listeners. Default: a few threads of the node, on which your code may block.
     *
     * <p>With {@code Runnable::run}, your code runs on the threads of the node, or on the thread that calls it. It must not block there, not even in
     * {@code join}: the node would stop until it returns. {@link RaftGroup.Builder#quickContinuations} does not have this danger.
     */
    public B executor(Executor newExecutor) {
        description().executor = Optional.of(new RetryingExecutor(newExecutor));
        return self();
    }

    /**
     * Changes the options of Raft, such as timeouts and the interval of snapshots. The default values suit most uses.
     */
    public B options(UnaryOperator<RaftOptions.Builder> change) {
        description().options = Objects.requireNonNull(change, "change");
        return self();
    }
}
