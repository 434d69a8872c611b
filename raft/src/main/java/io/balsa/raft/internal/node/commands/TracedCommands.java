package io.balsa.raft.internal.node.commands;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.port.CommandTrace;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Follows the traced commands in the leader's log until they are committed. It looks at the core after each turn of the driver, so the core
 * does not know of traces. Used by the driver only.
 */
final class TracedCommands {
    /** Further commands are not followed, so that a leader without a majority does not slow down. */
    private static final int MOST = 256;

    private static final class Followed {
        private final long index;
        private final CommandTrace trace;
        private final Set<NodeId> durableOn = new HashSet<>();
        private boolean isDurableOnLeader;

        Followed(long index, CommandTrace trace) {
            this.index = index;
            this.trace = trace;
        }
    }

    /** In the order of their indexes. */
    private final Deque<Followed> uncommitted = new ArrayDeque<>();

    void appended(long index, CommandTrace trace) {
        trace.appended(index);
        if (uncommitted.size() < MOST) {
            uncommitted.addLast(new Followed(index, trace));
        }
    }

    /** Tells the traces how far their commands have come. */
    void observe(RaftCore core) {
        if (!uncommitted.isEmpty()) {
            observeEach(core);
        }
    }

    private void observeEach(RaftCore core) {
        for (Followed command : uncommitted) {
            if (!command.isDurableOnLeader && command.index <= core.persistedIndex()) {
                command.isDurableOnLeader = true;
                command.trace.durableOnLeader();
            }
        }
        for (MemberProgress member : core.progress()) {
            for (Followed command : uncommitted) {
                if (command.index <= member.matchIndex() && command.durableOn.add(member.id())) {
                    command.trace.durableOn(member.id());
                }
            }
        }
        while (!uncommitted.isEmpty() && uncommitted.peekFirst().index <= core.commitIndex()) {
            uncommitted.removeFirst().trace.committed();
        }
        if (core.role() != Role.LEADER) {
            // The next leader may commit them or not.
            uncommitted.clear();
        }
    }
}
