package io.balsa.statemachine.internal.state.users;

import io.balsa.statemachine.internal.proto.Token;
import io.balsa.statemachine.internal.state.time.Expiring;

/** A token of a user. If it expires, it is in {@code Deadlines}. */
public final class LiveToken extends Expiring {
    private final Token record;

    LiveToken(Token record) {
        super(Kind.TOKEN, record.getId());
        this.record = record;
    }

    Token record() {
        return record;
    }
}
