package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;
import java.util.function.Predicate;

/**
 * Gives replicas the members of {@link VersionVector} that applications don't need. Each call takes a vector, so that
 * class has installed its functions by then.
 */
public final class VersionVectorAccess {
    /** The number that means all writes of a replica, and of the earlier runs of its node. */
    public static final long ALL = Long.MAX_VALUE;

    private static volatile Functions functions;

    /** The package-private methods of {@link VersionVector}, which documents them. */
    public interface Functions {
        long latestRun(VersionVector vector, NodeId node);

        VersionVector beyond(VersionVector vector, VersionVector other);

        VersionVector upTo(VersionVector vector, Replica last);

        VersionVector ofNode(VersionVector vector, NodeId node);

        VersionVector onlyIf(VersionVector vector, Predicate<Replica> isKept);

        int sizeOf(VersionVector vector);

        boolean replaces(VersionVector vector, Dot dot);
    }

    private VersionVectorAccess() {}

    /** Only the static initializer of {@link VersionVector} calls this. */
    public static void install(Functions installed) {
        functions = installed;
    }

    static long latestRun(VersionVector vector, NodeId node) {
        return functions.latestRun(vector, node);
    }

    static VersionVector beyond(VersionVector vector, VersionVector other) {
        return functions.beyond(vector, other);
    }

    static VersionVector upTo(VersionVector vector, Replica last) {
        return functions.upTo(vector, last);
    }

    static VersionVector ofNode(VersionVector vector, NodeId node) {
        return functions.ofNode(vector, node);
    }

    static VersionVector onlyIf(VersionVector vector, Predicate<Replica> isKept) {
        return functions.onlyIf(vector, isKept);
    }

    static int sizeOf(VersionVector vector) {
        return functions.sizeOf(vector);
    }

    static boolean replaces(VersionVector vector, Dot dot) {
        return functions.replaces(vector, dot);
    }
}
