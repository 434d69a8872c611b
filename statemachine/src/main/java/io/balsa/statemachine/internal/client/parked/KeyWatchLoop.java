package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.reads.LockableReads;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.session.KeyListener;
import io.balsa.statemachine.session.KeyWatch;

/**
 * Reads a key, calls the listener, and waits for another revision. Any server can answer that has applied what the client has seen, so the
 * listener never gets an older value after a newer one.
 */
public final class KeyWatchLoop extends WatchLoop implements KeyWatch {
    private final String key;
    private final KeyListener listener;
    private boolean begun;
    private long revision;
    private long index;

    private KeyWatchLoop(Engine engine, String key, KeyListener listener) {
        super(engine, key, "watch '" + key + "'", listener);
        this.key = key;
        this.listener = listener;
    }

    public static KeyWatch start(Engine engine, String key, KeyListener listener) {
        KeyWatchLoop watch = new KeyWatchLoop(engine, key, listener);
        watch.begin();
        return watch;
    }

    @Override
    void askNext() {
        if (begun) {
            WatchKey query =
                    WatchKey.newBuilder().setKey(key).setSeenRevision(revision).build();
            follow(index, builder -> builder.setWatchKey(query), this::tell);
        } else {
            // A watch that begins after an acknowledged write must show that value or a later one.
            GetKey query = GetKey.newBuilder().setKey(key).build();
            ask(
                    LockableReads.read(
                            engine(), ReadConsistency.LINEARIZABLE, builder -> builder.setGetKey(query), what()),
                    this::tell);
        }
    }

    @Override
    void beginAnew() {
        begun = false;
        index = 0;
    }

    private void tell(Answer answer) {
        if (!answer.hasKeyState()) {
            throw Wire.unexpected(what(), answer.getAnswerCase());
        }
        KeyState state = answer.getKeyState();
        begun = true;
        revision = state.getRevision();
        // At least the index of this answer.
        index = engine().lastSeenIndex();
        listener.onValue(Wire.keyValue(key, state));
    }
}
