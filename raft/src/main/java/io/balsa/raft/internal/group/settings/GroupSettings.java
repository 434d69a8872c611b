package io.balsa.raft.internal.group.settings;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.group.workers.WorkerPool;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.TaskLoop;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.storage.log.LogKinds;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What the builder of a node that takes part in one group or in many has collected. The builder explains each setting.
 */
public abstract class GroupSettings {
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    public final NodeId id;
    public final NodeSettings node;
    public Duration requestTimeout = REQUEST_TIMEOUT;
    public boolean hasQuickState;
    public int applicationVersion;
    public TransportLimits transportLimits = TransportLimits.DEFAULT;
    /** Gets the name of the group and a command. */
    public Optional<BiConsumer<String, byte[]>> validator = Optional.empty();

    /** By the name of a group: up to which index a typed state keeps the outcomes of this build. */
    public final Map<String, Long> acceptedIndexes = new HashMap<>();

    public Optional<Executor> executor = Optional.empty();
    public UnaryOperator<RaftOptions.Builder> options = UnaryOperator.identity();

    protected GroupSettings(NodeSettings node) {
        this.node = node;
        this.id = node.id;
        node.withRemedy = failure ->
                withRemedy(failure, "restore a backup; or, while a majority of the members is intact, " + wayOut());
    }

    /** This node's member of a group, in messages. */
    public abstract String nameOf(String group);

    /** The call of the builder that accepts the changed outcomes of a group up to an index. */
    public String acceptance(String group, long index) {
        return "acceptChangedOutcomes(\"" + group + "\", " + index + ")";
    }

    /** Notes that call. */
    public void accept(String group, long throughIndex) {
        if (throughIndex < 0) {
            throw new IllegalArgumentException("the index of accepted outcomes must not be negative: " + throughIndex);
        }
        acceptedIndexes.put(Objects.requireNonNull(group, "group"), throughIndex);
    }

    /** What to do if the data of a member is corrupt. */
    public abstract String wayOut();

    /** Adds the remedy to a failure that is about the data. A full disk, a missing key or a denied permission is no reason to give that up. */
    public static RuntimeException withRemedy(RuntimeException failure, String remedy) {
        if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof DiskFullException || cause instanceof AccessDeniedException)) {
            return failure;
        }
        String message = failure.getMessage() + ". If the data is corrupt or lost, " + remedy;
        if (failure instanceof DataDirectoryException directory
                && (directory.reason() == Reason.DAMAGED || directory.reason() == Reason.OTHER_LOG)) {
            return new DataDirectoryException(directory.reason(), message, failure);
        }
        return failure instanceof StorageException ? new StorageException(message, failure) : failure;
    }

    public static Duration checkedTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("the request timeout must be at least 1 ms, not " + timeout);
        }
        return timeout;
    }

    /** Checks the settings before anything is opened, and returns the addresses of the members. */
    public Map<NodeId, HostAndPort> checkedMembers() {
        Map<NodeId, HostAndPort> members = node.checkedMembers();
        if (node.dataDirectory().isEmpty() && node.logStorage != LogStorageKind.SEGMENT) {
            throw new IllegalArgumentException("node '" + id + "' keeps its log in memory, so it can't use logStorage("
                    + node.logStorage + "); remove that, or replace inMemory() by dataDirectory(…)");
        }
        LogKinds.requireAvailable(node.logStorage);
        return members;
    }

    /** See {@link io.balsa.raft.internal.assembly.NodeSecurity#open}. */
    public Tls openTls(Map<NodeId, HostAndPort> members) {
        return node.security.open(node, members.get(id), List.of());
    }

    /** Adds the RPC timeout to the limits of a connection on which this node is a client of another. */
    public ServiceConnectionLimits connectionLimits(ServiceConnectionLimits limits, ClientPurpose purpose) {
        return new ServiceConnectionLimits(
                limits.maxFrameBytes(),
                limits.requestTimeoutMillis(),
                transportLimits.connectTimeoutMillis(),
                transportLimits.handshakeTimeoutMillis(),
                limits.keepAliveMillis(),
                limits.retryMillis(),
                purpose);
    }

    /** The application's executor. By default, threads that end with these parts. */
    public Executor callbacks(OpenParts parts) {
        return executor.orElseGet(() -> {
            WorkerPool threads = new WorkerPool(id.value());
            parts.keep("callbacks", threads::close);
            return threads;
        });
    }

    /**
     * Completes the futures of calls. An executor of the application gets each answer as a task of its own.
     *
     * @param beforeSync runs an action before the network thread syncs a log; may do nothing
     */
    public Executor answers(NetworkThreads threads, Consumer<Runnable> beforeSync, Executor callbacks) {
        if (executor.isPresent()) {
            return callbacks;
        }
        Executor answers = batch -> {
            try {
                callbacks.execute(batch);
            } catch (RejectedExecutionException hasEnded) {
                // Futures must complete after the node was closed too, and a continuation may wait for this thread.
                ApplicationThreads.shared().execute(batch);
            }
        };
        // Each batches the tasks of its own loop, and passes all others on.
        for (TaskLoop loop : threads.taskLoops()) {
            answers = new BatchingExecutor(loop, beforeSync, answers);
        }
        return answers;
    }

    /** Whether the executor of the {@link #answers} is Balsa's pool, which may get many of them as one task. */
    public boolean batchesAnswers() {
        return executor.isEmpty() && !node.quickContinuations;
    }

    /**
     * Applies the application's changes to the default options.
     *
     * @param defaults the options that the application may change
     * @throws IllegalArgumentException if an option is out of its range; the message names it
     */
    public RaftOptions checkedOptions(RaftOptions.Builder defaults) {
        return checkedOptions(defaults, UnaryOperator.identity());
    }

    /**
     * Applies the application's changes for all groups, and then those for one.
     *
     * @param ofGroup changes them further, for one of many groups
     */
    public RaftOptions checkedOptions(RaftOptions.Builder defaults, UnaryOperator<RaftOptions.Builder> ofGroup) {
        return ofGroup.apply(options.apply(defaults)).build();
    }
}
