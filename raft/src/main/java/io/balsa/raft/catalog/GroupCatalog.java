package io.balsa.raft.catalog;

import io.balsa.raft.catalog.Incarnation.Phase;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.node.RaftNode;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StorageException;
import java.util.Collection;
import java.util.HashSet;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One host's catalog of groups. It sends each {@link CatalogEntry} to each peer until both agree, and makes the local replica match the entry.
 * No step has a coordinator: any host that sees its condition takes it, so a crash leaves nothing half done. Thread-safe.
 *
 * <ul>
 *   <li>A group becomes active once all its initial members and a majority of the listed hosts have promised it the name.
 *   <li>The leader carries out its moves. A host starts a replica when it finds itself among the learners, and erases one that was removed.
 *   <li>It is deleted once the hosts that have stopped it leave no quorum.
 * </ul>
 */
public final class GroupCatalog {
    /** How often {@link #tick} is called. */
    public static final long TICK_MILLIS = 100;

    private static final int TICKS_PER_RETRY = 5;

    /** A learner that is silent for longer makes no progress. */
    private static final long MAX_SILENT_MILLIS = 2_000;

    final NodeId self;
    final CatalogHost host;
    final Set<NodeId> listed;

    private final boolean isAutomatic;
    /** Changed with the lock held. That is also held during a sync, so what is saved can be read without it. */
    private final Map<String, Name> names = new ConcurrentSkipListMap<>();

    private long ticks;
    private Set<NodeId> lastPeers = Set.of();

    /** All that this host knows of one name. */
    static final class Name {
        final String group;
        final Map<NodeId, CatalogEntry> heard = new TreeMap<>();
        volatile CatalogEntry saved = CatalogEntry.NONE;

        /** Ahead of {@link #saved} while the replica stops. */
        Incarnation known = Incarnation.NONE;

        /** The start, stop or erasure in flight. */
        CompletableFuture<?> work = CompletableFuture.completedFuture(null);

        /** Whether data may be left that belongs to no replica. */
        boolean hasLeftovers;

        boolean isStopping;

        /** The same object as {@link #known} while no step is due and all peers agree. Ticks skip such a name, so idle groups cost little. */
        Incarnation settled;

        Configuration applied = Configuration.EMPTY;
        CompletableFuture<?> change = CompletableFuture.completedFuture(null);

        // The leader's latest report of a move, and how many it has made.
        long lastIndex;
        Map<NodeId, Long> learners = Map.of();
        long reports;

        Name(String group) {
            this.group = group;
        }
    }

    /**
     * @param listed the hosts in this one's list, including itself
     * @param isAutomatic whether the host starts its replicas itself. Otherwise a removed replica of a listed group keeps running, as in released versions
     * @param entries what {@link CatalogHost#save} has stored
     * @param withData the groups of which the host has any data
     * @throws StorageException if an entry can't be read
     */
    public GroupCatalog(
            NodeId self,
            Set<NodeId> listed,
            boolean isAutomatic,
            CatalogHost host,
            Map<String, byte[]> entries,
            Collection<String> withData) {
        this.self = self;
        this.listed = new TreeSet<>(listed);
        this.isAutomatic = isAutomatic;
        this.host = host;
        entries.forEach((group, bytes) -> {
            Name name = name(group);
            try {
                name.saved = CatalogEntry.decode(bytes);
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
        return names.computeIfAbsent(group, Name::new);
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
        Map<String, SortedSet<String>> hosts = new TreeMap<>();
        names.forEach((group, name) -> {
            Incarnation saved = name.saved.incarnation();
            if (saved.phase() == Phase.ACTIVE) {
                SortedSet<String> ofGroup = new TreeSet<>();
                saved.members().members().forEach(member -> ofGroup.add(member.name()));
                hosts.put(group, ofGroup);
            }
        });
        return hosts;
    }

    /** The hosts of the voters of an active group of which this host has no replica; otherwise none. Does not block. */
    public List<NodeId> hostsElsewhere(String group) {
        return Optional.ofNullable(names.get(group))
                .map(name -> name.saved)
                .filter(saved ->
                        saved.replica().isEmpty() && saved.incarnation().phase() == Phase.ACTIVE)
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
            assignFromList(name);
        }
        return replica(group)
                .orElseThrow(() -> cannotStart(
                        group, mayStartFromList(name) ? "its replica is being removed" : whyTaken(name.known)));
    }

    /** Why a host must not bootstrap a group of this name from its member list; empty if it may. Once the group has committed, only a late voter may. */
    public synchronized Optional<String> whyNotFromList(String group, NodeId member) {
        Incarnation known = knownOf(group);
        boolean isLateVoter =
                known.isListed() && known.isLive() && known.members().isVoter(member);
        return known.equals(Incarnation.NONE) || known.mayBeUnborn() || isLateVoter
                ? Optional.empty()
                : Optional.of(whyTaken(known));
    }

    /** Throws an {@link IllegalStateException} if a group of this name is known to have a member on another host. */
    public synchronized void checkNoOtherMembers(String group) {
        Incarnation known = knownOf(group);
        if (known.isLive() && !Set.of(self).containsAll(known.members().members())) {
            throw cannotStart(group, whyTaken(known));
        }
    }

    private Incarnation knownOf(String group) {
        Name name = names.get(group);
        return name == null ? Incarnation.NONE : name.known;
    }

    private IllegalStateException cannotStart(String group, String why) {
        return new IllegalStateException("node " + self + " can't start group '" + group + "': " + why);
    }

    private static String whyTaken(Incarnation known) {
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
        CatalogMessage message = CatalogMessage.decode(bytes);
        CatalogEntry entry = message.entry();
        // A question about an unused name leaves no trace.
        Name name = entry.equals(CatalogEntry.NONE)
                ? names.getOrDefault(message.group(), new Name(message.group()))
                : name(message.group());
        name.heard.put(from, entry);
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
    }

    /** A host may start a name from its list before it hears that the name is taken. That replica never gets the consent to bootstrap. */
    private boolean yieldsTo(Name name, Incarnation other) {
        return name.known.mayBeUnborn()
                && other.number() == name.known.number()
                && other.phase() == Phase.ACTIVE
                && !other.isListed()
                && (name.saved.replica().isEmpty()
                        || host.running(name.group)
                                .map(replica -> replica.node().status())
                                .filter(status -> status.term() == 0 && status.lastIndex() == 0)
                                .isPresent());
    }

    /** Notes what the replicas have applied, and retries what has not succeeded. */
    @SuppressWarnings("ReferenceEquality")
    public synchronized void tick() {
        boolean retries = ticks++ % TICKS_PER_RETRY == 0;
        Set<NodeId> peers = retries ? host.peers() : Set.of();
        boolean hasSamePeers = !retries || peers.equals(lastPeers);
        lastPeers = retries ? Set.copyOf(peers) : lastPeers;
        for (Name name : List.copyOf(names.values())) {
            if (name.settled == name.known && hasSamePeers && !(retries && hasOtherMembers(name))) {
                continue;
            }
            if (name.saved.replica().isPresent() && name.known.isSameGroup(name.saved.incarnation())) {
                host.running(name.group).ifPresent(replica -> observe(name, replica));
            }
            if (retries || !name.known.equals(name.saved.incarnation())) {
                advance(name);
            }
            boolean isAgreed = retries;
            for (NodeId peer : peers) {
                CatalogEntry heard = name.heard.get(peer);
                if (heard == null || !heard.incarnation().equals(name.saved.incarnation())) {
                    send(peer, name, true);
                    isAgreed = false;
                }
            }
            name.settled = isAgreed && hasNoStepDue(name) ? name.known : null;
        }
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
                && name.known.moves().isEmpty()
                && name.known.equals(name.saved.incarnation());
    }

    private void observe(Name name, CatalogHost.Running replica) {
        Configuration applied = replica.applied();
        // A group that waits for its bootstrap has members too, which may never be committed.
        if (!applied.equals(name.applied)
                && !applied.isJoint()
                && replica.node().status().commitIndex() > 0) {
            name.applied = applied;
            name.known = name.known.withMembers(applied);
        }
        if (!name.known.moves().isEmpty()) {
            move(name, replica.node());
        }
    }

    private void move(Name name, RaftNode node) {
        NodeStatus status = node.status();
        if (status.role() != Role.LEADER) {
            return;
        }
        // In turns, so that a move to a host that is down holds up no other.
        Move move = name.known.moves().get((int) (ticks % name.known.moves().size()));
        if (name.change.isDone() && !move.isOver(node.members())) {
            name.change = node.submit(new ClientRequest.ChangeMembership(move.nextStep(node.members())));
        }
        name.lastIndex = status.lastIndex();
        name.learners = status.progress().stream()
                .filter(member -> !member.voter() && member.silentMillis() < MAX_SILENT_MILLIS)
                .collect(Collectors.toMap(MemberProgress::id, MemberProgress::matchIndex));
        name.reports++;
        broadcast(message(name, false, name.learners));
    }

    /** Takes each step that is due. */
    void advance(Name name) {
        name.settled = null;
        try {
            if (name.work.isDone()) {
                reconcile(name);
            }
            Incarnation saved = name.saved.incarnation();
            if (name.work.isDone() && name.known.equals(saved) && isConfirmed(name)) {
                name.known = saved.phase() == Phase.CREATING
                        ? saved.in(Phase.ACTIVE)
                        : Incarnation.tombstone(saved.number());
                reconcile(name);
            }
        } catch (StorageException failure) {
            host.failed(name.group, failure);
        }
    }

    private boolean isConfirmed(Name name) {
        Phase phase = name.known.phase();
        return phase == Phase.CREATING ? isPromised(name) : phase == Phase.DELETING && isStopped(name);
    }

    private boolean isPromised(Name name) {
        Set<NodeId> promised = entries(name, other -> other.isLive() && other.isSameGroup(name.known))
                .keySet();
        return promised.containsAll(name.known.initial().voters()) && isMajority(promised, listed);
    }

    /**
     * The committed members that this host knows may be outdated. But any change of them needs a majority of their voters, so one of the hosts
     * that have stopped reports it, and so on up to the latest.
     */
    private boolean isStopped(Name name) {
        Map<NodeId, CatalogEntry> stopped =
                entries(name, other -> other.number() == name.known.number() && other.phase() == Phase.DELETING);
        Configuration committed = name.known.members();
        return isMajority(stopped.keySet(), listed)
                && Stream.concat(Stream.of(committed), stopped.values().stream().map(CatalogEntry::lastMembers))
                        .filter(members ->
                                members.removed().size() >= committed.removed().size())
                        .flatMap(members -> Stream.of(members.voters(), members.outgoingVoters()))
                        .allMatch(voters -> voters.isEmpty() || isMajority(stopped.keySet(), voters));
    }

    private Map<NodeId, CatalogEntry> entries(Name name, Predicate<Incarnation> test) {
        Map<NodeId, CatalogEntry> entries = new TreeMap<>(name.heard);
        entries.put(self, name.saved);
        entries.values().removeIf(entry -> !test.test(entry.incarnation()));
        return entries;
    }

    static boolean isMajority(Set<NodeId> hosts, Collection<NodeId> of) {
        return 2 * of.stream().map(Incarnation::hostOf).filter(hosts::contains).count() > of.size();
    }

    /** Stores what is known. A replica stops before its entry says so, and its data goes after that and before the next one is assigned. */
    private void reconcile(Name name) {
        CatalogEntry saved = name.saved;
        if (saved.replica().isPresent() && (name.isStopping || isObsolete(name))) {
            name.isStopping = true;
            then(name, host.stop(name.group), lastMembers -> {
                save(name, withoutReplica(name, lastMembers));
                name.isStopping = false;
                name.hasLeftovers = true;
                name.applied = Configuration.EMPTY;
            });
        } else if (name.hasLeftovers) {
            then(name, host.erase(name.group), erased -> name.hasLeftovers = false);
        } else if (saved.replica().isPresent()) {
            save(name, new CatalogEntry(name.known, saved.replica(), saved.joins(), Configuration.EMPTY));
        } else {
            assign(name);
        }
    }

    private boolean isObsolete(Name name) {
        Incarnation known = name.known;
        if (isDeleted(name) || !known.isSameGroup(name.saved.incarnation()) || waitsInVain(name)) {
            return true;
        }
        return known.members().removed().contains(name.saved.replica().orElseThrow())
                && (isAutomatic || !known.isListed() || known.memberOn(self).isPresent());
    }

    /** Whether an empty replica waits to bootstrap a group that has added it as a learner. Only one that joins can catch up. */
    private boolean waitsInVain(Name name) {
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
        Optional<NodeId> member = known.memberOn(self).filter(any -> known.phase() == Phase.ACTIVE);
        boolean joins = member.filter(known.members()::isLearner).isPresent();
        // Only from its own promise: a voter without one has lost its disk, and with it its votes.
        boolean bootstraps = member.equals(Optional.of(self))
                && known.initial().isVoter(self)
                && before.phase() == Phase.CREATING
                && before.isSameGroup(known);
        if (joins || bootstraps) {
            save(name, new CatalogEntry(known, member, joins, Configuration.EMPTY));
            then(name, host.start(name.group), started -> {});
        } else {
            save(name, withoutReplica(name, lastMembersWithoutReplica(name)));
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

    private static CatalogEntry withoutReplica(Name name, Configuration lastMembers) {
        boolean reports = name.known.phase() == Phase.DELETING
                && name.known.number() == name.saved.incarnation().number();
        return new CatalogEntry(name.known, Optional.empty(), false, reports ? lastMembers : Configuration.EMPTY);
    }

    /** If the step or its sequel fails, a later tick tries again. */
    private <T> void then(Name name, CompletableFuture<T> step, Consumer<T> sequel) {
        CompletableFuture<Void> work = new CompletableFuture<>();
        name.work = work;
        CompletableFuture<?> unused = step.thenAccept(result -> {
                    synchronized (this) {
                        sequel.accept(result);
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

    private void send(NodeId to, Name name, boolean wantsResponse) {
        host.send(to, message(name, wantsResponse, Map.of()));
    }

    private static byte[] message(Name name, boolean wantsResponse, Map<NodeId, Long> learners) {
        return new CatalogMessage(name.group, wantsResponse, name.saved, name.lastIndex, learners).encode();
    }

    /** This host, and those that have responded about a name. */
    Set<NodeId> responded(Name name) {
        Set<NodeId> hosts = new HashSet<>(name.heard.keySet());
        hosts.add(self);
        return hosts;
    }

    /** Forgets a name that was only asked about. */
    void forgetIfUnused(Name name) {
        if (name.known.equals(Incarnation.NONE)) {
            names.remove(name.group);
        }
    }
}
