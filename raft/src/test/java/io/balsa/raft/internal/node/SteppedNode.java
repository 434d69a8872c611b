package io.balsa.raft.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** All parts of a node with a heap of 256 MiB, whose turns the test gives on its own thread. The snapshot writer can be held back. */
final class SteppedNode {
    static final NodeId SELF = NodeId.of("n1");
    static final NodeId LEADER = NodeId.of("n2");

    final MemoryBudget budget = MemoryBudget.ofHeap(256 << 20);
    final Machine machine = new Machine();
    final List<Message> sent = new ArrayList<>();
    final NodeMachinery parts;

    /** Whether the snapshot writer gets turns. */
    boolean writes = true;

    private final LogStorage log;
    private final List<Task> tasks = new ArrayList<>();
    private long nowNanos;

    /** A state of any size, which no command changes. */
    static final class Machine implements StateMachine {
        int stateBytes;
        int resultBytes;
        /** What each entry adds to the bytes that an open snapshot retains. */
        long retainedPerEntry;

        Runnable beforeApply = () -> {};
        /** Whether it wraps the failure of a snapshot's stream, as some serializers do. */
        boolean wrapsFailures;

        long writtenBytes;
        int openSnapshots;
        int openSnapshotsAtRestore = -1;
        private long index;

        @Override
        public byte[] apply(LogEntry entry) {
            beforeApply.run();
            index = entry.index();
            return new byte[resultBytes];
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            reply.complete(query);
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            long cutIndex = index;
            openSnapshots++;
            return new Snapshot() {
                @Override
                public long index() {
                    return cutIndex;
                }

                @Override
                public long retainedBytes() {
                    return (index - cutIndex) * retainedPerEntry;
                }

                @Override
                public void writeTo(OutputStream output) throws IOException {
                    try {
                        new DataOutputStream(output).writeLong(cutIndex);
                        output.write(new byte[stateBytes]);
                    } catch (IOException failure) {
                        if (wrapsFailures) {
                            throw new IllegalStateException(failure);
                        }
                        throw failure;
                    }
                    writtenBytes += stateBytes;
                }

                @Override
                public void close() {
                    openSnapshots--;
                }
            };
        }

        @Override
        public void restore(InputStream input) throws IOException {
            openSnapshotsAtRestore = openSnapshots;
            index = new DataInputStream(input).readLong();
            input.transferTo(OutputStream.nullOutputStream());
        }
    }

    private SteppedNode(CompactionPolicy policy, LogStorage log, SnapshotStorage snapshots, List<NodeId> voters) {
        this.log = log;
        NodeDescription node = new NodeDescription(SELF);
        node.configuration = Configuration.of(voters);
        node.log = log;
        node.hardStates = new MemoryHardStateStorage();
        node.hardStates.save(new HardState(log.lastIndex() == 0 ? 0 : log.termAt(log.lastIndex()), Optional.empty()));
        node.snapshots = Optional.of(snapshots);
        node.transport = new RecordingTransport(sent);
        node.stateMachine = machine;
        node.clock = () -> nowNanos;
        node.options = RaftOptions.builder().compaction(policy).seed(1).build();
        node.memory = Optional.of(budget);
        node.executor = Runnable::run;
        node.taskRunner = name -> new Slot();
        parts = new NodeMachinery(node, new NodeLife(SELF, Runnable::run, true), exclusion -> {});
        parts.tasks.start(failure -> {});
    }

    /** The only voter of its group. */
    static SteppedNode leader(CompactionPolicy policy, LogStorage log, SnapshotStorage snapshots) {
        SteppedNode node = new SteppedNode(policy, log, snapshots, List.of(SELF));
        while (!node.leads()) {
            node.pass(50);
        }
        return node;
    }

    /** A node whose leader is the test. */
    static SteppedNode follower(CompactionPolicy policy, LogStorage log, SnapshotStorage snapshots) {
        return new SteppedNode(policy, log, snapshots, List.of(SELF, LEADER));
    }

    boolean leads() {
        return parts.driver.observed().role() == Role.LEADER;
    }

    /** Moves the clock, and gives turns. */
    void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        run();
    }

    /** Gives one turn to the snapshot writer alone. */
    void writeOnce() {
        parts.snapshotWriter.orElseThrow().doWork();
    }

    /** Gives turns until no task has work. */
    void run() {
        int work;
        do {
            work = 0;
            for (Task task : tasks) {
                work += writes || !(task instanceof SnapshotWriter) ? task.doWork() : 0;
            }
        } while (work > 0);
    }

    CompletableFuture<ClientResponse> submit(byte[] command, boolean isUpkeep) {
        return parts.admission.admit(new ClientRequest.Propose(command, isUpkeep));
    }

    /** Proposes a command, and returns the response; null if there is none yet. */
    ClientResponse propose(byte[] command, boolean isUpkeep) {
        CompletableFuture<ClientResponse> response = submit(command, isUpkeep);
        pass(2);
        return response.getNow(null);
    }

    /** Sends the entry after the last one of the log, as a leader that has committed it with other followers. */
    void replicate(byte[] command) {
        long last = log.lastIndex();
        List<LogEntry> entries = List.of(new LogEntry(last + 1, 1, EntryType.COMMAND, 0, command));
        parts.driver.receive(
                new Message.AppendEntries(LEADER, SELF, 1, last, last == 0 ? 0 : 1, entries, last + 1, last, 1));
        run();
    }

    /** Sends a heartbeat that fits the end of the log. */
    void heartbeat() {
        long last = log.lastIndex();
        parts.driver.receive(new Message.AppendEntries(LEADER, SELF, 1, last, 1, List.of(), last, last, 1));
        run();
    }

    /** Announces a snapshot that the storage has received completely. */
    void install(SnapshotDescription snapshot) {
        parts.driver.receive(new Message.InstallSnapshot(LEADER, SELF, 1, snapshot, 0, new byte[0], 0));
        run();
    }

    /** The size of the whole log. */
    long logBytes() {
        return log.sizeInBytes(1, Long.MAX_VALUE);
    }

    private final class Slot implements TaskSlot {
        @Override
        public void start(Task task, Consumer<Throwable> onFailure) {
            tasks.add(task);
            task.onStart();
        }

        @Override
        public void signal() {
            // The test gives the turns.
        }

        @Override
        public void stop() {
            // There is no thread.
        }

        @Override
        public boolean join(long millis) {
            return true;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }
}
