package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation.Phase;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.StorageException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One host's catalog of groups. It sends each {@link CatalogEntry} to each peer until both agree, and makes the local replica match the entry.
 * No step has a coordinator: any host that sees its condition takes it, so a crash leaves nothing half done. Thread-safe.
 *
 * <ul>
 *   <li>A group becomes active once all its initial members and a quorum of the {@link Roster} have promised it the name.
 *   <li>The leader carries out its moves. A host starts a replica when it finds itself among the learners, and erases one that was removed.
 *   <li>It is deleted once the hosts that have stopped it leave no quorum.
 *   <li>A restore stops it in the same way. Hosts then set their replicas aside, until the name is deleted.
 * </ul>
 */
public final class GroupCatalog {
    /** How often {@link #tick} is called. */
    public static final long TICK_MILLIS = 100;

    static final int TICKS_PER_RETRY = 5;

    final NodeId self;
    final CatalogHost host;
    final HostAgreement hosts;
    final Confirmations confirmations = new Confirmations(this);
    final LeaderSteps leaderSteps = new LeaderSteps(this);
    final RoundTrips roundTrips = new RoundTrips(this);
    final CatalogBacklog backlog = new CatalogBacklog(this);
    final boolean isAutomatic;

    /** Changed with the lock held. That is also held during a sync, so what is saved can be read without it. */
    private final Map<String, Name> names = new ConcurrentSkipListMap<>();

    /** False while all names are {@linkplain Name#settled settled}, so that a tick visits none. */
    private volatile boolean needsScan = true;

    private final Map<NodeId, TombstoneWindow> windows = new TreeMap<>();

    private long ticks;
    private Set<NodeId> lastPeers = Set.of();

    /**
     * @param listed the hosts in this one's list, including itself
     * @param joins whether the host is added to an existing cluster
     * @param isAutomatic whether the host starts its replicas itself. Otherwise a removed replica of a listed group keeps running, as in released versions
     * @param entries what the host has stored per name; no bytes for a corrupt entry of a group without data
     * @param withData the groups of which the host has any data
     * @throws StorageException if an entry can't be read
     */
    public GroupCatalog(
            NodeId self,
            Set<NodeId> listed,
            boolean joins,
            boolean isAutomatic,
            CatalogHost host,
            Optional<Roster> roster,
            Map<String, byte[]> entries,
            Collection<String> withData) {
        this.self = self;
        this.isAutomatic = isAutomatic;
        this.host = host;
        this.hosts = new HostAgreement(this, listed, joins, roster);
        entries.forEach((group, bytes) -> {
            Name name = name(group);
            name.isForgotten = bytes.length == 0;
            try {
                name.saved = name.isForgotten ? CatalogEntry.NONE : CatalogEntry.decode(bytes);
            } catch (IllegalArgumentException e) {
                throw new StorageException(
                        "can't read the catalog entry of group '" + group + "': " + e.getMessage(), e);
            }
            name.known = name.saved.incarnation();
        });
        for (String group : withData) {
            Name name = name(group);
            if (name.saved.replica().isEmpty() && mayStartFromList(name)) {
                // A released version has written this data.
                assignFromList(name);
            }
            name.hasLeftovers = name.saved.replica().isEmpty();
        }
    }

    Name name(String group) {
        Name name = names.computeIfAbsent(group, Name::new);
        // The caller may change it.
        needsScan = true;
        return name;
    }

    Collection<Name> names() {
        return names.values();
    }

    /** The groups that have or are getting a member on a host. */
    List<Name> namesOn(NodeId member) {
        return names().stream()
                .filter(name -> name.known.phase() != Phase.DELETED
                        && name.known.hosts().contains(member))
                .toList();
    }

    /** Does not block. */
    public Roster roster() {
        return hosts.roster();
    }

    /** Whether the cluster knows this host's name with another data directory. Does not block. */
    public boolean isRejected() {
        return hosts.isRejected();
    }

    boolean isQuorum(Set<NodeId> those) {
        return roster().isQuorum(those) && !isRejected();
    }

    String whyNoQuorum(Set<NodeId> those) {
        if (isRejected()) {
            return HostsView.whyRejected(self);
        }
        return those + " are no quorum of the hosts " + roster().members()
                + (isQuorum(reachable())
                        ? "; enough others are connected, but have not responded"
                        : distrustAmong(roster().members())
                                .orElse("; start the others, or if their data is lost for good,"
                                        + " see `balsa host abandon`"));
    }

    /** A clause about the first of these hosts that runs, but is cut off by a certificate or a TLS setting. */
    Optional<String> distrustAmong(Collection<NodeId> others) {
        return others.stream()
                .flatMap(other -> host.distrustOf(other).map(why -> "; host " + other + " runs, but " + why).stream())
                .findFirst();
    }

    /** This host, and those of any version that are connected to it. */
    Set<NodeId> reachable() {
        Set<NodeId> reachable = new TreeSet<>(host.reachable());
        reachable.add(self);
        return reachable;
    }

    /** Whether a replica was on a lost disk. One that its host still reports is not, so data is never erased for its ID alone. */
    boolean isLost(Name name, NodeId replica) {
        NodeId owner = Incarnation.hostOf(replica);
        CatalogEntry entry = owner.equals(self) ? name.saved : name.heard.getOrDefault(owner, CatalogEntry.NONE);
        return roster().isLost(replica) && !entry.replica().equals(Optional.of(replica));
    }

    /** The groups of which this host has a replica, whether or not it runs. */
    public SortedSet<String> replicas() {
        return names.values().stream()
                .filter(name -> name.saved.replica().isPresent())
                .map(name -> name.group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The hosts of each active group, learners included, as far as this host knows. */
    public Map<String, SortedSet<String>> placement() {
        Map<String, SortedSet<String>> placement = new TreeMap<>();
        names.forEach((group, name) -> {
            Incarnation saved = name.saved.incarnation();
            if (saved.phase() == Phase.ACTIVE) {
                SortedSet<String> ofGroup = new TreeSet<>();
                saved.members().members().forEach(member -> ofGroup.add(member.name()));
                placement.put(group, ofGroup);
            }
        });
        return placement;
    }

    /** The hosts of the voters of an active group of which this host has no replica, or has stopped it for a trial; otherwise none. Does not block. */
    public List<NodeId> hostsElsewhere(String group) {
        return Optional.ofNullable(names.get(group))
                .filter(name -> name.saved.replica().isEmpty() || name.isOnTrial)
                .map(name -> name.saved)
                .filter(saved -> saved.incarnation().phase() == Phase.ACTIVE)
                .map(saved -> saved.incarnation().members().voters().stream()
                        .map(Incarnation::hostOf)
                        .toList())
                .orElse(List.of());
    }

    /** Whether the group of this host's replica is known to be deleted, or to be on its way there. */
    public synchronized boolean isDeleted(String group) {
        return isDeleted(name(group));
    }

    private static boolean isDeleted(Name name) {
        return !name.known.isLive()
                || name.known.number() != name.saved.incarnation().number();
    }

    /** Whether no group has this name, as far as this host knows. */
    public synchronized boolean isUnused(String group) {
        return knownOf(group).phase() == Phase.DELETED;
    }

    /** The definition of the group of a running replica, whose members may be ahead of the catalog. Does not block. */
    public GroupDefinition definitionOf(String group, Configuration applied) {
        Incarnation saved = name(group).saved.incarnation();
        return GroupDefinition.of(applied.isJoint() ? saved : saved.withMembers(applied));
    }

    /** A number that grows whenever a group of this name is created, restored or deleted. */
    public synchronized long revisionOf(String group) {
        Incarnation known = knownOf(group);
        return 2 * known.number() + (known.phase().compareTo(Phase.DELETING) >= 0 ? 1 : 0);
    }

    /** The id of this host's replica, also while it stops. */
    public Optional<NodeId> replicaId(String group) {
        return Optional.ofNullable(names.get(group)).flatMap(name -> name.saved.replica());
    }

    /** The entry of a replica that may start now. */
    public synchronized Optional<CatalogEntry> replica(String group) {
        return Optional.ofNullable(names.get(group))
                .filter(name -> name.saved.replica().isPresent() && !name.isStopping)
                .map(name -> name.saved);
    }

    /**
     * Like {@link #replica}, but a name that was never created or deleted gets a replica that starts from the host's member list.
     *
     * @throws IllegalStateException if the host can't have one
     */
    public synchronized CatalogEntry replicaOrListed(String group) {
        Name name = name(group);
        if (name.saved.replica().isEmpty() && mayStartFromList(name)) {
            Optional<String> forgotten = whatIsForgotten(group, self);
            if (forgotten.isPresent()) {
                throw cannotStart(group, forgotten.get() + (roster().isLost(self) ? thenStart(name.known) : ""));
            }
            assignFromList(name);
        }
        return replica(group)
                .orElseThrow(() -> cannotStart(
                        group,
                        mayStartFromList(name)
                                ? "its replica is being removed"
                                : whyTaken(name.known) + thenStart(name.known)));
    }

    /** Why a host must not bootstrap a group of this name from its member list; empty if it may. Once the group has committed, only a late voter may. */
    public synchronized Optional<String> whyNotFromList(String group, NodeId member) {
        Incarnation known = knownOf(group);
        boolean isLateVoter =
                known.isListed() && known.isLive() && known.members().isVoter(member);
        return known.equals(Incarnation.NONE) || known.mayBeUnborn() || isLateVoter
                ? whatIsForgotten(group, member)
                : Optional.of(whyTaken(known));
    }

    /** A replica from a list has the plain name of its host as its ID, which may have voted before. */
    private Optional<String> whatIsForgotten(String group, NodeId member) {
        if (roster().isLost(member)) {
            return Optional.of("host " + member + " was replaced, so it gets replicas only by create, join and move");
        }
        return Optional.ofNullable(names.get(group))
                .filter(name -> name.isForgotten)
                .map(name -> "its catalog entry is corrupt, and too few hosts have sent theirs yet");
    }

    /** Throws an {@link IllegalStateException} if a group of this name is known to have a member on another host. */
    public synchronized void checkNoOtherMembers(String group) {
        Incarnation known = knownOf(group);
        if (known.isLive() && !Set.of(self).containsAll(known.members().members())) {
            throw cannotStart(group, whyTaken(known) + thenStart(known));
        }
    }

    private Incarnation knownOf(String group) {
        Name name = names.get(group);
        return name == null ? Incarnation.NONE : name.known;
    }

    private IllegalStateException cannotStart(String group, String why) {
        return new IllegalStateException("node " + self + " can't start group '" + group + "': " + why);
    }

    private String thenStart(Incarnation known) {
        return isAutomatic || known.phase() == Phase.REPLACING ? "" : ManualStarts.HERE;
    }

    private static String whyTaken(Incarnation known) {
        if (known.phase() == Phase.REPLACING) {
            return "a restore is replacing that group";
        }
        return known.isLive()
                ? "that group has the members " + known.members().members()
                        + "; to get a replica of it, call join(group) or move(group, from, to)"
                : "that group was deleted; to use its name again, call create(group, hosts)";
    }

    private boolean mayStartFromList(Name name) {
        Incarnation known = name.known;
        return known.equals(Incarnation.NONE)
                || (known.isListed()
                        && known.isLive()
                        && !known.members().isLearner(self)
                        && !known.members().removed().contains(self));
    }

    private void assignFromList(Name name) {
        name.known = name.known.merge(Incarnation.LISTED);
        save(name, new CatalogEntry(name.known, Optional.of(self), false, Configuration.EMPTY));
    }

    /**
     * Takes the message of a peer.
     *
     * @throws IllegalArgumentException if it is malformed, or of a later version
     */
    public synchronized void received(NodeId from, byte[] bytes) {
        if (HostAgreement.isReport(bytes)) {
            hosts.received(from, bytes);
            return;
        }
        CatalogMessage message = CatalogMessage.decode(bytes);
        if (!hosts.accepts(message.roster())) {
            if (names.containsKey(message.group())) {
                backlog.noteIgnored(from, message.group(), message.entry());
            }
            return;
        }
        roundTrips.received(from, message);
        CatalogEntry entry = message.entry();
        // A question about an unused name leaves no trace.
        Name name = entry.equals(CatalogEntry.NONE)
                ? names.getOrDefault(message.group(), new Name(message.group()))
                : name(message.group());
        CatalogEntry before = name.heard.put(from, entry);
        if (before != null && !before.equals(entry)) {
            noteStep(from, name);
        } else if (before == null && names.containsKey(name.group)) {
            // This may be no step, since each new call asks for the entries again.
            backlog.noteActive(from);
        }
        name.known = yieldsTo(name, entry.incarnation()) ? entry.incarnation() : name.known.merge(entry.incarnation());
        if (!message.learners().isEmpty()) {
            name.lastIndex = message.lastIndex();
            name.learners = message.learners();
            name.reports++;
        }
        advance(name);
        if (message.wantsResponse()) {
            send(from, name, false);
        }
        windowTo(from).received(name);
    }

    private void noteStep(NodeId on, Name name) {
        name.steps++;
        backlog.noteActive(on);
    }

    /** A host may start a name from its list before it hears that the name is taken. That replica never gets the consent to bootstrap. */
    private boolean yieldsTo(Name name, Incarnation other) {
        return name.known.mayBeUnborn()
                && other.number() == name.known.number()
                && other.phase() == Phase.ACTIVE
                && !other.isListed()
                && (name.saved.replica().isEmpty() || runsWithoutData(name));
    }

    private boolean runsWithoutData(Name name) {
        return host.running(name.group)
                .map(replica -> replica.node().status())
                .filter(status -> status.term() == 0 && status.lastIndex() == 0)
                .isPresent();
    }

    /** Makes the next tick retry. */
    void retrySoon() {
        ticks = 0;
    }

    /** What the peers have said under an earlier roster no longer counts. */
    void forgetResponses() {
        for (Name name : names()) {
            name.heard.clear();
            name.settled = null;
        }
        needsScan = true;
        retrySoon();
    }

    /** Whether a peer has stored the same group as this host under each name, whatever their members are by now. */
    boolean isSyncedWith(NodeId peer) {
        return names().stream()
                .allMatch(name -> name.heard.containsKey(peer)
                        && name.heard.get(peer).incarnation().isSameGroup(name.known));
    }

    /** The host calls this after a replica has started, and after it has applied other members. Does not block. */
    public void membersApplied() {
        needsScan = true;
    }

    /** Notes what the replicas have applied, and retries what has not succeeded. */
    @SuppressWarnings("ReferenceEquality")
    public synchronized void tick() {
        backlog.ticked();
        boolean retries = ticks++ % TICKS_PER_RETRY == 0;
        Set<NodeId> peers = retries ? host.peers() : Set.of();
        boolean hasSamePeers = !retries || peers.equals(lastPeers);
        lastPeers = retries ? Set.copyOf(peers) : lastPeers;
        if (!hasSamePeers) {
            hosts.peersChanged(peers);
            backlog.peersChanged(peers);
            windows.keySet().retainAll(peers);
        }
        if (retries) {
            hosts.round(peers);
            roundTrips.retry(peers);
            windows.values().forEach(TombstoneWindow::retry);
        }
        if (hasSamePeers && !needsScan) {
            return;
        }
        if (retries) {
            needsScan = false;
        }
        for (Name name : names()) {
            boolean isSettled = name.settled == name.known && hasSamePeers;
            if (isSettled && !(retries && hasOtherMembers(name))) {
                continue;
            }
            needsScan = true;
            if (isSettled
                    && host.running(name.group)
                            .filter(GroupCatalog::hasCommitted)
                            .isEmpty()) {
                continue;
            }
            if (name.saved.replica().isPresent() && name.known.isSameGroup(name.saved.incarnation())) {
                host.running(name.group).ifPresent(replica -> observe(name, replica));
            }
            if (retries || !name.known.equals(name.saved.incarnation())) {
                advance(name);
            }
            boolean maySettle = retries;
            for (NodeId peer : peers) {
                if (name.isAgreedBy(peer)) {
                    continue;
                }
                if (name.isIdleTombstone()) {
                    windowTo(peer).send(name);
                } else {
                    send(peer, name, true);
                    maySettle = false;
                }
            }
            name.settled = maySettle && hasNoStepDue(name) ? name.known : null;
        }
    }

    private TombstoneWindow windowTo(NodeId peer) {
        return windows.computeIfAbsent(peer, any -> new TombstoneWindow(this, peer));
    }

    /** Whether a peer is working through a backlog of this host's tombstones. */
    boolean areTombstonesAdvancing() {
        return windows.values().stream().anyMatch(TombstoneWindow::isAdvancing);
    }

    private boolean hasOtherMembers(Name name) {
        return host.running(name.group)
                .filter(replica -> !replica.applied().equals(name.applied))
                .isPresent();
    }

    private boolean hasNoStepDue(Name name) {
        Phase phase = name.known.phase();
        boolean isInPlace = name.saved.replica().isPresent()
                ? phase == Phase.ACTIVE && !name.known.members().isLearner(self)
                : (phase == Phase.ACTIVE || phase == Phase.DELETED)
                        && name.known.memberOn(self).isEmpty();
        return isInPlace
                && name.work.isDone()
                && !name.isStopping
                && !name.hasLeftovers
                && !name.isForgotten
                && !leaderSteps.areDue(name)
                && name.known.equals(name.saved.incarnation());
    }

    /** A group that waits for its bootstrap has members too, which may never be committed. */
    private static boolean hasCommitted(CatalogHost.Running replica) {
        return replica.node().status().commitIndex() > 0;
    }

    private void observe(Name name, CatalogHost.Running replica) {
        Configuration applied = replica.applied();
        if (!applied.equals(name.applied) && !applied.isJoint() && hasCommitted(replica)) {
            name.applied = applied;
            name.known = name.known.withMembers(applied);
        }
        if (leaderSteps.areDue(name) && leaderSteps.take(name, replica.node())) {
            broadcast(message(name, false, name.learners));
        }
    }

    /** Takes each step that is due. */
    void advance(Name name) {
        needsScan = true;
        name.settled = null;
        if (name.isForgotten
                && !isQuorum(name.heard.keySet())
                && !responded(name).containsAll(roster().members())) {
            return;
        }
        name.isForgotten = false;
        try {
            if (name.work.isDone()) {
                reconcile(name);
            }
            Incarnation saved = name.saved.incarnation();
            if (name.work.isDone() && name.known.equals(saved) && confirmations.isConfirmed(name)) {
                name.known = saved.phase() == Phase.CREATING
                        ? saved.in(Phase.ACTIVE)
                        : Incarnation.tombstone(saved.number());
                reconcile(name);
            }
        } catch (StorageException failure) {
            host.failed(name.group, failure);
        }
    }

    /** Stores what is known. A replica stops before its entry says so, and its data goes after that and before the next one is assigned. */
    private void reconcile(Name name) {
        CatalogEntry saved = name.saved;
        if (hasDeletedRestored(name) && host.hasSetAside(name.group)) {
            then(name, host.eraseSetAside(name.group), erased -> {});
        } else if (saved.replica().isPresent() && (name.isStopping || isObsolete(name))) {
            name.isStopping = true;
            Incarnation cause = name.known;
            then(name, host.stop(name.group), lastMembers -> {
                // If the name was freed meanwhile, a later step decides whether that was a deletion.
                Incarnation next = cause.keepsReplaced() && !name.known.keepsReplaced() ? cause : name.known;
                save(name, withoutReplica(name, next, lastMembers));
                name.isStopping = false;
                name.hasLeftovers = true;
                name.needsRestart = false;
                name.applied = Configuration.EMPTY;
            });
        } else if (name.hasLeftovers) {
            CompletableFuture<?> step =
                    wasReplaced(saved.incarnation()) ? host.setAside(name.group) : host.erase(name.group);
            then(name, step, erased -> name.hasLeftovers = false);
        } else if (name.needsRestart && host.running(name.group).isEmpty()) {
            name.needsRestart = false;
            then(name, host.start(name.group), started -> {});
        } else if (saved.replica().isPresent()) {
            name.needsRestart = false;
            save(name, new CatalogEntry(name.known, saved.replica(), saved.joins(), name.rivalMembers()));
        } else {
            assign(name);
        }
    }

    /** Whether a restore has taken this host's replica away. One that was removed from the restored group is only erased. */
    private boolean wasReplaced(Incarnation saved) {
        boolean wasRemoved = saved.isLive()
                && saved.members().removed().stream().map(Incarnation::hostOf).anyMatch(self::equals);
        return saved.keepsReplaced() && !wasRemoved;
    }

    /** Whether a deletion is about to be saved. The tombstone of a replaced group is none, since earlier versions write it in a restore. */
    private static boolean hasDeletedRestored(Name name) {
        Incarnation saved = name.saved.incarnation();
        boolean isOnlyFreed =
                saved.phase() == Phase.REPLACING && name.known.equals(Incarnation.tombstone(saved.number()));
        return name.known.phase() == Phase.DELETING
                || (saved.keepsReplaced() && !name.known.keepsReplaced() && !isOnlyFreed);
    }

    private boolean isObsolete(Name name) {
        Incarnation known = name.known;
        if (isDeleted(name) || !known.isSameGroup(name.saved.incarnation()) || waitsInVain(name)) {
            return true;
        }
        return known.members().removed().contains(name.saved.replica().orElseThrow())
                && (isAutomatic || !known.isListed() || known.memberOn(self).isPresent());
    }

    /** Whether an empty replica waits to bootstrap a group that has added it as a learner, or knows it with a lost disk. It can only join. */
    private boolean waitsInVain(Name name) {
        if (name.saved.usesMemberList() && roster().isLost(self)) {
            return runsWithoutData(name);
        }
        return name.saved.usesMemberList()
                && name.known.members().isLearner(self)
                && host.running(name.group)
                        .flatMap(replica -> replica.node().status().exclusion())
                        .filter(why -> why.reason() == Exclusion.Reason.WAITING)
                        .isPresent();
    }

    private void assign(Name name) {
        Incarnation known = name.known;
        Incarnation before = name.saved.incarnation();
        Optional<NodeId> member =
                known.memberOn(self).filter(id -> known.phase() == Phase.ACTIVE && !roster().isLost(id));
        boolean joins = member.filter(known.members()::isLearner).isPresent();
        // Only from its own promise: a voter without one has lost its disk, and with it its votes.
        boolean bootstraps = member.filter(known.initial()::isVoter).isPresent()
                && before.phase() == Phase.CREATING
                && before.isSameGroup(known);
        if (joins || bootstraps) {
            save(name, new CatalogEntry(known, member, joins, Configuration.EMPTY));
            then(name, host.start(name.group), started -> {});
        } else {
            save(name, withoutReplica(name, known, lastMembersWithoutReplica(name)));
        }
    }

    private static Configuration lastMembersWithoutReplica(Name name) {
        Incarnation before = name.saved.incarnation();
        if (before.phase() == Phase.CREATING) {
            // The group may have become active elsewhere, with the members to which this host has promised the name.
            return before.initial();
        }
        // The deletion may have begun on a host that knows only a rival.
        return before.isLive() && !before.isSameGroup(name.known) ? before.members() : name.saved.lastMembers();
    }

    private static CatalogEntry withoutReplica(Name name, Incarnation next, Configuration lastMembers) {
        boolean reports =
                next.isStopping() && next.number() == name.saved.incarnation().number();
        return new CatalogEntry(next, Optional.empty(), false, reports ? lastMembers : Configuration.EMPTY);
    }

    /** If the step or its sequel fails, a later tick tries again. */
    <T> void then(Name name, CompletableFuture<T> step, Consumer<T> sequel) {
        CompletableFuture<Void> work = new CompletableFuture<>();
        name.work = work;
        CompletableFuture<?> unused = step.thenAccept(result -> {
                    synchronized (this) {
                        sequel.accept(result);
                        noteStep(self, name);
                        work.complete(null);
                        advance(name);
                    }
                })
                .exceptionally(failure -> {
                    host.failed(name.group, failure);
                    work.completeExceptionally(failure);
                    return null;
                });
    }

    private void save(Name name, CatalogEntry entry) {
        if (!entry.equals(name.saved)) {
            host.save(name.group, entry.encode());
            name.saved = entry;
            noteStep(self, name);
            ask(name);
        }
    }

    /** Sends the entry to all peers, which respond with theirs. */
    void ask(Name name) {
        broadcast(message(name, true, Map.of()));
    }

    private void broadcast(byte[] message) {
        host.peers().forEach(peer -> host.send(peer, message));
    }

    void send(NodeId to, Name name, boolean wantsResponse) {
        host.send(to, message(name, wantsResponse, Map.of()));
    }

    private byte[] message(Name name, boolean wantsResponse, Map<NodeId, Long> learners) {
        return new CatalogMessage(name.group, wantsResponse, name.saved, name.lastIndex, learners, hosts.digest())
                .encode();
    }

    /** Sends a request to a group's replica on each connected host. Returns the responses by host. */
    Map<NodeId, CompletableFuture<ClientResponse>> submitToReplicas(Name name, ClientRequest request) {
        Set<NodeId> peers = host.peers();
        Map<NodeId, CompletableFuture<ClientResponse>> responses = new TreeMap<>();
        name.known.hosts().stream()
                .filter(to -> to.equals(self) || peers.contains(to))
                .sorted()
                .forEach(to -> responses.put(to, host.submit(to, name.group, request)));
        return responses;
    }

    /** This host, and those that have responded about a name. */
    Set<NodeId> responded(Name name) {
        Set<NodeId> responded = new TreeSet<>(name.heard.keySet());
        responded.add(self);
        return responded;
    }

    /** Forgets a name that was only asked about. */
    void forgetIfUnused(Name name) {
        if (name.known.equals(Incarnation.NONE) && !name.isForgotten && !name.isOnTrial) {
            names.remove(name.group);
        }
    }
}
