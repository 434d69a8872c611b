package io.balsa.statemachine.internal.client;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.statemachine.internal.client.features.SessionLocks;
import io.balsa.statemachine.session.Session;

/** Finds the machine of a session for Balsa's libraries, whose timers must go by the same clock as its locks. */
public final class SessionMachines {
    private SessionMachines() {}

    /** That is the machine of this process, except in some tests. */
    public static ClientMachine of(Session session) {
        // A framework may inject a proxy of a session. That hides the session's class, but passes on its locks.
        return session.locks() instanceof SessionLocks locks ? locks.machine() : ClientMachine.here();
    }
}
