package io.balsa.statemachine.internal.client;

import com.google.protobuf.MapFieldReflectionAccessor;
import io.balsa.raft.internal.base.libraries.RequiredLibrary;
import io.balsa.raft.internal.network.connection.NetworkLibraries;

/** The commands and queries of the coordination service need a newer Protobuf than connections do. */
public final class StateMessages {
    private StateMessages() {}

    /** Throws an {@link IllegalStateException} that names the dependency to declare. */
    public static void requireProtobuf() {
        NetworkLibraries.requireProtobuf();
        // The generated code of a map field uses this class.
        RequiredLibrary.PROTOBUF.require(() -> {
            Class<?> unused = MapFieldReflectionAccessor.class;
        });
    }
}
