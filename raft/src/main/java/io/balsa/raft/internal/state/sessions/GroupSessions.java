package io.balsa.raft.internal.state.sessions;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.sessions.SessionCommand.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The sessions of a group: executes the commands of each client once and in order (section 6.3 of the thesis). Used by the thread that applies entries.
 *
 * <p>Whether a command is executed depends only on the log, never on a result. A command is skipped only if its client has given it up. So one that
 * its client still retries, and that is not above the last executed number, was executed. Results are just a bounded cache. That is what lets a
 * state on disk skip the commands that it has stored: their results are lost, but the sessions come out the same.
 *
 * <pre>
 * snapshot  magic 8 | number of sessions 4, least recently used first
 * session   id 8 | time of its last use 8 | last executed 8 | acknowledged 8 | number of results 4
 * result    sequence 8 | length 4 | bytes
 * </pre>
 */
public final class GroupSessions {
    // These decide which commands are executed, so all members need the same values.
    static final int MAX_SESSIONS = 4_096;
    static final long MAX_IDLE_MILLIS = TimeUnit.HOURS.toMillis(1);

    static final int MAX_RESULT_BYTES = 16 << 20;
    /** A larger result may not fit a frame. Its client would then retry it until the timeout, and hold up its later commands. */
    static final int MAX_BYTES_OF_ONE = 4 << 20;

    private static final int HEAP_BYTES_PER_RESULT = 64;

    /** An earlier version takes its first half for a newer format of the state. */
    private static final long MAGIC = 0x7F9E_BA15_A5E5_5101L;

    private static final byte[] EMPTY = new byte[0];

    private final Map<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);
    private final ByteBudget results = new ByteBudget(MAX_RESULT_BYTES);
    private boolean isUsed;
    private long skippedEntries;

    private final class Session {
        final DuplicateTable table = new DuplicateTable(results);
        long usedMillis;
        boolean hasEnded;
    }

    /** What an entry means for the application. */
    public static final class Step {
        private final LogEntry entry;
        /** Null for a plain entry, whose result has no envelope. */
        private final Outcome outcome;
        /** Null unless the command is executed now, or was before. */
        private final Session session;

        private final long sequence;

        private Step(LogEntry entry, Outcome outcome, Session session, long sequence) {
            this.entry = entry;
            this.outcome = outcome;
            this.session = session;
            this.sequence = sequence;
        }

        /** The entry without its envelope. It carries only the time unless it has a command to execute. */
        public LogEntry entry() {
            return entry;
        }
    }

    /** Whether the log has had an envelope. */
    public boolean isUsed() {
        return isUsed;
    }

    /** Takes the next entry of the log. Several may be taken before they are {@linkplain #respond responded to}, in the same order. */
    public Step take(LogEntry entry) {
        Step step = stepOf(entry);
        skippedEntries += step.entry.type() == EntryType.COMMAND ? 0 : 1;
        return step;
    }

    /** How many of the entries that were taken had no command to execute, such as duplicates. */
    public long skippedEntries() {
        return skippedEntries;
    }

    private Step stepOf(LogEntry entry) {
        if (entry.type() != EntryType.COMMAND || !SessionCommand.isIn(entry.payload())) {
            return new Step(entry, null, null, 0);
        }
        SessionCommand command = SessionCommand.of(entry.payload());
        expire(entry.timeMillis());
        if (command.isOpen()) {
            end(sessions.remove(command.session()));
            open(SessionCommand.idOf(entry.index(), command.sequence()), entry.timeMillis());
            return new Step(timeOf(entry), Outcome.APPLIED, null, 0);
        }
        Session session = sessions.get(command.session());
        if (session == null) {
            return new Step(timeOf(entry), Outcome.NO_SESSION, null, 0);
        }
        session.usedMillis = entry.timeMillis();
        session.table.acknowledge(command.acknowledged());
        if (command.sequence() <= session.table.lastOrdered()) {
            return new Step(timeOf(entry), Outcome.RESULT_LOST, session, command.sequence());
        }
        if (!session.table.isInOrder(command.sequence(), command.after())) {
            return new Step(timeOf(entry), Outcome.OUT_OF_ORDER, null, 0);
        }
        session.table.advanceOrder(command.sequence());
        LogEntry inner = like(entry, EntryType.COMMAND, SessionCommand.applicationCommand(entry.payload()));
        return new Step(inner, Outcome.APPLIED, session, command.sequence());
    }

    private static LogEntry timeOf(LogEntry entry) {
        return like(entry, EntryType.CLOCK, EMPTY);
    }

    private static LogEntry like(LogEntry entry, EntryType type, byte[] payload) {
        return new LogEntry(entry.index(), entry.term(), type, entry.timeMillis(), payload);
    }

    /**
     * The response to an entry. It need not be asked for, if the result is not known.
     *
     * @param result of the application; null counts as empty
     */
    public byte[] respond(Step step, byte[] result) {
        if (step.outcome == null) {
            return result;
        }
        if (step.session == null) {
            return step.outcome.with(null);
        }
        DuplicateTable table = step.session.table;
        if (step.outcome == Outcome.RESULT_LOST) {
            byte[] stored = table.resultOf(step.sequence);
            return stored == null ? Outcome.RESULT_LOST.with(null) : stored;
        }
        byte[] response = Outcome.APPLIED.with(result);
        if (!step.session.hasEnded && step.sequence > table.acknowledged() && response.length <= MAX_BYTES_OF_ONE) {
            table.remember(step.sequence, response);
            limitResults();
        }
        return response;
    }

    private Session open(long id, long timeMillis) {
        isUsed = true;
        Session session = new Session();
        session.usedMillis = timeMillis;
        end(sessions.put(id, session));
        if (sessions.size() > MAX_SESSIONS) {
            end(sessions.remove(sessions.keySet().iterator().next()));
        }
        return session;
    }

    private void expire(long nowMillis) {
        for (Iterator<Session> each = sessions.values().iterator(); each.hasNext(); each.remove()) {
            Session oldest = each.next();
            if (nowMillis - oldest.usedMillis < MAX_IDLE_MILLIS) {
                return;
            }
            end(oldest);
        }
    }

    private static void end(Session session) {
        if (session != null) {
            session.hasEnded = true;
            session.table.clear();
        }
    }

    /** Drops the results of the least recently used sessions. Down to half of the limit, so that it happens rarely. */
    private void limitResults() {
        if (resultBytes() > MAX_RESULT_BYTES) {
            for (Iterator<Session> each = sessions.values().iterator(); resultBytes() > MAX_RESULT_BYTES / 2; ) {
                each.next().table.clear();
            }
        }
    }

    /** Drops all results. A retry still learns that its command was applied. */
    public void dropResults() {
        sessions.values().forEach(session -> session.table.clear());
    }

    /** The heap of the results. Another thread may get an older value. */
    public long resultBytes() {
        return results.usedBytes() + (long) results.uses() * HEAP_BYTES_PER_RESULT;
    }

    /** What a snapshot has before the state. Nothing if sessions were never used, so that earlier versions can still read it. */
    public byte[] toBytes() {
        if (!isUsed) {
            return EMPTY;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            output.writeLong(MAGIC);
            output.writeInt(sessions.size());
            for (Map.Entry<Long, Session> session : sessions.entrySet()) {
                output.writeLong(session.getKey());
                write(session.getValue(), output);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(Session session, DataOutputStream output) throws IOException {
        DuplicateTable table = session.table;
        output.writeLong(session.usedMillis);
        output.writeLong(table.lastOrdered());
        output.writeLong(table.acknowledged());
        output.writeInt(table.size());
        for (long sequence : table.sequences()) {
            byte[] response = table.resultOf(sequence);
            output.writeLong(sequence);
            output.writeInt(response.length);
            output.write(response);
        }
    }

    /** Ends all sessions, as if none had ever been opened. */
    public void clear() {
        sessions.values().forEach(GroupSessions::end);
        sessions.clear();
        isUsed = false;
    }

    /**
     * Replaces the sessions by those of a snapshot.
     *
     * @return the rest of the snapshot
     */
    public InputStream restore(InputStream snapshot) throws IOException {
        clear();
        PushbackInputStream rest = new PushbackInputStream(snapshot, Long.BYTES);
        byte[] start = rest.readNBytes(Long.BYTES);
        isUsed = start.length == Long.BYTES && ByteBuffer.wrap(start).getLong() == MAGIC;
        if (!isUsed) {
            rest.unread(start);
            return rest;
        }
        DataInputStream input = new DataInputStream(rest);
        for (int left = input.readInt(); left > 0; left--) {
            read(open(input.readLong(), input.readLong()).table, input);
        }
        return rest;
    }

    private static void read(DuplicateTable table, DataInputStream input) throws IOException {
        table.advanceOrder(input.readLong());
        table.acknowledge(input.readLong());
        for (int left = input.readInt(); left > 0; left--) {
            long sequence = input.readLong();
            int length = input.readInt();
            byte[] response = input.readNBytes(Math.max(0, Math.min(length, MAX_RESULT_BYTES)));
            if (response.length != length || sequence > table.lastOrdered() || table.resultOf(sequence) != null) {
                throw new IOException("the sessions of the snapshot are corrupt");
            }
            table.remember(sequence, response);
        }
    }
}
