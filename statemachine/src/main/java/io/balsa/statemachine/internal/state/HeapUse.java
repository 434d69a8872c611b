package io.balsa.statemachine.internal.state;

/**
 * Estimates the heap that the replicated state takes, in bytes. Servers that applied the same entries have the same numbers,
 * except for the history.
 *
 * @param all the whole state without the history
 * @param sessions of it, the open sessions without the results that they keep
 * @param locks of it, locks, elections and barriers, with all that wait for them
 * @param counters of it, counters and latches
 * @param services of it, the registered instances
 * @param history earlier values of keys, which this server stores for reads and watches. It has a limit of its own, so it refuses no command
 * @param keys of the state, keys and their values
 * @param results of the state, the results that are stored until their clients acknowledge them
 * @param largeResults of these, the ones with more than one small value
 * @param prepared of the state, unfinished transactions over several groups
 */
public record HeapUse(
        long all,
        long sessions,
        long locks,
        long counters,
        long services,
        long history,
        long keys,
        long results,
        long largeResults,
        long prepared) {

    /** An estimate that does not show keys, results and prepared transactions separately. */
    public HeapUse(long all, long sessions, long locks, long counters, long services, long history) {
        this(all, sessions, locks, counters, services, history, 0, 0, 0, 0);
    }
}
