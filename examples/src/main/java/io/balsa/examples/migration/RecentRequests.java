package io.balsa.examples.migration;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The results of the latest requests, so that a client's retry at any member is not applied again. The table is part
 * of the replicated state: only {@code apply} changes it, and each snapshot contains it.
 */
final class RecentRequests {
    private static final String FILE = "requests.bin";

    /** Decides which commands are applied, so it must be equal on all members, and in all builds that replay a log. */
    private final int capacity;

    /** In the order of the log, so that all members evict the same request. */
    private final Map<String, byte[]> results = new LinkedHashMap<>();

    /** @param capacity more than the number of requests that the group applies while a client retries */
    RecentRequests(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Runs a command, unless its request is in the table, and returns the result of its first run.
     *
     * @param requestId unique among all clients, and short, such as a UUID
     * @param command must not return null, which is not stored. The table is bounded in number, so keep results small
     */
    byte[] once(String requestId, Supplier<byte[]> command) {
        byte[] result = results.computeIfAbsent(requestId, id -> command.get());
        if (results.size() > capacity) {
            results.remove(results.keySet().iterator().next()); // the oldest
        }
        return result.clone();
    }

    void save(Path directory) throws IOException {
        try (DataOutputStream output =
                new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(directory.resolve(FILE))))) {
            output.writeInt(results.size());
            for (Map.Entry<String, byte[]> request : results.entrySet()) {
                output.writeUTF(request.getKey());
                output.writeInt(request.getValue().length);
                output.write(request.getValue());
            }
        }
    }

    void load(Path directory) throws IOException {
        results.clear();
        try (DataInputStream input =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(directory.resolve(FILE))))) {
            for (int left = input.readInt(); left > 0; left--) {
                String requestId = input.readUTF();
                byte[] result = new byte[input.readInt()];
                input.readFully(result);
                results.put(requestId, result);
            }
        }
    }
}
