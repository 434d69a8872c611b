package io.balsa.simulation.internal.checkers;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Computes from the log alone when each session ends. Before that moment its commands must be executed, and after it
 * they must not, whatever the client believes.
 */
public final class SessionTimes {
    /** The longest TTL of the session of a lock that is released, or was not free. */
    private static final long LAST_RETRY_MILLIS = 15_000;

    private static final class Open {
        private final ByteString nonce;
        private long ttlMillis;
        private long untilMillis;

        private Open(ByteString nonce, long ttlMillis) {
            this.nonce = nonce;
            this.ttlMillis = ttlMillis;
        }
    }

    private final WorkloadContext context;
    private final CoordinationStateMachine reference;
    private final Map<Long, Open> sessions = new HashMap<>();

    /** @param reference a state machine that has applied all entries up to the present one */
    public SessionTimes(WorkloadContext context, CoordinationStateMachine reference) {
        this.context = context;
        this.reference = reference;
    }

    /** Called for every entry, because each one advances the time. */
    public void pass(LogEntry entry) {
        List<Long> ended = new ArrayList<>();
        sessions.forEach((id, session) -> {
            if (session.untilMillis <= entry.timeMillis()) {
                ended.add(id);
            }
        });
        for (long id : ended) {
            sessions.remove(id);
            context.require(
                    !isOpen(id),
                    "session-end",
                    () -> String.format(
                            Locale.ROOT,
                            "session %d is still open after entry %d, although its time is over",
                            id,
                            entry.index()));
        }
    }

    /** Whether a session is still alive according to the log. */
    public boolean lasts(long id) {
        return sessions.containsKey(id);
    }

    long lastCommandMillis(long id) {
        return sessions.get(id).untilMillis - sessions.get(id).ttlMillis;
    }

    private boolean isOpen(long id) {
        byte[] query = Query.newBuilder()
                .setVersion(ServiceWatchers.QUERY_VERSION)
                .setGetSession(GetSession.newBuilder().setSession(id))
                .build()
                .toByteArray();
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        reference.read(query, reply);
        try {
            return Answer.parseFrom(reply.join()).getSessionState().getOpen();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the state of a session can't be read", e);
        }
    }

    /** Called with the result of a command, also when the command is repeated. */
    public void executed(LogEntry entry, Command command, Result result) {
        if (command.hasOpenSession() || command.hasInNewSession()) {
            opened(entry, command.hasOpenSession() ? command.getOpenSession() : command.getInNewSession(), result);
            return;
        }
        Open session = sessions.get(command.getSession());
        boolean refused = result.getError().getCode() == Error.Code.SESSION_EXPIRED;
        context.require(
                refused == (session == null),
                "session-end",
                () -> String.format(
                        Locale.ROOT,
                        "entry %d of session %d, which %s, has the result %s",
                        entry.index(),
                        command.getSession(),
                        session == null
                                ? "is over"
                                : "lasts from " + entry.timeMillis() + " until " + session.untilMillis,
                        result));
        if (session == null) {
            return;
        }
        if (command.getReleaseLock().getEndsSession() && result.hasLockReleased()) {
            session.ttlMillis = Math.min(session.ttlMillis, LAST_RETRY_MILLIS);
        }
        session.untilMillis = entry.timeMillis() + session.ttlMillis;
        if (command.hasCloseSession()) {
            sessions.remove(command.getSession());
        }
    }

    private void opened(LogEntry entry, OpenSession open, Result result) {
        if (result.hasError()) {
            return;
        }
        long id = result.hasSessionOpened() ? result.getSessionOpened().getSession() : entry.index();
        ByteString nonce = open.getNonce();
        Open session = sessions.get(id);
        if (session == null) {
            context.require(
                    id == entry.index(),
                    "session-end",
                    () -> String.format(Locale.ROOT, "entry %d opens session %d, which is over", entry.index(), id));
            session = new Open(
                    nonce,
                    result.hasLockHeld() ? Math.min(open.getTtlMillis(), LAST_RETRY_MILLIS) : open.getTtlMillis());
            sessions.put(id, session);
        }
        Open known = session;
        context.require(
                known.nonce.equals(nonce),
                "session-end",
                () -> String.format(
                        Locale.ROOT, "entry %d opens session %d, which is another client's", entry.index(), id));
        session.untilMillis = entry.timeMillis() + session.ttlMillis;
    }
}
