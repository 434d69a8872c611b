package io.balsa.raft.port;

/**
 * A state whose replicas {@code balsa verify} and {@code RaftGroup.verify} can compare. A {@code ReplicatedState}, {@link DiskState} or {@link
 * StateMachine} implements this too.
 */
public interface Verifiable {
    /**
     * Adds the logical content of the state to a digest, such as each row or each key with its value. Omit what may differ between equal
     * replicas, such as caches and the bytes of a store's files. It must not change the state. An exception fails only the verification.
     *
     * <p>All members call this at the same log index, on a dedicated thread that sees the effects of all earlier calls. Commands wait until it
     * returns or calls {@link Digest#resumeCommands}. So a large state opens a point-in-time view, resumes the commands, and then reads the view.
     *
     * <p>If commands have waited for one second (100 ms with {@code quickState}), the digest is cancelled. One that still does not return holds up
     * its member like a command that hangs; only a {@linkplain DiskState#isConcurrent concurrent} store resumes beside it, after the same time
     * again. A store is not closed while this method runs.
     */
    void digest(Digest digest) throws Exception;

    /** A hash of records that does not depend on their order. For the thread that runs {@link Verifiable#digest}. */
    interface Digest {
        /**
         * Adds one record. If the order of records matters, as in a list, make the position a field.
         *
         * @param fields each a {@code byte[]}, {@code String}, boxed primitive, {@code BigInteger}, {@code BigDecimal}, {@code UUID}, enum or null
         * @throws IllegalArgumentException for a field of another type
         * @throws java.util.concurrent.CancellationException if the digest was cancelled; let it propagate
         */
        void add(Object... fields);

        /** Lets all other calls to the state run beside the rest of the digest, which must then read only a view that they don't change. */
        void resumeCommands();
    }
}
