package io.balsa.server.cases;

import java.util.ArrayList;
import java.util.List;

/** The scenarios that Balsa must survive, by chapter. */
final class Cases {
    private Cases() {}

    /** Cases of one kind, in the order of their numbers. */
    record Chapter(String title, List<Case> cases) {}

    static List<Chapter> chapters() {
        return List.of(
                chapter("Election", 1, election()),
                chapter("Replication", 14, replication()),
                chapter("Persistence", 27, persistence()),
                chapter("Membership", 41, membership()),
                chapter("Snapshots", 50, snapshots()),
                chapter("Clients", 57, clients()),
                chapter("Locks", 67, locks()),
                chapter("Service registry", 77, registry()),
                chapter("Invalid and hostile input", 84, abuse()),
                chapter("Bootstrap and restore", 95, beginnings()),
                chapter("Entry points", 100, doors()),
                chapter("Without a quorum", 105, withoutQuorum()),
                chapter("Operations", 108, operation()),
                chapter("Multi-key operations", 111, severalKeys()),
                chapter("Faults of other Raft libraries", 121, otherLibraries()));
    }

    private static Chapter chapter(String title, int first, List<String> titles) {
        List<Case> cases = new ArrayList<>();
        for (String each : titles) {
            cases.add(new Case(first + cases.size(), each));
        }
        return new Chapter(title, List.copyOf(cases));
    }

    private static List<String> election() {
        return List.of(
                "Split votes resolve, with one leader per term",
                "Stepping down does not clear the vote",
                "A vote is durable before anything depends on it",
                "A node that comes back with a higher term does not disturb the cluster",
                "A node that alone sees no leader causes no endless elections",
                "A leader that cannot receive steps down",
                "A pre-candidate with a longer log is refused while the leader lives",
                "Late votes of an old term do not count",
                "A leader that was paused confirms itself before it serves",
                "Jumps of the wall clock change nothing",
                "Leadership leaves a node whose disk hangs",
                "A transfer to a slow or dead target is aborted",
                "A voter that takes itself for a learner votes");
    }

    private static List<String> replication() {
        return List.of(
                "The diverged logs of figure 7 converge",
                "An old term's entry is not committed by counting (figure 8)",
                "A conflicting suffix is removed, and only then",
                "Stale appends truncate nothing",
                "A late report of a sync does not count for new entries",
                "A leader counts itself only after its sync",
                "A follower that lost an acknowledged tail is noticed",
                "A far-behind follower is matched in few round trips",
                "A lost probe does not stop replication",
                "A pipeline recovers from a stalled disk",
                "Without a quorum, uncommitted bytes are bounded",
                "An invalid command has the same result everywhere",
                "Replicas are equal at equal index");
    }

    private static List<String> persistence() {
        return List.of(
                "A power cut loses nothing acknowledged",
                "A failed fsync halts the node, without an acknowledgement",
                "A torn tail is cut only above what was synced",
                "A flipped bit in the log is noticed",
                "A flipped bit in term or vote refuses to start",
                "A corrupt snapshot loses no state",
                "A missing or empty log is an error",
                "A full disk takes the node out cleanly",
                "A crash between snapshot and truncation recovers",
                "A crash at any write or rename leaves old or new",
                "A disk that drops a synced tail loses nothing for the others",
                "A wiped disk under the same ID is rejected",
                "A stalled writer gets no second one beside it",
                "A recovery that is killed can be repeated");
    }

    private static List<String> membership() {
        return List.of(
                "No change before a commit in the own term",
                "A concurrent membership change is rejected",
                "Changes during a partition never make two majorities",
                "A leader removes itself, and steps down",
                "A joint change survives its leader",
                "An overwritten configuration gives way to the one before",
                "A removed node disrupts nothing",
                "A learner is promoted only when caught up",
                "The ID of a removed node stays rejected");
    }

    private static List<String> snapshots() {
        return List.of(
                "A snapshot installs atomically despite lost, duplicated and reordered chunks",
                "An install survives a leader change",
                "A snapshot older than the log is ignored",
                "Two snapshots in quick succession",
                "A log purged during an install makes no endless cycle",
                "A large state is streamed, and heartbeats go on",
                "A snapshot during writes is cut at one index");
    }

    private static List<String> clients() {
        return List.of(
                "A retry after a lost reply has one effect and the same result",
                "A retry after session expiry is never executed",
                "The deduplication table is bounded and survives snapshots",
                "A timeout is unknown, not failed",
                "A deposed leader serves no stale read",
                "A read waits for the leader's first commit",
                "Confirmations count only for their own round and leader",
                "Lease reads are safe within the stated drift",
                "Local reads never go backwards within a session",
                "Stale hints lead to few redirects");
    }

    private static List<String> locks() {
        return List.of(
                "Tokens only grow",
                "A paused holder's token is rejected",
                "A waiter whose session died is not granted",
                "Locks expire at the same index everywhere",
                "Failovers never shorten a TTL",
                "The log decides between renewal and expiry",
                "Only the holder releases",
                "Waiters are served in order, the dead skipped",
                "A client that reconnects believes in no lost lock",
                "A waiter survives the loss of its watch");
    }

    private static List<String> registry() {
        return List.of(
                "The instances of an expired session vanish everywhere",
                "Reconnecting in time makes no gap and no duplicate",
                "A late deregistration leaves no phantom",
                "Flapping health is damped",
                "A watch survives a failover without gaps or duplicates",
                "A watch below the history is told to list again",
                "Masses of watchers and reconnects are bounded");
    }

    private static List<String> abuse() {
        return List.of(
                "A huge length is rejected before allocation",
                "Random bytes close only their connection",
                "Malformed protobuf is an error, bounded",
                "Slow and idle connections are closed",
                "A slow reader meets a bounded queue",
                "A TLS mismatch is rejected",
                "Another cluster is rejected",
                "A second node with the same ID is rejected",
                "A mistake in the configuration is named",
                "Protocol versions are negotiated or rejected",
                "A node halts when an essential component fails");
    }

    private static List<String> beginnings() {
        return List.of(
                "An edited list of nodes changes no member",
                "A first node that lost its disk does not bootstrap again",
                "A restored cluster never reuses tokens or revisions",
                "Clients and tools tell a former cluster from the present one",
                "A state that can't be read is refused, never an empty start");
    }

    private static List<String> doors() {
        return List.of(
                "A name is identical through every entry point, or rejected",
                "Unknown, duplicate and empty parameters are rejected",
                "The host's locale changes no file and no output",
                "A name with control characters forges no row",
                "Locks and sessions work when the state is full");
    }

    private static List<String> withoutQuorum() {
        return List.of(
                "Maps and services follow the members at once",
                "A lost response is an unknown outcome, and no second write follows",
                "A clock that is years ahead does not win for ever");
    }

    private static List<String> operation() {
        return List.of(
                "A total outage, a refused scrape, a slow disk and a certificate near its end each raise an alert",
                "The service can read what root has restored",
                "An application that mixes versions of libraries works, or the message names both versions");
    }

    private static List<String> severalKeys() {
        return List.of(
                "All pages of a list and of an export show one revision",
                "An interrupted import can be rerun",
                "A watch reports each change once, or says that it restarts",
                "No name and no value becomes a condition or an action",
                "A client that has lost its lock changes nothing",
                "A transaction does all or nothing",
                "An empty variable deletes no keys, and a watch of all keys does not take a node's memory",
                "A cross-group transaction commits or rolls back, wherever its client crashes",
                "Keys expire at the same index everywhere",
                "Another instance takes over the saga of one that has exited");
    }

    private static List<String> otherLibraries() {
        return List.of(
                "A leadership transfer does not survive a re-election (hashicorp/raft#696)",
                "A snapshot leaves no conflicting log behind (hashicorp/raft#697)",
                "A late response to a repeated ReadIndex request confirms no later read (etcd#20418)",
                "A leader without a quorum does not block a connected majority's election (openraft#2080)");
    }
}
