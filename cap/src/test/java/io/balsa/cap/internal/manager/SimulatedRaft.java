package io.balsa.cap.internal.manager;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.LogReader;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A Raft server in simulated time, whose state is a set of numbers. It never crashes, and its disk is as quick as its memory. */
final class SimulatedRaft implements LogReader {
    private static final long HEARTBEAT_MILLIS = 100;
    private static final long ELECTION_TIMEOUT_MILLIS = 500;

    private final List<LogEntry> log = new ArrayList<>();
    private final Set<Integer> numbers = new TreeSet<>();
    private final Consumer<Message> network;
    private final RaftCore core;
    private long appliedIndex;
    private long lastRequest;
    /** What to do with the numbers when a request is done. */
    private final Map<Long, Consumer<Set<Integer>>> requests = new HashMap<>();
    /** Requests by the entry that must be applied first. */
    private final TreeMap<Long, List<Long>> waiting = new TreeMap<>();

    private final Map<Long, Long> termsOfWrites = new HashMap<>();

    SimulatedRaft(NodeId self, List<NodeId> members, long seed, Consumer<Message> network) {
        this.network = network;
        core = new RaftCore(
                CoreOptions.of(self, members, HEARTBEAT_MILLIS, ELECTION_TIMEOUT_MILLIS, seed),
                HardState.INITIAL,
                Optional.empty(),
                this);
        carryOut();
    }

    Optional<NodeId> leader() {
        return core.leader();
    }

    /** All that was applied here. */
    Set<Integer> numbers() {
        return numbers;
    }

    void tick(long millis) {
        step(new Input.Tick(millis));
    }

    void receive(Message message) {
        step(new Input.Receive(message));
    }

    /** Adds a number. Nothing is heard of it again if this server does not lead. */
    void write(int number, Consumer<Set<Integer>> done) {
        requests.put(++lastRequest, done);
        step(new Input.Propose(
                lastRequest,
                EntryType.COMMAND,
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array()));
    }

    /** Reads all numbers, with what was written before. Nothing is heard of it again if this server does not lead. */
    void read(Consumer<Set<Integer>> done) {
        requests.put(++lastRequest, done);
        step(new Input.ReadIndex(lastRequest));
    }

    private void step(Input input) {
        core.step(input);
        carryOut();
    }

    private void carryOut() {
        while (core.hasReady()) {
            Ready ready = core.ready();
            ready.messages().forEach(network);
            ready.messagesAfterHardState().forEach(network);
            ready.append().ifPresent(append -> {
                log.subList((int) append.entries().get(0).index() - 1, log.size())
                        .clear();
                log.addAll(append.entries());
            });
            for (Ready.AcceptedProposals accepted : ready.proposals()) {
                await(accepted.firstRequestId(), accepted.firstIndex());
                termsOfWrites.put(accepted.firstRequestId(), accepted.term());
            }
            ready.reads().forEach(read -> await(read.requestId(), read.index()));
            ready.refusals().forEach(refusal -> requests.remove(refusal.requestId()));
            ready.committed().forEach(this::apply);
            answer();
            ready.append().ifPresent(append -> core.step(new Input.Persisted(append.sequence())));
            if (!ready.committed().isEmpty()) {
                core.step(new Input.Applied(appliedIndex));
            }
        }
    }

    private void await(long request, long index) {
        waiting.computeIfAbsent(index, unused -> new ArrayList<>()).add(request);
    }

    private void apply(LogEntry entry) {
        appliedIndex = entry.index();
        if (entry.type() == EntryType.COMMAND) {
            numbers.add(ByteBuffer.wrap(entry.payload()).getInt());
        }
        // The entry of another leader may have taken the place of a write.
        List<Long> here = waiting.getOrDefault(entry.index(), new ArrayList<>());
        here.removeIf(request -> termsOfWrites.getOrDefault(request, entry.term()) != entry.term());
    }

    private void answer() {
        while (!waiting.isEmpty() && waiting.firstKey() <= appliedIndex) {
            for (long request : waiting.pollFirstEntry().getValue()) {
                Consumer<Set<Integer>> done = requests.remove(request);
                if (done != null) {
                    done.accept(Set.copyOf(numbers));
                }
            }
        }
    }

    // ---- the log ---------------------------------------------------------------------------------------------------

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public long lastIndex() {
        return log.size();
    }

    @Override
    public long termAt(long index) {
        return log.get((int) index - 1).term();
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        List<LogEntry> read = new ArrayList<>();
        long bytes = 0;
        for (long index = fromIndex; index <= toIndex; index++) {
            LogEntry entry = log.get((int) index - 1);
            bytes += entry.sizeInBytes();
            if (!read.isEmpty() && bytes > maxBytes) {
                break;
            }
            read.add(entry);
        }
        return read;
    }
}
