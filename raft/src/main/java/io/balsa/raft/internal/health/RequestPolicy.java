package io.balsa.raft.internal.health;

import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.port.Health;
import java.util.List;

/** Settings by which a node rejects requests that Raft would serve. Health finds them among the node's services. No method may block. */
public interface RequestPolicy {
    /** The name of the service. */
    String NAME = FallibleTask.PREFIX + "request policy";

    /** The current findings of {@link PolicyRules}. */
    List<Health.Finding> findings();
}
