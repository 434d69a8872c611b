package io.balsa.statemachine.internal.state;

/**
 * The limits of the replicated state, one in each line.
 *
 * <p>They decide whether a command is refused. So they are constants: all servers of a cluster need the same values, in every
 * version. A new value needs a new format of commands, like any other change of what a command does.
 */
public enum StateLimit {
    // Single requests. A client checks these limits before it sends a request.
    SHORTEST_TTL_MILLIS(100), // TTL of a session or lock; a shorter one would end between two keep-alives
    LONGEST_TTL_MILLIS(
            24 * 60 * 60 * 1000L), // TTL of a session or lock, which stays for this time after its client has died
    LONGEST_LIFETIME_MILLIS(366 * 24 * 60 * 60 * 1000L), // TTL of a value, which is at least 1
    LONGEST_WAIT_MILLIS(24 * 60 * 60 * 1000L), // wait for a lock; a client asks again after it
    NAME_BYTES(512), // name or client name in UTF-8; also a key, until the cluster has used format 11
    KEY_BYTES(2048), // key, or prefix of keys, in UTF-8
    VALUE_BYTES(1 << 20), // value of a key; larger values would delay the commands behind them
    INSTANCE_BYTES(64 << 10), // service instance with its metadata
    HOLDER_DATA_BYTES(1 << 10), // text that the holder of a lock shows to others, in UTF-8
    PERMITS(1_000_000), // permits of a semaphore
    BARRIER_PARTIES(10_000), // parties that pass a barrier together, in one log entry

    // Transactions. A client checks these limits too.
    TRANSACTION_CONDITIONS(1_000), // conditions of a transaction
    TRANSACTION_ACTIONS(1_000), // actions for one of its two outcomes
    TRANSACTION_BYTES((1 << 20) + (3 << 10)), // all of it; the same for the values that it reads
    TRANSACTION_LISTS(100), // conditions that compare a list of keys
    TRANSACTION_LISTED_KEYS(10_000), // keys in all these lists together

    // Sessions, and the results that are stored for retries.
    SESSIONS(1_000_000), // open sessions
    SESSION_RESULTS(1024), // results of one session that the client has not acknowledged
    PIPELINED_SESSION_RESULTS(8192), // the same once the cluster has used format 8
    SESSION_RESULT_BYTES(4L << 20), // the same in bytes; commands that only free something may exceed it
    ALL_RESULT_BYTES(256L << 20), // the same for all sessions together
    ENDED_AT_ONCE(10_000), // sessions, locks, waits, instances and arrivals in one step of expiry

    // Locks.
    LOCKS(1_000_000), // held locks
    HOLDS(1_000_000), // acquires of a lock by one holder
    HOLDERS_PER_LOCK(10_000), // holders of a shared lock or semaphore; holders that waited may exceed it
    WAITERS_PER_LOCK(10_000), // waiters for one lock
    WAITERS(1_000_000), // waiters for all locks
    HOLDERS_AND_WAITERS(2_000_000), // holders and waiters of all locks
    ALL_HOLDER_DATA_BYTES(256L << 20), // texts of all holders and waiters; the last text may exceed it

    // Services.
    INSTANCES(100_000), // registered service instances
    ALL_INSTANCE_BYTES(256L << 20), // all service instances with their metadata
    EVENTS(10_000), // service events that are stored, so that a watch can resume
    EVENT_BYTES(16L << 20), // the same in bytes

    // Keys, counters and barriers.
    KEYS(1_000_000), // keys
    KEY_VALUE_BYTES(512L << 20), // all keys and values
    SESSION_KEYS(10_000), // keys whose values end with one session, since one entry deletes them
    KEYS_DELETED_AT_ONCE(10_000), // keys that one entry deletes by prefix, or when their time is over
    COUNTERS(1_000_000), // counters and latches that are not 0
    BARRIERS(100_000), // barriers with arrivals
    BARRIER_ARRIVALS(1_000_000), // arrivals at all barriers that wait, or have passed and are not acknowledged

    // Transactions over several groups.
    PARTICIPANTS(100), // groups of one transaction
    PREPARED_PARTS(10_000), // parts that one group has prepared and not finished
    PREPARED_BYTES(64L << 20), // the same in bytes
    PARTS_FINISHED_AT_ONCE(1_000), // parts that one command finishes
    DECISIONS(100_000), // transactions that one group has committed, and that are not finished in all other groups

    // Users, roles and tokens in bytes. A list of them is one answer.
    ACCESS_BYTES(2 << 20),

    // Reads. Each server applies these limits on its own.
    KEY_CHANGES(100_000), // changes of keys that are stored, for reads of earlier revisions and for watches
    KEY_CHANGE_BYTES(32L << 20), // heap of the same with the values before; a server with a small heap stores less
    KEYS_COUNTED_AT_ONCE(50_000), // keys that one query counts; the client asks for the rest
    PARKED_READS(100_000), // reads that wait on one server for a change
    ANSWER_BYTES(3 << 20); // answer to a query; a frame of the connection has room for more

    private final long value;

    StateLimit(long value) {
        this.value = value;
    }

    /** The value that every cluster has. */
    public long value() {
        return value;
    }
}
