package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Adds, drains, replaces and removes hosts. A call changes nothing until a quorum has responded and each replica has a place to go. It then
 * records its intent in the {@link Roster} and as moves, and waits for the leaders. Thread-safe. Futures complete with the catalog's lock held.
 */
public final class HostCalls {
    private static final int MAX_CALLS = 64;

    /** Each one is a sync, with the lock held. */
    private static final int MAX_MOVES_PER_TICK = 16;

    /** How many groups a call asks for their members at once. */
    private static final int MAX_CHECKS = 512;

    private static final int MAX_NAMED_GROUPS = 10;

    /** How long a host that has just opened waits for its connections, before it believes that another is down. */
    private static final int CONNECT_TICKS = 10;

    private static final String NOT_SYNCED =
            "the hosts don't agree on their groups yet; if two have created one name at once, delete it;"
                    + " if two have restored it, restore it again";

    /** Hears how many replicas are in place. Called with the catalog's lock held. */
    public interface Progress {
        void moved(int replicas, int total);
    }

    /** Asks a host which of its replicas don't run. The catalog only knows which it has. */
    public interface Inspector {
        /** Does not block. Completes with their groups, and fails if the host does not respond. */
        CompletableFuture<Set<String>> failedReplicas(String address);
    }

    private final GroupCatalog catalog;
    private final Duration requestTimeout;
    private final List<Call> calls = new ArrayList<>();
    private volatile Inspector inspector = address -> CompletableFuture.completedFuture(Set.of());
    private boolean isClosed;

    public HostCalls(GroupCatalog catalog, Duration timeout) {
        this.catalog = catalog;
        this.requestTimeout = timeout;
    }

    /** Without this, a replica counts as rebuilt if its host has it. */
    public void inspectWith(Inspector newInspector) {
        inspector = newInspector;
    }

    private abstract class Call {
        final NodeId host;
        final String what;
        final CompletableFuture<Void> result = new CompletableFuture<>();
        final CallTimeout timeout = new CallTimeout(catalog, requestTimeout);
        long roundTrip;
        boolean hasBegun;

        /** What the call waits for. */
        String obstacle = "it has not begun";

        private final Progress progress;
        private int total;
        private int left = -1;
        private long reports;
        private long steps;

        Call(String verb, NodeId host, Progress progress) {
            this.host = host;
            this.what = verb + " host " + host;
            this.progress = progress;
        }

        /** Records the intent, or returns false to wait. */
        abstract boolean begin();

        abstract boolean hasSucceeded();

        boolean canFinishWith(Set<NodeId> hosts) {
            return catalog.isQuorum(hosts);
        }

        Roster.Host entry() {
            return catalog.roster().host(host);
        }

        void change(Roster.Host next) {
            if (next.generation() > 0
                    && Move.nextReplicaOn(host, 1, Configuration.EMPTY).isEmpty()) {
                throw failure("its name has more than 50 characters; replace it by a host with another name");
            }
            catalog.hosts.change(catalog.roster().with(host, next));
        }

        RequestException failure(String why) {
            return hasBegun
                    ? new OutcomeUnknownException(
                            "the call to " + what + " has not finished: " + why + ". Repeat the call to continue")
                    : new NotAppliedException("can't " + what + ": " + why);
        }

        boolean require(boolean holds, String otherwise) {
            if (!holds) {
                obstacle = otherwise;
            }
            return holds;
        }

        boolean isKnown() {
            return require(
                    catalog.roster().hosts().containsKey(host)
                            || !catalog.namesOn(host).isEmpty(),
                    "there is no such host among " + catalog.roster().members());
        }

        /** A host of an earlier version would not follow the change. */
        boolean havePeersResponded() {
            Set<NodeId> silent = new TreeSet<>(catalog.host.peers());
            silent.removeAll(catalog.hosts.agreeing());
            return require(!catalog.hosts.isRejected(), HostsView.whyRejected(catalog.self))
                    && require(
                            silent.isEmpty(),
                            silent + " do not respond, must be upgraded, or belong to another cluster");
        }

        boolean hasQuorum() {
            Set<NodeId> agreeing = catalog.hosts.agreeing();
            return havePeersResponded() && require(catalog.isQuorum(agreeing), catalog.whyNoQuorum(agreeing));
        }

        /** Waits for the new view, if all its hosts run. Until then a new disk does not count, and a removed host may still be needed. */
        boolean hasTakenEffect() {
            return require(!catalog.hosts.isChanging(), NOT_SYNCED);
        }

        boolean isUp(NodeId name) {
            return require(
                    catalog.hosts.agreeing().contains(name),
                    "host " + name + " does not respond"
                            + catalog.distrustAmong(List.of(name))
                                    .orElse("; start it with a list of the other hosts, and with join() if it is new"
                                            + ManualStarts.TO_CONNECT));
        }

        /** Reports the progress, which restarts the timeout. Returns whether no group is left. */
        boolean await(List<Name> groups) {
            // Any report of a learner counts, since its index does not advance while a snapshot is sent.
            long reportsNow = groups.stream()
                    .filter(name ->
                            name.known.moves().stream().map(Move::joining).anyMatch(name.learners::containsKey))
                    .mapToLong(name -> name.reports)
                    .sum();
            long stepsNow = groups.stream().mapToLong(name -> name.steps).sum();
            if (groups.size() != left || reportsNow != reports || stepsNow != steps) {
                timeout.restart();
                reports = reportsNow;
                steps = stepsNow;
            }
            if (groups.size() != left) {
                left = groups.size();
                total = Math.max(total, left);
                progress.moved(total - left, total);
            }
            if (left > 0 && groups.stream().allMatch(HostCalls.this::hasLostMajority)) {
                throw failure(describe(groups) + " have lost their majority; delete them, or see `balsa recover`");
            }
            return require(
                    left == 0,
                    describe(groups) + " make no progress; `balsa status` shows what they lack"
                            + ManualStarts.ELSEWHERE);
        }
    }

    private boolean hasLostMajority(Name name) {
        List<NodeId> voters = name.known.voters();
        return 2 * voters.stream().filter(voter -> catalog.isLost(name, voter)).count() >= voters.size();
    }

    private static String describe(List<Name> groups) {
        return "the groups "
                + groups.stream()
                        .limit(MAX_NAMED_GROUPS)
                        .map(name -> name.group)
                        .toList()
                + (groups.size() > MAX_NAMED_GROUPS ? " and " + (groups.size() - MAX_NAMED_GROUPS) + " more" : "");
    }

    /** Makes a running host active, with the data directory that it has now. */
    private final class Admission extends Call {
        /** Empty to replace the disk of a known host. */
        private final Optional<String> address;

        /** Null until the replicas are in place. */
        private CompletableFuture<Set<String>> inspection;

        Admission(NodeId host, Optional<String> address, Progress progress) {
            super(address.isPresent() ? "add" : "replace", host, progress);
            this.address = address;
        }

        @Override
        boolean canFinishWith(Set<NodeId> hosts) {
            return super.canFinishWith(hosts)
                    && (hosts.contains(host)
                            || catalog.host.rejectedDiskOf(host).isPresent());
        }

        @Override
        boolean begin() {
            if (!catalog.hosts.agreeing().contains(host)) {
                catalog.host.connect(host, address.orElse(entry().address()));
            }
            Optional<String> disk = catalog.host.rejectedDiskOf(host).filter(other -> !other.equals(entry().disk()));
            if (!hasQuorum() || (disk.isEmpty() && !isUp(host))) {
                if (host.equals(catalog.self)
                        && address.isPresent()
                        && catalog.distrustAmong(catalog.roster().members()).isPresent()) {
                    obstacle += ". A host can add itself only if the others accept its certificate; one of them can add"
                            + " it by name: `balsa host add " + host + " " + address.get() + "`";
                }
                return false;
            } else if (disk.isPresent() && address.isPresent() && entry().isMember()) {
                throw failure(HostsView.whyRejected(host));
            }
            change(disk.map(entry()::onDisk).orElse(entry()).in(Roster.State.ACTIVE));
            return true;
        }

        @Override
        boolean hasSucceeded() {
            return isUp(host)
                    && hasQuorum()
                    && (address.isPresent() || await(lost()))
                    && hasTakenEffect()
                    && (address.isPresent() || replicasRun());
        }

        /** A host that has kept its catalog still reports its replicas, so none of them is rebuilt, even if it is dead. */
        private boolean replicasRun() {
            if (inspection == null || inspection.isCompletedExceptionally()) {
                inspection =
                        inspector.failedReplicas(catalog.host.addressOf(host).orElse(entry().address()));
            }
            if (!require(
                    inspection.isDone() && !inspection.isCompletedExceptionally(),
                    "it does not report whether its replicas run")) {
                return false;
            }
            List<Name> failed = catalog.namesOn(host).stream()
                    .filter(name -> inspection.join().contains(name.group)
                            && name.known.membersOn(host).stream().anyMatch(name.known.members()::isVoter))
                    .toList();
            if (!failed.isEmpty()) {
                throw failure("its replicas of " + describe(failed)
                        + " don't run; `balsa status` has the causes. To rebuild them, stop the host,"
                        + " set its whole data directory aside with `balsa data discard`, and start it again");
            }
            return true;
        }

        private List<Name> lost() {
            return catalog.namesOn(host).stream()
                    .filter(name -> name.known.membersOn(host).stream().anyMatch(id -> catalog.isLost(name, id)))
                    .toList();
        }
    }

    /** Moves all voters off a host. Their leaders remove its learners. */
    private final class Evacuation extends Call {
        private final Optional<NodeId> successor;
        private final boolean removes;
        private final Map<String, MembersCheck> checks = new HashMap<>();

        Evacuation(String verb, NodeId host, Optional<NodeId> successor, boolean removes, Progress progress) {
            super(verb, host, progress);
            this.successor = successor;
            this.removes = removes;
        }

        @Override
        boolean canFinishWith(Set<NodeId> hosts) {
            return super.canFinishWith(hosts) && successor.map(hosts::contains).orElse(true);
        }

        @Override
        boolean begin() {
            if (!hasQuorum()
                    || !isKnown()
                    || !successor.map(this::isUp).orElse(true)
                    || !isSynced()
                    || !(knowsMembers() || MembersCheck.isOverdue(timeout))
                    || (removes && !leavesQuorum())) {
                return false;
            }
            List<Name> stuck =
                    unmoved().stream().filter(name -> targets(name).isEmpty()).toList();
            if (!stuck.isEmpty()) {
                throw failure(
                        describe(stuck)
                                + successor
                                        .map(to -> " have a replica on " + to + " already, or that host is drained")
                                        .orElse(
                                                " have no other running host to move to; add a host, or remove those replicas"));
            }
            if (catalog.roster().takesReplicas(host)) {
                change(entry().in(Roster.State.DRAINING));
            }
            return true;
        }

        /** Otherwise this host may not know all groups that are there. */
        private boolean isSynced() {
            return require(catalog.hosts.hasAllNames(), NOT_SYNCED);
        }

        /** Any group may have just added or removed a member there. */
        private boolean knowsMembers() {
            List<Name> lagging = catalog.names().stream()
                    .filter(name -> name.known.isLive() && !checkOf(name).poll(name))
                    .limit(MAX_CHECKS)
                    .toList();
            return require(lagging.isEmpty(), "in " + describe(lagging) + ", " + MembersCheck.LAGS);
        }

        private MembersCheck checkOf(Name name) {
            // A change on another host decides where a replica can go, but must not hold up a drain that has begun.
            return checks.computeIfAbsent(
                    name.group, any -> new MembersCheck(catalog, other -> !hasBegun || other.equals(host)));
        }

        private boolean leavesQuorum() {
            Set<NodeId> others = catalog.hosts.agreeing();
            Set<NodeId> staying = catalog.roster().members();
            staying.remove(host);
            others.retainAll(staying);
            return require(
                    catalog.isQuorum(others) || (!staying.isEmpty() && others.containsAll(staying)),
                    "the remaining hosts would have no majority; remove those that are down first");
        }

        private Optional<NodeId> voter(Name name) {
            return name.known.membersOn(host).stream()
                    .filter(id -> name.known.members().isVoter(id) && !name.known.isMoving(id))
                    .filter(id -> !checkOf(name).isDemoted(id))
                    .findFirst();
        }

        private List<Name> unmoved() {
            return catalog.namesOn(host).stream()
                    .filter(name -> name.known.phase() == Incarnation.Phase.ACTIVE
                            && voter(name).isPresent())
                    .toList();
        }

        private List<NodeId> targets(Name name) {
            return successor.map(Set::of).orElseGet(catalog.hosts::agreeing).stream()
                    .filter(to -> catalog.roster().takesReplicas(to)
                            && !name.known.hosts().contains(to))
                    .filter(to -> catalog.roster()
                            .nextReplicaOn(to, name.known.members())
                            .isPresent())
                    .toList();
        }

        private void move(Name name) {
            Roster roster = catalog.roster();
            NodeId to = Collections.min(targets(name), Comparator.comparingInt(each -> catalog.namesOn(each)
                    .size()));
            NodeId joining = roster.nextReplicaOn(to, name.known.members()).orElseThrow();
            name.known = name.known.with(new Move(joining, roster.host(to).address(), voter(name)));
            catalog.advance(name);
        }

        @Override
        boolean hasSucceeded() {
            if (catalog.roster().takesReplicas(host)) {
                throw failure("the host was added again");
            } else if (!hasQuorum() || !isSynced()) {
                return false;
            }
            unmoved().stream()
                    .filter(name -> !targets(name).isEmpty())
                    .limit(MAX_MOVES_PER_TICK)
                    .forEach(this::move);
            if (!await(catalog.namesOn(host)) || !knowsMembers()) {
                return false;
            }
            if (removes && entry().isMember() && leavesQuorum()) {
                change(entry().in(Roster.State.REMOVED));
                return false;
            }
            // Checked again, since another host may have been removed at the same time.
            return !removes || (leavesQuorum() && hasTakenEffect());
        }
    }

    public CompletableFuture<Void> add(NodeId host, String address) {
        return start(new Admission(host, Optional.of(address), (moved, total) -> {}));
    }

    public CompletableFuture<Void> drain(NodeId host, Progress progress) {
        return start(new Evacuation("drain", host, Optional.empty(), false, progress));
    }

    public CompletableFuture<Void> remove(NodeId host, Progress progress) {
        return start(new Evacuation("remove", host, Optional.empty(), true, progress));
    }

    /** The successor may be the host itself, with a new data directory. */
    public CompletableFuture<Void> replace(NodeId host, NodeId successor, Progress progress) {
        return start(
                host.equals(successor)
                        ? new Admission(host, Optional.empty(), progress)
                        : new Evacuation("replace", host, Optional.of(successor), true, progress));
    }

    /** Changes nothing, and waits until a quorum has sent its groups to this host, which may have just started. */
    public CompletableFuture<Void> awaitGroups() {
        return start(new Call("list the groups on", catalog.self, (moved, total) -> {}) {
            @Override
            boolean begin() {
                Set<NodeId> senders = catalog.roundTrips.caughtUp(catalog.hosts.senders(), roundTrip);
                // Earlier versions never report that, and neither do hosts with another group under one of the names.
                boolean hadTime = timeout.isLastTick()
                        && HostsView.of(catalog).whyIncomplete().isEmpty();
                return require(hadTime || catalog.isQuorum(senders), catalog.whyNoQuorum(senders));
            }

            @Override
            boolean hasSucceeded() {
                return true;
            }
        });
    }

    /** Needs no quorum: the operator vouches that the data directory never runs again. */
    public CompletableFuture<Void> abandon(NodeId name) {
        return start(new Call("abandon", name, (moved, total) -> {}) {
            private int polls;

            @Override
            boolean begin() {
                boolean hasWaited = ++polls > CONNECT_TICKS || timeout.isLastTick();
                if (!hasWaited || !havePeersResponded() || !isKnown()) {
                    return false;
                } else if (catalog.hosts.agreeing().contains(host)) {
                    throw failure("it is running; remove it instead");
                }
                change(entry().onDisk("").in(Roster.State.REMOVED));
                return true;
            }

            @Override
            boolean hasSucceeded() {
                return havePeersResponded();
            }
        });
    }

    private CompletableFuture<Void> start(Call call) {
        synchronized (catalog) {
            if (isClosed) {
                return CompletableFuture.failedFuture(call.failure("node " + catalog.self + " is closed"));
            } else if (calls.size() >= MAX_CALLS) {
                return CompletableFuture.failedFuture(
                        new BusyException(MAX_CALLS + " calls that change hosts are in flight"));
            }
            catalog.hosts.forgetReports();
            call.roundTrip = catalog.roundTrips.begin();
            calls.add(call);
            return call.result;
        }
    }

    /** Call this after each {@link GroupCatalog#tick}. */
    public void tick() {
        synchronized (catalog) {
            for (Call call : List.copyOf(calls)) {
                if (call.obstacle.equals(NOT_SYNCED) && catalog.areTombstonesAdvancing()) {
                    call.timeout.restart();
                }
                call.timeout.catchUp(call.canFinishWith(catalog.reachable()));
                try {
                    if (!call.hasBegun && call.begin()) {
                        call.hasBegun = true;
                        call.timeout.restart();
                    }
                    if (call.hasBegun && call.hasSucceeded()) {
                        call.result.complete(null);
                    } else if (call.timeout.tick()) {
                        throw call.failure(call.obstacle);
                    }
                } catch (RequestException failure) {
                    call.result.completeExceptionally(failure);
                } catch (StorageException unsaved) {
                    call.hasBegun = true;
                    call.result.completeExceptionally(call.failure(unsaved.getMessage()));
                }
            }
            calls.removeIf(call -> call.result.isDone());
        }
    }

    /** Fails all calls, including later ones. */
    public void close() {
        synchronized (catalog) {
            isClosed = true;
            calls.forEach(
                    call -> call.result.completeExceptionally(call.failure("node " + catalog.self + " is closed")));
            calls.clear();
        }
    }
}
