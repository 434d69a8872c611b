package io.balsa.raft.internal.base.logging;

import java.util.Optional;

/** A background task whose failure its node survives. Among the node's services, it is a warning while it keeps failing. */
@FunctionalInterface
public interface FallibleTask {
    /** Keeps the names of these tasks apart from those of an application's services. */
    String PREFIX = "balsa:";

    /** Completes "node n1 …" with the cause and the remedy; empty if the last attempt succeeded. Called by the watchdog, so it must not block. */
    Optional<String> failure();
}
