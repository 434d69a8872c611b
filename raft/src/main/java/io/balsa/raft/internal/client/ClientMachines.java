package io.balsa.raft.internal.client;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The machines of clients. That is the machine of this process, except for clients of servers that a test runs in this process: the test lets time
 * pass for them too. Thread-safe.
 */
public final class ClientMachines {
    /** By server. Empty where no test runs servers. */
    private static final Map<String, Function<String, ClientMachine>> OF_TESTS = new ConcurrentHashMap<>();

    private ClientMachines() {}

    /**
     * The machine for a new client.
     *
     * @param servers each as {@code host:port}
     */
    public static ClientMachine forClientOf(Collection<String> servers, String clientName) {
        return servers.stream()
                .map(OF_TESTS::get)
                .filter(Objects::nonNull)
                .findFirst()
                .map(machines -> machines.apply(clientName))
                .orElseGet(ClientMachine::here);
    }

    /**
     * Gives each new client of some servers the machine for its name, until {@link #forget}. For tests.
     *
     * @param servers each as {@code host:port}
     */
    public static void provide(Collection<String> servers, Function<String, ClientMachine> machines) {
        servers.forEach(server -> OF_TESTS.put(server, machines));
    }

    /** Ends {@link #provide}. */
    public static void forget(Collection<String> servers) {
        servers.forEach(OF_TESTS::remove);
    }
}
