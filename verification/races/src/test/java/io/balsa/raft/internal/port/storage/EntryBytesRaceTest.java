package io.balsa.raft.internal.port.storage;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.InvariantViolation;
import java.nio.ByteBuffer;

/** A leader's log writer and its network thread encode the same new entry. */
class EntryBytesRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        LogEntry entry = new LogEntry(1, 1, EntryType.COMMAND, 0, new byte[1]);
        Runnable encoder = () -> check(canEncode(entry), "An unchanged entry is never reported as changed.");

        threads.execute(encoder);
        threads.execute(encoder);
        threads.join();

        entry.payload()[0] = 1;
        check(!canEncode(entry), "A changed entry is rejected.");
    }

    private static boolean canEncode(LogEntry entry) {
        try {
            EntryBytes.write(entry, ByteBuffer.allocate(EntryBytes.lengthOf(entry)));
            return true;
        } catch (InvariantViolation changed) {
            return false;
        }
    }
}
