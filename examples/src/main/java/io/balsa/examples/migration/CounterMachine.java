package io.balsa.examples.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Replicates the application's {@link CounterStore}. A command is a client's request ID, a space, and the name of the
 * counter to increment. At each start, pass {@code stateMachine(…)} a new object, which empties the store.
 * Pass {@link #validate} to {@code
 * validator(…)}.
 */
final class CounterMachine implements StateMachine {
    private static final Pattern COMMAND = Pattern.compile("[\\w-]{1,64} [\\w-]{1,64}");

    private final CounterStore store;
    private final SnapshotDirectories snapshots;
    private final RecentRequests requests = new RecentRequests(100_000);

    /** The index of the last entry that was applied, or of the snapshot that was restored since. */
    private long index;

    /** Empties the store, since a member rebuilds it from its snapshot and its log. */
    CounterMachine(CounterStore store, Path scratch) throws IOException {
        this.store = store;
        this.snapshots = new SnapshotDirectories(scratch);
        store.clear();
    }

    /** Keeps commands out of the log on which {@link #apply} would throw, and so halt every member. */
    static void validate(byte[] command) {
        if (!COMMAND.matcher(new String(command, UTF_8)).matches()) {
            throw new IllegalArgumentException("expected a request ID and a counter's name");
        }
    }

    @Override
    public byte[] apply(LogEntry entry) {
        index = entry.index();
        return entry.type() == EntryType.COMMAND ? execute(entry.payload()) : null;
    }

    @Override
    public Snapshot cutSnapshot() {
        return snapshots.cut(index, this::save);
    }

    @Override
    public void restore(InputStream input) throws IOException {
        index = snapshots.restore(input, this::load);
    }

    private byte[] execute(byte[] command) {
        String[] fields = new String(command, UTF_8).split(" ", 2);
        return requests.once(fields[0], () -> encode(store.increment(fields[1])));
    }

    private void save(Path directory) throws IOException {
        store.save(directory);
        requests.save(directory);
    }

    private void load(Path directory) throws IOException {
        store.load(directory);
        requests.load(directory);
    }

    /** Serves {@code RaftGroupClient.query}. A member's own code calls {@code read} or {@code readShared} instead. */
    @Override
    public void read(byte[] query, CompletableFuture<byte[]> reply) {
        reply.complete(encode(store.get(new String(query, UTF_8))));
    }

    @Override
    public long nextDeadlineMillis() {
        return NO_DEADLINE;
    }

    private static byte[] encode(long value) {
        return Long.toString(value).getBytes(UTF_8);
    }
}
