package io.balsa.raft.internal.hosts.catalog;

/**
 * The steps that messages add for hosts without {@code eachGroup}, where the application starts each replica. A host
 * does not know which of its peers have that setting.
 */
public final class ManualStarts {
    /** Follows advice that gives this host a replica. No signal is exact, since a removed one may still be there. */
    public static final String HERE =
            ". This host lacks eachGroup(…), so retry start(…) until that call has assigned it the replica";

    /** Follows advice that gives any host a replica, or the report that a new replica makes no progress. */
    static final String ELSEWHERE =
            ". A host without eachGroup(…) must call start(…) for each new replica, which its list() shows";

    /** Follows the report that a host does not respond. */
    static final String TO_CONNECT =
            ". A host without eachGroup(…) connects only at its first call, such as start(…) or hosts().add(…)";

    private ManualStarts() {}
}
