package io.balsa.server.http;

import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongBiFunction;

/** A page about the node and its cluster. */
@FunctionalInterface
public interface NodePage {
    /**
     * Makes the page for one request. May wait for the cluster.
     *
     * @param client reads from the cluster
     */
    Page page(CoordinationNode node, StateClient client, ApiRequest request);

    /** Begins to make the page. A page that asks several nodes completes the future later, so that it keeps no thread. */
    default CompletableFuture<Page> begin(CoordinationNode node, StateClient client, ApiRequest request) {
        return CompletableFuture.completedFuture(page(node, client, request));
    }

    /** Whether the page shows values of keys. A port without TLS refuses it if the other ports of the node have TLS. */
    default boolean showsValues() {
        return false;
    }

    /**
     * The same page, made when there is memory for it.
     *
     * @param bytes the memory that the page can hold
     * @param showsValues see {@link #showsValues}
     */
    static NodePage large(ToLongBiFunction<CoordinationNode, ApiRequest> bytes, boolean showsValues, NodePage page) {
        return new NodePage() {
            @Override
            public Page page(CoordinationNode node, StateClient client, ApiRequest request) {
                return page.page(node, client, request);
            }

            @Override
            public CompletableFuture<Page> begin(CoordinationNode node, StateClient client, ApiRequest request) {
                return request.withCapacity(bytes.applyAsLong(node, request), () -> page.begin(node, client, request));
            }

            @Override
            public boolean showsValues() {
                return showsValues;
            }
        };
    }
}
