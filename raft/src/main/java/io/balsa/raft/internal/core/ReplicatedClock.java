package io.balsa.raft.internal.core;

/**
 * The time that a leader stamps on log entries. It advances with the leader's ticks, so a wall clock cannot make it jump, and it stops while
 * the group has no leader.
 *
 * <p>A follower keeps the clock too, so that a failover does not lose the time since the last entry. To that entry's stamp it adds its own
 * ticks since the entry arrived, as far as it knows that a leader was alive. An entry arrives after it was stamped. So the stamps of two
 * entries never differ by more than the time that has really passed between them, and no TTL is shortened.
 */
final class ReplicatedClock {
    /** Ticks are whole milliseconds, so an entry may have arrived this much after the last one. */
    private static final long TICK_GRAIN_MILLIS = 1;

    private final ServerState server;

    /** What the clock showed at {@link #readAtMillis}, which is in {@link ServerState#nowMillis}. */
    private long readingMillis;

    /** Neither this nor {@link #readingMillis} changes while the server leads, so its stamps never decrease. */
    private long readAtMillis;

    /** The last entry of the log at that reading. */
    private long index = -1;

    private long term;

    ReplicatedClock(ServerState server) {
        this.server = server;
    }

    /** Starts the clock of a new leader. */
    void start() {
        followLog();
        readAtMillis = server.nowMillis;
    }

    /** The stamp for an entry that this leader appends now. It is never smaller than the stamp before. */
    long stampMillis() {
        return readingMillis + (server.nowMillis - readAtMillis);
    }

    /** Stops the clock of a leader that steps down. It may be elected again. */
    void stop() {
        set(stampMillis(), server.nowMillis);
    }

    /** Notes a message of the leader, after the log has taken its entries. */
    void heardLeader() {
        if (server.nowMillis - readAtMillis > server.options.electionTimeoutMillis()) {
            // The message may have waited out a partition, in which no client could renew anything.
            readAtMillis = server.nowMillis;
        }
        leaderLivedUntil(server.nowMillis);
    }

    /** Advances a follower's clock to a time that has passed, in {@link ServerState#nowMillis}. */
    void leaderLivedUntil(long millis) {
        followLog();
        if (millis > readAtMillis) {
            readingMillis += millis - readAtMillis;
            readAtMillis = millis;
        }
    }

    /** A new entry also sets the clock back, since its TTL counts from its stamp, and its leader's clock may be behind. */
    private void followLog() {
        if (index != server.log.lastIndex() || term != server.log.lastTerm()) {
            set(server.log.lastTimeMillis(), server.nowMillis + TICK_GRAIN_MILLIS);
        }
    }

    private void set(long reading, long atMillis) {
        readingMillis = reading;
        readAtMillis = atMillis;
        index = server.log.lastIndex();
        term = server.log.lastTerm();
    }
}
