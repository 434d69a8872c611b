package io.balsa.raft.internal.hosts.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Serves {@link HostsView} and {@link HostCalls} to the command line. An order may take hours, so the operator repeats its request, and each
 * response has the progress: {@code running} or {@code done}, the moved replicas, and their total. Thread-safe.
 */
public final class HostService {
    /** The name of this part in a request. */
    public static final String PART = "balsa-hosts";

    private static final int MAX_ORDERS = 256;

    private final GroupCatalog catalog;
    private final HostCalls calls;

    /** By the text of the request, oldest first. */
    private final Map<String, Order> orders = new LinkedHashMap<>();

    private static final class Order implements HostCalls.Progress {
        String progress = "0 0";
        CompletableFuture<Void> result;

        @Override
        public void moved(int replicas, int total) {
            progress = replicas + " " + total;
        }

        ClientResponse response() {
            return result.handle((done, failure) -> failure == null ? answer("done") : failed(failure))
                    .getNow(answer("running"));
        }

        private ClientResponse answer(String state) {
            return new ClientResponse.Answer(0, (state + " " + progress).getBytes(UTF_8), false);
        }

        private static ClientResponse failed(Throwable failure) {
            return failure instanceof OutcomeUnknownException
                    ? new ClientResponse.Unknown(failure.getMessage())
                    : new ClientResponse.Invalid(failure.getMessage());
        }
    }

    public HostService(GroupCatalog catalog, HostCalls calls) {
        this.catalog = catalog;
        this.calls = calls;
    }

    /** The request for a {@link HostsView}. */
    public static ClientRequest view(long timeoutMillis) {
        return new ClientRequest.ForPart(PART, new byte[0], false, timeoutMillis);
    }

    /**
     * The request that starts a call, and then asks for its progress.
     *
     * @param verb the name of the method of {@link HostCalls}
     * @param argument the address or the successor; otherwise empty
     */
    public static ClientRequest order(UUID id, String verb, NodeId host, String argument, long timeoutMillis) {
        byte[] content = (id + " " + verb + " " + host.value() + " " + argument).getBytes(UTF_8);
        return new ClientRequest.ForPart(PART, content, true, timeoutMillis);
    }

    /** Waits for the catalog's lock. */
    public ClientResponse respond(ClientRequest.ForPart request) {
        if (!request.isChange()) {
            return new ClientResponse.Answer(0, HostsView.of(catalog).encode(), false);
        }
        synchronized (catalog) {
            try {
                Order order = orders.computeIfAbsent(new String(request.content(), UTF_8), this::start);
                if (orders.size() > MAX_ORDERS) {
                    orders.remove(orders.keySet().iterator().next());
                }
                return order.response();
            } catch (IllegalArgumentException malformed) {
                return new ClientResponse.Invalid(malformed.getMessage());
            }
        }
    }

    private Order start(String request) {
        if (!request.matches("\\S{36} [a-z]{1,16} \\S{1,64} \\S{0,255}")) {
            throw new IllegalArgumentException("the order is malformed");
        }
        String[] words = request.split(" ", -1);
        NodeId host = NodeId.of(words[2]);
        Order order = new Order();
        order.result = switch (words[1]) {
            case "add" -> calls.add(host, words[3]);
            case "drain" -> calls.drain(host, order);
            case "replace" -> calls.replace(host, NodeId.of(words[3]), order);
            case "remove" -> calls.remove(host, order);
            case "abandon" -> calls.abandon(host);
            default -> throw new IllegalArgumentException("this host can't " + words[1] + " a host; upgrade it");
        };
        return order;
    }
}
