package io.balsa.typed;

import io.balsa.typed.internal.state.CallFormat;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;

/** Sends commands to a state, without a group. */
final class Calls {
    private Calls() {}

    static CallFormat formatOf(Schema<?> schema) {
        return SchemaAccess.buildOf(schema).format();
    }

    /** @param caller the build of the client, which may differ from the member's */
    static <R> R call(Schema<?> caller, TypedState<?> member, Command<?, R> command) {
        CallFormat format = formatOf(caller);
        return format.result(command, member.apply(format.encode(command)));
    }
}
