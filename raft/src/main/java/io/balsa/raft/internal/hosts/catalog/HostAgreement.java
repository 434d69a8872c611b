package io.balsa.raft.internal.hosts.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Makes the hosts agree on their {@link Roster}. Used with the catalog's lock held.
 *
 * <p>Hosts exchange catalog entries only while their rosters are equal. The quorum changes in two steps, as in joint consensus. First the
 * members become one more view. Then they, and at least half of each earlier view, send all their names to all members. Only then do the earlier
 * views go. So each name was either promised by a majority of the new view, or is known to all of it. Both steps need every member,
 * and therefore no leader.
 *
 * <p>A Raft group could not do this job: it can't bootstrap beside hosts of earlier versions, or outlive the loss of most hosts.
 */
final class HostAgreement {
    /** No compressed {@link CatalogMessage} begins like this, so earlier versions ignore it. */
    private static final String HEADER = "!hosts 1";

    /** How many rounds a host gets to connect before it may be dropped. */
    private static final int GRACE_ROUNDS = 6;

    /**
     * @param synced the hosts that have stored all of the sender's names, under this roster
     * @param wanted the hosts that the sender lists or is connected to
     */
    private record Report(Roster roster, Set<NodeId> synced, Set<NodeId> wanted) {}

    private final GroupCatalog catalog;
    private final CatalogHost host;
    private final NodeId self;
    private final Set<NodeId> listed;
    private final Map<NodeId, Report> reports = new TreeMap<>();
    private final Set<NodeId> synced = new TreeSet<>();
    private volatile Roster roster;
    private long digest;
    private int quietRounds;

    /** @param joins whether the list is known not to be the first of the cluster, so that its majority means nothing */
    HostAgreement(GroupCatalog catalog, Set<NodeId> listed, boolean joins, Optional<Roster> saved) {
        this.catalog = catalog;
        this.host = catalog.host;
        this.self = catalog.self;
        this.listed = new TreeSet<>(listed);
        Map<NodeId, Roster.Host> hosts = new TreeMap<>();
        listed.forEach(name -> hosts.put(
                name,
                new Roster.Host(
                        0, 0, Roster.State.ACTIVE, "", host.addressOf(name).orElse(""))));
        // Not saved before it changes, so the list of a host that has met no other can still be corrected.
        use(withSelf(saved.orElseGet(
                () -> new Roster(host.disk(), 0, hosts, joins ? Set.of() : Set.of(this.listed), Set.of()))));
    }

    /** Needs no lock. */
    Roster roster() {
        return roster;
    }

    long digest() {
        return digest;
    }

    /** Whether the cluster knows this host's name with another data directory. It then only listens for the roster that admits it. */
    boolean isRejected() {
        Roster.Host own = roster.host(self);
        return own.generation() == 0 ? host.isRejected() : !own.disk().equals(host.disk());
    }

    /** This host, and the peers that have reported the same roster. */
    Set<NodeId> agreeing() {
        return reporting(report -> report.roster().equals(roster));
    }

    /** Whether each host that agrees has sent its names to this one. */
    boolean hasAllNames() {
        return senders().containsAll(agreeing());
    }

    /** This host, and those that have sent their names to it since they last connected. */
    Set<NodeId> senders() {
        return reporting(report -> report.synced().contains(self));
    }

    private Set<NodeId> reporting(Predicate<Report> test) {
        Set<NodeId> hosts = new TreeSet<>(reports.keySet());
        hosts.removeIf(peer -> !test.test(reports.get(peer)));
        hosts.add(self);
        return hosts;
    }

    /** So that only later ones count. */
    void forgetReports() {
        reports.clear();
    }

    void peersChanged(Set<NodeId> peers) {
        reports.keySet().retainAll(peers);
        synced.removeIf(name -> !name.equals(self) && !peers.contains(name));
        quietRounds = 0;
    }

    static boolean isReport(byte[] message) {
        return message.length > 0 && message[0] == HEADER.charAt(0);
    }

    void received(NodeId from, byte[] message) {
        List<String> lines = ReportBytes.decode(message).lines().toList();
        if (lines.size() < 3 || !lines.get(0).equals(HEADER)) {
            throw new IllegalArgumentException("it is malformed, or of a later version");
        }
        Report report = new Report(
                Roster.decode(lines.subList(3, lines.size())),
                Roster.decodeIds(lines.get(1)),
                Roster.decodeIds(lines.get(2)));
        if (!report.equals(reports.put(from, report))) {
            catalog.retrySoon();
        }
        if (!roster.isUnrelatedTo(report.roster())) {
            change(roster.merge(report.roster()));
        }
    }

    /** The peers that belong to another cluster with the same ID. */
    List<NodeId> unrelated() {
        return reports.keySet().stream()
                .filter(peer -> roster.isUnrelatedTo(reports.get(peer).roster()))
                .toList();
    }

    /** Whether a catalog message with this digest counts. */
    boolean accepts(long theirs) {
        return theirs == digest && !isRejected();
    }

    /** Takes the step that is due, and reports to all peers. */
    void round(Set<NodeId> peers) {
        if (isRejected()) {
            return;
        }
        agreeing().stream()
                .filter(peer -> !synced.contains(peer) && catalog.isSyncedWith(peer))
                .forEach(synced::add);
        if (isChanging()) {
            Roster joint = roster.joint();
            change(joint.equals(roster) && canChangeViews(syncedWithAll()) ? roster.agreed() : joint);
        }
        if (++quietRounds > GRACE_ROUNDS) {
            quietRounds = 0;
            dropUnlisted(peers);
            forgetFormerHosts();
        }
        report(peers);
    }

    private void forgetFormerHosts() {
        Set<NodeId> former = new TreeSet<>(roster.hosts().keySet());
        former.removeAll(roster.members());
        if (!former.isEmpty()) {
            catalog.names().stream()
                    .filter(name -> name.known.phase() != Incarnation.Phase.DELETED)
                    .forEach(name -> former.removeAll(name.known.hosts()));
            former.forEach(host::forget);
        }
    }

    /** Whether the members are not the only view yet, and all hosts respond that the next step needs. */
    boolean isChanging() {
        // Hosts that join would otherwise become a cluster of their own.
        boolean waitsForCluster = roster.views().isEmpty() && roster.deciders().isEmpty();
        return !waitsForCluster && !roster.isAgreed() && canChangeViews(agreeing());
    }

    private boolean canChangeViews(Set<NodeId> those) {
        return !roster.members().isEmpty() && those.containsAll(roster.members()) && roster.blocksOthers(those);
    }

    /** The hosts whose names all members have stored, under this roster. */
    private Set<NodeId> syncedWithAll() {
        Set<NodeId> members = roster.members();
        Set<NodeId> hosts = agreeing();
        hosts.removeIf(name -> !(name.equals(self) ? synced : reports.get(name).synced()).containsAll(members));
        return hosts;
    }

    /** A host may also be retired by moving its replicas away, stopping it, and taking it off the lists. */
    private void dropUnlisted(Set<NodeId> peers) {
        Set<NodeId> unlisted = roster.members();
        unlisted.removeAll(wanted(peers));
        reports.values().forEach(report -> unlisted.removeAll(report.wanted()));
        unlisted.removeIf(
                name -> !roster.takesReplicas(name) || !catalog.namesOn(name).isEmpty());
        if (agreeing().containsAll(peers) && hasAllNames() && roster.blocksOthers(agreeing())) {
            unlisted.forEach(name -> change(roster.with(name, roster.host(name).in(Roster.State.UNLISTED))));
        }
    }

    private Set<NodeId> wanted(Set<NodeId> peers) {
        Set<NodeId> wanted = new TreeSet<>(listed);
        wanted.addAll(peers);
        return wanted;
    }

    private Roster withSelf(Roster known) {
        Roster.Host own = known.host(self);
        if (own.generation() > 0 && !own.disk().equals(host.disk())) {
            return known;
        }
        String address = host.addressOf(self).orElse("");
        own = own.version() > 0 && own.address().equals(address) ? own : own.at(address);
        return known.with(self, own.state() == Roster.State.UNLISTED ? own.in(Roster.State.ACTIVE) : own);
    }

    /** Saves a later roster, and then uses it. */
    void change(Roster later) {
        Roster next = withSelf(later);
        if (!next.equals(roster)) {
            host.save(next);
            use(next);
            catalog.forgetResponses();
            report(host.peers());
        }
    }

    private void use(Roster next) {
        roster = next;
        digest = UUID.nameUUIDFromBytes(String.join("\n", next.encode()).getBytes(UTF_8))
                .getLeastSignificantBits();
        synced.clear();
        synced.add(self);
        quietRounds = 0;
        next.hosts().forEach((name, peer) -> {
            if (!name.equals(self) && peer.generation() > 0) {
                host.admit(name, peer.disk());
            }
            if (!name.equals(self) && peer.isMember()) {
                host.connect(name, peer.address());
            }
        });
    }

    private void report(Set<NodeId> peers) {
        if (!isRejected()) {
            byte[] message = ReportBytes.encode(HEADER + "\n" + Roster.encodeIds(synced) + "\n"
                    + Roster.encodeIds(wanted(peers)) + "\n" + String.join("\n", roster.encode()));
            peers.forEach(peer -> host.send(peer, message));
        }
    }
}
