package io.balsa.testing;

import java.util.List;

/** Shows beside the failure of a test what happened in its cluster. It is no failure of its own, and has no stack trace. */
final class ClusterStory extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterStory(List<String> events) {
        super("what happened in the cluster:\n" + String.join("\n", events), null, false, false);
    }
}
