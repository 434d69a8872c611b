package io.balsa.server.http;

import java.util.List;
import java.util.Set;

/**
 * The part of the port that reads and changes the state of the cluster.
 *
 * @param routes one for each method of each path
 * @param essential the routes that work also at the limit of connections and have their own threads, such as {@code PUT /v1/lock}
 */
public record Api(List<Route> routes, Set<String> essential) {
    /** Requests to one path with one method. */
    public sealed interface Route {
        String method();

        String path();

        /** What the requests may have. */
        Inputs inputs();
    }

    /** Requests for a page about the node and its cluster, which may wait. */
    public record Shown(String path, Inputs inputs, NodePage page) implements Route {
        @Override
        public String method() {
            return Pages.GET;
        }
    }

    /**
     * Requests that read or change the state of the cluster.
     *
     * @param mayWait whether an answer may take long, so that only a limited number of them is under way
     */
    public record Served(String method, String path, boolean mayWait, Inputs inputs, Resource resource)
            implements Route {}

    /** Watches. Each also takes the parameter that turns off the {@link LeaderRequirement}. */
    public record Watched(String path, Inputs inputs, EventSource source) implements Route {
        static final String REQUIRE_LEADER = "requireLeader";

        public Watched {
            inputs = inputs.has(REQUIRE_LEADER) ? inputs : inputs.optional(REQUIRE_LEADER);
        }

        @Override
        public String method() {
            return Pages.GET;
        }
    }

    public Api {
        routes = List.copyOf(routes);
        essential = Set.copyOf(essential);
    }

    /** An API without essential routes. */
    public Api(List<Route> routes) {
        this(routes, Set.of());
    }
}
