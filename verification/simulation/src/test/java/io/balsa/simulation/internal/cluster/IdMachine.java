package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.CounterMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** The state of a group with sessions, which remembers the highest ID that a leader has handed out. */
class IdMachine implements StateMachine {
    /**
     * A command, which is also its own result.
     *
     * @param number unique in a run, and growing with the calls
     * @param fencingToken 0 for a command that is not bound to a leadership
     */
    record Command(long number, long process, long fencingToken, long id) {
        byte[] encode() {
            return ByteBuffer.allocate(4 * Long.BYTES)
                    .putLong(number)
                    .putLong(process)
                    .putLong(fencingToken)
                    .putLong(id)
                    .array();
        }

        static Command decode(byte[] bytes) {
            ByteBuffer fields = ByteBuffer.wrap(bytes);
            return new Command(fields.getLong(), fields.getLong(), fields.getLong(), fields.getLong());
        }
    }

    private final GroupSessions sessions = new GroupSessions();
    private long index;
    private long lastId;

    long lastId() {
        return lastId;
    }

    @Override
    public byte[] apply(LogEntry entry) {
        index = entry.index();
        GroupSessions.Step step = sessions.take(entry);
        if (step.entry().type() == EntryType.COMMAND) {
            lastId = Math.max(lastId, Command.decode(step.entry().payload()).id());
        }
        return sessions.respond(step, step.entry().payload());
    }

    /** The echo says that the group has sessions. */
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
        return new Cut(index, lastId, sessions.toBytes());
    }

    @Override
    public void restore(InputStream input) throws IOException {
        DataInputStream rest = new DataInputStream(sessions.restore(input));
        index = rest.readLong();
        lastId = rest.readLong();
        // Only the end of the stream shows that the whole file is intact.
        rest.transferTo(OutputStream.nullOutputStream());
    }

    private record Cut(long index, long lastId, byte[] sessions) implements Snapshot {
        @Override
        public void writeTo(OutputStream output) throws IOException {
            output.write(sessions);
            output.write(CounterMachine.bytes(index));
            output.write(CounterMachine.bytes(lastId));
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }
}
