package io.balsa.statemachine.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a group has of transactions over several groups that are not finished, the oldest first.
 *
 * @param group the id of the group; empty if it has never taken part in one
 * @param prepared have a part here, which locks keys or counters
 * @param committed were committed by this group, the primary. Other groups may not have finished their parts
 */
public record UnfinishedTransactions(String group, List<Unfinished> prepared, List<Unfinished> committed) {
    public UnfinishedTransactions {
        prepared = List.copyOf(prepared);
        committed = List.copyOf(committed);
    }

    /**
     * A transaction that is not finished.
     *
     * @param sinceMillis the time at which this group got it, by the replicated clock, which is no time of day
     * @param user that has begun it; empty for a server or its application, and while the cluster has no users
     * @param participants for a committed one: the ids of the groups that have a part
     * @param age for how long this group has had it; empty only if its clock has not started
     */
    public record Unfinished(
            TransactionId id, long sinceMillis, String user, List<String> participants, Optional<Duration> age) {
        public Unfinished {
            participants = List.copyOf(participants);
        }
    }
}
