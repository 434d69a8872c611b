package io.balsa.raft.internal.state.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.sessions.SessionCommand.Outcome;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import org.junit.jupiter.api.Test;

class GroupSessionsTest {
    private GroupSessions sessions = new GroupSessions();
    private long index;
    private long timeMillis;
    private int executed;

    private GroupSessions.Step take(byte[] payload) {
        GroupSessions.Step step = sessions.take(new LogEntry(++index, 1, EntryType.COMMAND, timeMillis, payload));
        executed += step.entry().type() == EntryType.COMMAND ? 1 : 0;
        return step;
    }

    private long open(long replaced) {
        take(SessionCommand.open(replaced, 1_000));
        return SessionCommand.idOf(index, 1_000);
    }

    /** Applies a command that acknowledges nothing. */
    private byte[] apply(long session, long sequence, byte[] result) {
        return sessions.respond(take(SessionCommand.encode(session, sequence, sequence - 1, 0, new byte[1])), result);
    }

    private Outcome outcomeOf(long session, long sequence) {
        return Outcome.of(apply(session, sequence, null));
    }

    @Test
    void aSnapshotKeepsOrderAndResultsAndLeavesTheStateToItsReader() throws IOException {
        assertThat(sessions.toBytes()).isEmpty();
        long session = open(0);
        apply(session, 1, new byte[] {7});
        byte[] snapshot = sessions.toBytes();
        sessions = new GroupSessions();

        assertThat(sessions.restore(new SequenceInputStream(
                        new ByteArrayInputStream(snapshot), new ByteArrayInputStream(new byte[] {1, 2}))))
                .hasBinaryContent(new byte[] {1, 2});
        assertThat(Outcome.resultOf(apply(session, 1, null))).containsExactly(7);
        assertThat(outcomeOf(session, 3)).isEqualTo(Outcome.OUT_OF_ORDER);
        assertThat(executed).isOne();
    }

    @Test
    void aDuplicateInTheSameBatchGetsTheResultOfTheFirstCopy() {
        byte[] command = SessionCommand.encode(open(0), 1, 0, 0, new byte[1]);
        GroupSessions.Step first = take(command);
        GroupSessions.Step second = take(command);
        sessions.respond(first, new byte[] {7});
        assertThat(Outcome.resultOf(sessions.respond(second, null))).containsExactly(7);
    }

    @Test
    void sessionsExpireWhenIdleReplacedOrLeastRecentlyUsed() {
        long idle = open(0);
        timeMillis += GroupSessions.MAX_IDLE_MILLIS;
        assertThat(outcomeOf(idle, 1)).isEqualTo(Outcome.NO_SESSION);

        long replaced = open(0);
        long busy = open(replaced);
        assertThat(outcomeOf(replaced, 1)).isEqualTo(Outcome.NO_SESSION);

        long quiet = open(0);
        assertThat(outcomeOf(busy, 1)).isEqualTo(Outcome.APPLIED);
        for (int i = 1; i < GroupSessions.MAX_SESSIONS; i++) {
            open(0);
        }
        assertThat(outcomeOf(quiet, 1)).isEqualTo(Outcome.NO_SESSION);
        assertThat(outcomeOf(busy, 2)).isEqualTo(Outcome.APPLIED);
    }

    @Test
    void aClientThatNeverAcknowledgesLosesResultsButNoCommandRunsTwice() {
        long session = open(0);
        for (int sequence = 1; sequence <= 40; sequence++) {
            apply(session, sequence, new byte[1 << 20]);
            assertThat(sessions.resultBytes()).isLessThanOrEqualTo(GroupSessions.MAX_RESULT_BYTES);
        }
        assertThat(outcomeOf(session, 1)).isEqualTo(Outcome.RESULT_LOST);
        assertThat(outcomeOf(session, 40)).isEqualTo(Outcome.APPLIED);
        assertThat(executed).isEqualTo(40);
    }
}
