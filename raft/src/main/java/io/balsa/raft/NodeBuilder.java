package io.balsa.raft;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.group.settings.NodeBuilderAccess;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings that every kind of node has: its members, its data and its security. The builders of {@link RaftGroup},
 * {@link RaftGroups} and {@code CoordinationNode} extend this class; applications don't. Not thread-safe.
 *
 * @param <B> the builder itself
 */
public abstract class NodeBuilder<B extends NodeBuilder<B>> {
    static {
        NodeBuilderAccess.install(builder -> builder.settings);
    }

    final NodeSettings settings;

    /** For Balsa's own builders. */
    protected NodeBuilder(String nodeId, String defaultClusterId) {
        this.settings = new NodeSettings(nodeId, defaultClusterId);
    }

    // Each builder names itself as B.
    @SuppressWarnings("unchecked")
    final B self() {
        return (B) this;
    }

    /**
     * Adds a member. Call it once for each member, also for this node. All members must get the same list.
     *
     * <p>At the first start, these are the initial members. Later, the data of the node say who the members are, and
     * this list only where to find them. If it differs, the node logs a warning with the way to change the members,
     * unless it has set {@code followMemberList()}.
     *
     * @param address {@code host:port} where the other members reach it. A group needs no other port
     * @throws IllegalArgumentException if the member was already added with another address
     */
    public B member(String nodeId, String address) {
        settings.addMember(nodeId, address);
        return self();
    }

    /**
     * Sets the metadata of a listed member, which the node's {@code metadata()} and the operators' tools show. It is
     * not replicated, so give every node that of all members. With the key {@code zone}, health warns if the loss of
     * one zone would cost the quorum.
     */
    public B metadata(String nodeId, Map<String, String> metadata) {
        settings.setMetadata(nodeId, metadata);
        return self();
    }

    /** The directory for the data that must survive a restart. It is created if it does not exist. */
    public B dataDirectory(Path directory) {
        settings.keepIn(directory);
        return self();
    }

    /**
     * How the node writes the log in its {@link #dataDirectory}. Each kind reads the logs of the others, so it may
     * change at each start, and differ between members. The groups of a {@link RaftGroups} share one log. Default:
     * {@link LogStorageKind#SEGMENT}.
     *
     * <p>A start that can't work fails before it touches a file: with an {@link IllegalArgumentException} if a group
     * combines another kind with {@link #inMemory}; for {@link LogStorageKind#CHRONICLE}, with an {@link
     * IllegalStateException} that names the missing dependency or JVM flags, or with a {@link
     * io.balsa.raft.adapter.DataDirectoryException} on a system other than Linux.
     */
    public B logStorage(LogStorageKind kind) {
        settings.logStorage = Objects.requireNonNull(kind, "kind");
        return self();
    }

    /** Keeps everything in memory, for tests. After a restart, such a node has lost its votes and its log. */
    public B inMemory() {
        settings.keepIn(NodeMemory::new);
        return self();
    }

    /**
     * The name of the cluster. All members must have the same one, and it must not change while the data exists.
     * Members refuse connections from another cluster. If several applications run on the same machines, give each its
     * own name: then a wrong address does no harm. Default: {@code raft-group} for a {@link RaftGroup}, {@code
     * raft-groups} for {@link RaftGroups}, and {@code balsa} for a {@code CoordinationNode}.
     */
    public B clusterId(String newClusterId) {
        settings.clusterId = Objects.requireNonNull(newClusterId, "clusterId");
        return self();
    }

    /** The host on which the node listens, for example {@code 0.0.0.0}. Default: the host of its member address. */
    public B listenHost(String host) {
        settings.listenHost = Objects.requireNonNull(host, "host");
        return self();
    }

    /**
     * How many clients may connect to this node. Further ones are rejected; operators and other members have a reserve.
     * Default: as many as fit into the memory budget. The node lowers the number to what the process's limit of open
     * files allows.
     *
     * @throws IllegalArgumentException if it is less than 1
     */
    public B maxConnections(int max) {
        if (max < 1) {
            throw new IllegalArgumentException("the limit of client connections must be at least 1, not " + max);
        }
        settings.maxConnections = OptionalInt.of(max);
        return self();
    }

    /**
     * Encrypts all connections by TLS, and demands a certificate of each member. All members and clients need it,
     * usually as {@link TlsOptions#clusterKey}. Default: plain text, which is allowed only on loopback, or with {@link
     * #insecure()}. The start fails with a {@link io.balsa.raft.tls.TlsFileException} if a file can't be used.
     */
    public B tls(TlsOptions options) {
        settings.security.tls = Optional.of(options);
        return self();
    }

    /**
     * Lets the node listen beyond loopback without {@link #tls}, where anyone who reaches it can read and change
     * everything. Without either, such a node refuses to start. The environment variable {@code BALSA_INSECURE=true}
     * does the same.
     */
    public B insecure() {
        return insecure(InsecureMode.OPEN);
    }

    /**
     * Like {@link #insecure()}; or, together with {@link #tls}, one of the steps by which a running cluster moves from
     * plain text to TLS.
     */
    public B insecure(InsecureMode mode) {
        settings.security.insecure = Optional.of(mode);
        return self();
    }

    /**
     * Lets certificates of your own CA count as those of nodes if they are valid for servers, and have one of these as
     * their common name or as a host. Those with this node's own subject, or with a member's ID or host, always count.
     * A wildcard that covers a member's host counts only if it is listed here, or this node's own certificate has it.
     * A cluster key needs no names.
     */
    public B nodeNames(String... names) {
        settings.security.addNodeNames(List.of(names));
        return self();
    }

    /**
     * Encrypts commands and snapshots in the data directory. Default: plain text. It may change at each start: new data needs the current key,
     * and the keys of older data must be given too. Each member may have keys of its own.
     */
    public B encryption(EncryptionKeys keys) {
        settings.encryption = Objects.requireNonNull(keys, "keys");
        return self();
    }

    /**
     * Like {@link #encryption(EncryptionKeys)}, with the keys as text.
     *
     * @param key encrypts new data: 64 hexadecimal digits, as {@code openssl rand -hex 32} prints them
     * @param earlierKeys those that older data may still need
     * @throws IllegalArgumentException if a key is malformed or given twice
     */
    public B encryption(String key, String... earlierKeys) {
        return encryption(EncryptionKeys.parse(key, earlierKeys));
    }

    /**
     * Makes the node wait until an existing group or cluster adds it as a learner; see {@link RaftGroup#changeMembers}.
     * Add the existing members and this node with {@link #member}. It has no effect on a group of which the node has
     * data. With {@link RaftGroups}, it still applies to all other groups.
     */
    public B join() {
        settings.joining = true;
        return self();
    }

    /**
     * Allows a new group or cluster to begin without another member, because that member will never start. Otherwise it
     * begins when all its members have met once; later, a majority is enough. Set this on each of the other members.
     *
     * <p>Dangerous: if the absent member has data of this group, or runs where this node can't reach it, a second,
     * empty group begins beside the old one, and the old state is lost. From then on the group rejects that member:
     * remove it, and add it with another name. This setting has no effect on a node that has data.
     *
     * @throws IllegalArgumentException if it is this node itself
     */
    public B unsafeFoundWithout(String nodeId) {
        settings.foundWithout(nodeId);
        return self();
    }
}
