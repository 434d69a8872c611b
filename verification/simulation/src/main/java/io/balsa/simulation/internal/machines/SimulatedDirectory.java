package io.balsa.simulation.internal.machines;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.storage.directory.MarkHistory;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The identity of the data directory on a {@link SimulatedDisk}, and what it remembers about the directories of other
 * servers.
 */
public final class SimulatedDirectory {
    private static final int ID_BYTES = 16;

    private final byte[] storeId = new byte[ID_BYTES];
    private final SplittableRandom random;
    private final KnownPeers knownPeers = KnownPeers.inMemory();
    private final Map<NodeId, Long> met = new HashMap<>();
    private final Map<NodeId, Long> reported = new HashMap<>();
    private MarkHistory marks = MarkHistory.NONE;

    public SimulatedDirectory(SplittableRandom random) {
        this.random = random;
        random.nextBytes(storeId);
    }

    /**
     * A copy of the directory in its present state. It leaves out what the directory remembers about others: no server
     * will let the copy take part.
     */
    public SimulatedDirectory copy() {
        SimulatedDirectory copy = new SimulatedDirectory(random.split());
        System.arraycopy(storeId, 0, copy.storeId, 0, ID_BYTES);
        copy.marks = marks;
        return copy;
    }

    /** Adds a mark, because a server starts on this directory. */
    public void addMark() {
        marks = marks.afterStart(random.nextLong());
    }

    /** The random id of the directory, in hexadecimal digits. */
    public String storeId() {
        return HexFormat.of().formatHex(storeId);
    }

    public Introduction introduction(boolean joining) {
        return new Introduction(storeId, marks.lineage(), joining);
    }

    /** Notes that this directory's server has let in the server of another one. */
    public void letIn(NodeId peer, SimulatedDirectory its) {
        met.merge(peer, Math.max(its.marks.lineage().number(), reported.getOrDefault(peer, 0L)), Math::max);
    }

    /** Takes a third server's report of a peer's latest mark. */
    public void hear(NodeId peer, byte[] itsStoreId, Lineage latest) {
        knownPeers.hear(peer, itsStoreId, latest, false);
        reported.merge(peer, latest.number(), Math::max);
    }

    /** Whether a third server has reported a later start of a copied directory. */
    public boolean hasHeardThatIsOld(NodeId peer, SimulatedDirectory copy) {
        return reported.getOrDefault(peer, 0L) > copy.marks.lineage().number();
    }

    /**
     * Whether this directory's server can recognize an old copy: it knew a later start when it last let that peer in.
     */
    public boolean knowsThatIsOld(NodeId peer, SimulatedDirectory copy) {
        return met.getOrDefault(peer, 0L) > copy.marks.lineage().number();
    }

    public KnownPeers knownPeers() {
        return knownPeers;
    }
}
