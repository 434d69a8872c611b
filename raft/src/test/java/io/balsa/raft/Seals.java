package io.balsa.raft;

import static org.awaitility.Awaitility.await;

/** Waits for the seals of a layered state, in the tests of any module. */
public final class Seals {
    private Seals() {}

    /** Returns once a member has compared a seal of all that a leader has applied so far. */
    public static void awaitSeal(RaftGroup<?> leader, RaftGroup<?> member) {
        long index = leader.status().lastApplied();
        await().until(() -> member.status().lastApplied() >= index
                && member.facts().atomicState().orElseThrow().isSealed());
    }
}
