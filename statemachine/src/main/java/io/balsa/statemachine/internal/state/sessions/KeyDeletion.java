package io.balsa.statemachine.internal.state.sessions;

import io.balsa.statemachine.internal.proto.KeyEvent;

/** The end of a key. It stays for reads of earlier revisions, until the history drops it. */
public final class KeyDeletion extends KeyChange {
    private final KeyEvent.Kind reason;

    public KeyDeletion(KeyValue last, long revision, KeyEvent.Kind reason) {
        super(last.key(), revision);
        this.reason = reason;
    }

    public KeyEvent.Kind reason() {
        return reason;
    }

    @Override
    public KeyValue after() {
        return null;
    }
}
