package io.balsa.spring.internal.advice;

import io.balsa.lock.fencing.JdbcFence;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.internal.held.Held;
import java.util.List;
import java.util.Optional;

/** What {@link BalsaLock} and {@link LeaderOnly} have in common at one method. */
interface Guard {
    /** The fence for the method's transaction, if the annotation names one. */
    Optional<JdbcFence> fence();

    /**
     * Finds what this annotation holds.
     *
     * @param held the locks and leaderships of a call, innermost first
     */
    Optional<Held> ownAmong(List<Held> held);
}
