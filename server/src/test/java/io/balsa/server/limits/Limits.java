package io.balsa.server.limits;

import java.util.List;
import java.util.stream.Stream;

/** The rows of {@code docs/reference/limits.md}, in their order, each with the load that reaches it. */
final class Limits {
    static final List<Limit> ALL = Stream.of(
                    RequestLimits.ALL, StateLimits.ALL, NodeLimits.ALL, HttpLimits.ALL, FeatureLimits.ALL)
            .flatMap(List::stream)
            .toList();

    private Limits() {}
}
