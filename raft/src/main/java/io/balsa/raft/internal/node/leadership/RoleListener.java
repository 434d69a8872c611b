package io.balsa.raft.internal.node.leadership;

import io.balsa.raft.internal.core.Ready;

/** Called when a node's role, term or leader changes. */
@FunctionalInterface
public interface RoleListener {
    /**
     * Called on the node's executor, in order, one call at a time. If more than 64 changes wait, the oldest are left out. The latest is always
     * announced.
     */
    void onRoleChange(Ready.RoleChange change);
}
