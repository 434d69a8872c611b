package io.balsa.spring;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the log of scheduled runs that are left out because the cluster does not serve them. An outage gives one warning, and not an error
 * for each run. For the parts of the starter. Thread-safe.
 */
public final class LeftOutRuns {
    private static final Log LOG = Log.of(LeftOutRuns.class);

    /** Stands for all runs, since an outage concerns all alike. */
    private static final String ALL = "";

    /** The last failure of each run that the cluster refuses, and of all runs in an outage. */
    private final Map<String, Class<?>> told = new ConcurrentHashMap<>();

    /**
     * Tells of one run.
     *
     * @param run what is left out, as the subject of a sentence
     */
    public void add(String run, RequestException cause) {
        boolean isRefusal = cause instanceof NotAppliedException && cause.getClass() != NotAppliedException.class;
        Class<?> kind = isRefusal ? cause.getClass() : RequestException.class;
        if (told.put(isRefusal ? run : ALL, kind) == kind) {
            LOG.debug("{} is left out: {}", run, cause.getMessage());
        } else {
            LOG.warn(
                    "{} is left out, and so are the next scheduled runs until the cluster serves them: {}",
                    run,
                    cause.getMessage());
        }
    }

    /** The cluster has served a run, so its next failure is news, and so is the next outage. */
    public void answered(String run) {
        told.remove(ALL);
        told.remove(run);
    }
}
