package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.LockWire;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.WatchLock;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.LockWatch;

/**
 * Reads the holders of a lock, calls the listener, and waits for other holders.
 *
 * <p>Any server can answer. The query has the version that was seen and the lowest log index for the answer. So after a
 * failover the listener neither misses the present holders nor gets former ones.
 */
public final class LockWatchLoop extends WatchLoop implements LockWatch {
    private final String name;
    private final LockListener listener;
    private volatile boolean isSessionLost;
    private boolean begun;
    private long version;
    private long index;

    private LockWatchLoop(Engine engine, String name, LockListener listener) {
        super(engine, name, "watch lock '" + name + "'", listener);
        this.name = name;
        this.listener = listener;
    }

    public static LockWatch start(Engine engine, String name, LockListener listener) {
        LockWatchLoop watch = new LockWatchLoop(engine, name, listener);
        watch.begin();
        return watch;
    }

    @Override
    void askNext() {
        if (isSessionLost) {
            isSessionLost = false;
            listener.onSessionLost();
            begun = false;
        }
        if (begun) {
            WatchLock query =
                    WatchLock.newBuilder().setName(name).setSeenVersion(version).build();
            follow(index, builder -> builder.setWatchLock(query), this::tell);
        } else {
            // A watch that begins after an acknowledged grant must show that holder or a later one.
            GetLock query = GetLock.newBuilder().setName(name).build();
            ask(engine().read(ReadConsistency.LINEARIZABLE, builder -> builder.setGetLock(query), what()), this::tell);
        }
    }

    @Override
    void beginAnew() {
        begun = false;
        index = 0;
    }

    @Override
    public void sessionLost() {
        isSessionLost = true;
        askAnew();
    }

    private void tell(Answer answer) {
        if (!answer.hasLockState()) {
            throw Wire.unexpected(what(), answer.getAnswerCase());
        }
        LockState state = answer.getLockState();
        begun = true;
        version = state.getVersion();
        index = Math.max(index, state.getIndex());
        listener.onHolders(LockWire.info(name, state.toBuilder().clearWaiters().build(), what()));
    }
}
