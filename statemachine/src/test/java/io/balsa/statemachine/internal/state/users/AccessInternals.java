package io.balsa.statemachine.internal.state.users;

import io.balsa.statemachine.internal.proto.Token;
import java.util.List;

/** Shows package-private details to the tests that check the whole state. */
public final class AccessInternals {
    private AccessInternals() {}

    public static List<Token> tokens(AccessTable table) {
        return table.tokens();
    }
}
