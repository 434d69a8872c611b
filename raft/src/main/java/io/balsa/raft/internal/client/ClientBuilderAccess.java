package io.balsa.raft.internal.client;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.port.RaftService;
import java.util.function.Function;

/** Sets those settings of a {@link RaftClient.Builder} whose types are internal: its servers and its timer. */
public final class ClientBuilderAccess {
    /** Set when the builder's class is initialized, and so before any builder exists. */
    private static volatile Setters setters;

    /** The builder's methods that are not public. */
    public interface Setters {
        void service(RaftClient.Builder builder, String address, RaftService service);

        void connector(RaftClient.Builder builder, Function<String, RaftService> connector);

        void timer(RaftClient.Builder builder, Timer timer);
    }

    private final RaftClient.Builder builder;

    private ClientBuilderAccess(RaftClient.Builder builder) {
        this.builder = builder;
    }

    /** Called once by {@link RaftClient.Builder}. */
    public static void grant(Setters granted) {
        setters = granted;
    }

    /** Begins with a new builder. */
    public static ClientBuilderAccess create() {
        return of(RaftClient.builder());
    }

    public static ClientBuilderAccess of(RaftClient.Builder builder) {
        return new ClientBuilderAccess(builder);
    }

    /** Adds a server that the client need not connect to, such as one in this process. The client does not close it. */
    public ClientBuilderAccess service(String address, RaftService service) {
        setters.service(builder, address, service);
        return this;
    }

    /**
     * Sets what creates the service for an address, once for each address. It must not block. If the service is
     * {@link AutoCloseable}, the client closes it.
     */
    public ClientBuilderAccess connector(Function<String, RaftService> value) {
        setters.connector(builder, value);
        return this;
    }

    /** Sets the client's time. The client closes the timer. The default is the system's time, on its own thread. */
    public ClientBuilderAccess timer(Timer value) {
        setters.timer(builder, value);
        return this;
    }

    /** Returns the builder, for its public settings. */
    public RaftClient.Builder builder() {
        return builder;
    }
}
