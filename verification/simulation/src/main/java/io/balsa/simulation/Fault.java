package io.balsa.simulation;

import java.util.Locale;

/** A kind of fault that a simulation can inject. */
public enum Fault {
    /** Messages are lost. */
    LOSS,
    /** Messages arrive twice, the second time perhaps seconds later. */
    REPLAY,
    /** The network is split into two parts. */
    PARTITION,
    /** One server no longer receives messages from another, but still reaches it. */
    ONE_WAY_CUT,
    /** Messages in one direction are held back and arrive late, all at once. */
    CLOG,
    /** A process is killed. The data that it wrote is still on its disk. */
    KILL,
    /** A machine loses power. Any part of the data that was not synced is lost. */
    POWER_LOSS,
    /** A machine loses power during an operation of its disk. */
    POWER_LOSS_WHILE_WRITING,
    /** All machines lose power at the same time. */
    RESTART_OF_ALL,
    /** A process is paused, and then continues without knowing it. */
    PAUSE,
    /** All servers repeatedly wait for a processor, and then run for some milliseconds. */
    BUSY_MACHINES,
    /** An operation of a disk takes very long. */
    DISK_STALL,
    /** A write or a sync fails. */
    DISK_ERROR,
    /** The disk has no room. */
    DISK_FULL,
    /** A bit flips in a synced log record. At least one intact copy of every record remains. */
    BIT_FLIP,
    /** A bit flips in a snapshot, or in the received part of one. The same limit holds as for log records. */
    SNAPSHOT_BIT_FLIP,
    /** A bit flips in the file with term and vote. The same limit holds as for log records. */
    VOTE_BIT_FLIP,
    /** Servers restart with another election timeout, often just when their leader is disconnected. */
    CHANGED_TIMEOUT,
    /** The leader is asked to transfer its leadership. */
    LEADER_TRANSFER,
    /** Servers are added, promoted, replaced and removed, including the leader. */
    MEMBERSHIP_CHANGE,
    /** A disk and all its data are lost. Another server with another id replaces the lost one. */
    DISK_LOSS,
    /** Clocks run at different speeds. */
    DRIFT,
    /** A client process is paused. */
    CLIENT_PAUSE,
    /** A client process is killed. */
    CLIENT_KILL,
    /**
     * The leader is disconnected from the other servers just after it has received many requests, until they have
     * another leader.
     */
    STRANDED_LEADER,
    /** A fault hits a leader just after its election. */
    SHORT_REIGN,
    /** No server hears the leader any more, but it still receives older responses. */
    LATE_ANSWERS,
    /**
     * During a membership change, the network is split between old and new voters, or another fault hits the leader.
     */
    INTERRUPTED_CHANGE,
    /** The data directory of a server is deleted, and the server is restarted with its old id. */
    WIPED_DISK,
    /** An old copy of a server's data directory replaces the present one. */
    OLD_COPY,
    /**
     * Most data directories are deleted at once, and their servers restarted. The group is lost, and these servers must
     * not found a new one.
     */
    WIPED_MAJORITY,
    /** The machine of a server is suspended, and its clock stands still. */
    SUSPENSION,
    /** The machine of a client is suspended, and its clock stands still. */
    CLIENT_SUSPENSION,
    /** A server of a founded group starts with another list of nodes than before. */
    EDITED_LIST,
    /**
     * After everything else, the cluster is restored from copies of its data directories, several times, while clients stay connected.
     */
    RESTORED_CLUSTER,
    /** In clusters of their own, leaders fail after a membership change or their first entry has reached at most one other server. */
    STRANDED_CHANGE,
    /** In a cluster of its own, clients write and read more large values than the servers have memory for. */
    FULL_STATE,
    /** In a cluster of its own, a server runs an older version: before an upgrade, or by mistake after it. */
    OLDER_VERSION,
    /** Clients reach the cluster through a load balancer, and the leader's own address only now and then. Their node forwards. */
    ONE_REACHABLE_NODE,
    /** In a cluster of its own, the connections of a session are dropped silently, as by a NAT. New connections work. */
    BLACK_HOLE,
    /** In a cluster of its own, a session writes and reads more than its link carries within its TTL. */
    SLOW_LINK,
    /** In a cluster of its own, all servers lose their data and bootstrap again, several times, while clients stay connected. */
    LOST_DATA,
    /** In a cluster of its own, a message between servers takes several election timeouts, also during other faults. */
    TRICKLE;

    /** The name on the command line, such as {@code one-way-cut}. */
    public String spelling() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
