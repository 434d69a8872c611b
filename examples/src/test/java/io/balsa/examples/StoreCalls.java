package io.balsa.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.Verifiable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls the stores of the manual as Balsa does. */
public final class StoreCalls {
    private StoreCalls() {}

    /** Applies one command, which is also the position, and returns its result. */
    public static byte[] apply(DiskState store, String command) {
        byte[] bytes = command.getBytes(UTF_8);
        try {
            return store.apply(List.of(new DiskState.Command(1, 1, 0, bytes)), bytes)
                    .get(0);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** The records of a digest, each with {@code =} between its fields. */
    public static List<String> digest(Verifiable store, Runnable onResume) throws Exception {
        List<String> records = new ArrayList<>();
        store.digest(new Verifiable.Digest() {
            @Override
            public void add(Object... fields) {
                records.add(Stream.of(fields)
                        .map(field -> field instanceof byte[] bytes ? new String(bytes, UTF_8) : field.toString())
                        .collect(Collectors.joining("=")));
            }

            @Override
            public void resumeCommands() {
                onResume.run();
            }
        });
        return records;
    }
}
