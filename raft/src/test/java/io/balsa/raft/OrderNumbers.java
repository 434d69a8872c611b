package io.balsa.raft;

import io.balsa.raft.port.ReadConsistency;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

// The leader of docs/reference/library-reference.md that decides in its memory. ProposeAsLeaderTest transfers its
// leadership.
// The example begins here.
final class OrderNumbers implements LeadershipListener {
    private final RaftGroup<LastNumber> group;
    private long fencingToken; // 0 until this member leads
    private long last;

    OrderNumbers(RaftGroup<LastNumber> group) {
        this.group = group; // then call group.onLeadership(numbers)
    }

    @Override
    public void started(long token) {
        long stored = group.readShared(ReadConsistency.LOCAL, state -> state.value);
        synchronized (this) {
            fencingToken = token;
            last = stored; // no earlier leader can add to it any more
        }
    }

    @Override
    public void stopped() {} // no work runs by itself

    synchronized CompletableFuture<Long> next() { // fails unless this member leads
        long number = ++last;
        byte[] command = ByteBuffer.allocate(8).putLong(number).array();
        return group.proposeAsLeader(fencingToken, command).thenApply(result -> number);
    }
}
// The example ends here.
