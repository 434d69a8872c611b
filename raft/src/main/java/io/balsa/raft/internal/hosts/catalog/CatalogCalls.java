package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation.Phase;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Creates, moves and deletes groups for one host. A call first asks the peers about the name, and changes nothing until those that it needs
 * have responded. It then records its intent in the {@link GroupCatalog}, and only watches from there on. Thread-safe. Futures complete with
 * the catalog's lock held.
 */
public final class CatalogCalls {
    private static final int MAX_CALLS = 16 << 10;

    /** Hears how far a new replica has come. Called with the catalog's lock held. */
    public interface Progress {
        void copied(long index, long lastIndex);
    }

    private final GroupCatalog catalog;
    private final Duration requestTimeout;
    private final List<Call> calls = new ArrayList<>();
    private final Map<String, RestoreCall> restoring = new HashMap<>();
    private boolean isClosed;

    public CatalogCalls(GroupCatalog catalog, Duration timeout) {
        this.catalog = catalog;
        this.requestTimeout = timeout;
    }

    private abstract class Call {
        final String group;
        final String what;
        final CompletableFuture<Void> result = new CompletableFuture<>();
        final Set<NodeId> needed = new TreeSet<>();
        final CallTimeout timeout = new CallTimeout(catalog, requestTimeout);
        long roundTrip;

        /** The {@link Name#steps} that have restarted the timeout. */
        long steps;

        /** The incarnation in which the intent is recorded; null until then. */
        Incarnation begun;

        Call(String verb, String group, Collection<NodeId> needed) {
            this.group = group;
            this.what = verb + " group '" + group + "'";
            this.needed.addAll(needed);
        }

        /** Returns what is known with the intent in it; empty to wait. */
        abstract Optional<Incarnation> begin(Incarnation known);

        abstract boolean hasSucceeded(Name name);

        NotAppliedException rejected(String why) {
            return new NotAppliedException("can't " + what + ": " + why);
        }

        String addressOf(NodeId host) {
            return catalog.host.addressOf(host).orElseThrow(() -> rejected("node " + host + " has no address"));
        }

        void checkTakesReplicas(NodeId host) {
            if (!catalog.roster().takesReplicas(host)) {
                throw rejected("host " + host + " was drained or removed; add it again first");
            }
        }

        /** Whether a deletion would finish. Otherwise it would only erase the replicas that are left. */
        boolean canStop(Name name) {
            return catalog.confirmations.canStop(catalog.responded(name), name.known.voters());
        }

        boolean canFinishWith(Set<NodeId> hosts, Name name) {
            return hosts.containsAll(needed)
                    && catalog.isQuorum(hosts)
                    && catalog.confirmations.canStop(hosts, name.known.voters());
        }

        void poll(Name name) {
            Set<NodeId> responded = catalog.roundTrips.caughtUp(catalog.responded(name), roundTrip);
            if (begun == null && responded.containsAll(needed) && catalog.isQuorum(responded) && !name.isForgotten) {
                begin(name.known).ifPresent(next -> {
                    recordIntent(name, next);
                    begun = next;
                });
            }
            if (begun != null && name.work.isDone() && hasSucceeded(name)) {
                result.complete(null);
            }
        }

        void recordIntent(Name name, Incarnation next) {
            try {
                if (!next.equals(name.known)) {
                    catalog.hosts.change(catalog.roster().deciding());
                }
            } catch (StorageException unsaved) {
                throw rejected(unsaved.getMessage());
            }
            name.known = next;
            catalog.advance(name);
        }

        void timeOut(Name name) {
            throw gaveUp(name, "in time");
        }

        RequestException gaveUp(Name name, String when) {
            Set<NodeId> silent = new TreeSet<>(needed);
            silent.addAll(catalog.roster().members());
            name.known.members().members().forEach(member -> silent.add(Incarnation.hostOf(member)));
            silent.remove(catalog.self);
            silent.removeAll(catalog.host.peers());
            String why = silent.isEmpty()
                    ? ""
                    : "; " + silent
                            + " are down, not listed, of an earlier version, or run no group and lack eachGroup(…)";
            if (!catalog.isQuorum(catalog.responded(name))) {
                why += "; " + catalog.whyNoQuorum(catalog.responded(name));
            } else if (!catalog.confirmations.canStop(catalog.reachable(), name.known.voters())) {
                why += "; the group lacks a majority"
                        + catalog.distrustAmong(silent)
                                .orElse(". If hosts have lost their data for good, see `balsa host abandon`");
            }
            if (!silent.isEmpty() && begun == null) {
                why += ManualStarts.TO_CONNECT;
            }
            return begun == null
                    ? rejected("the hosts that it needs did not respond " + when + why)
                    : new OutcomeUnknownException(
                            "the call to " + what + " did not finish " + when + why + afterTimeout());
        }

        String afterTimeout() {
            return ". The hosts continue with it, and repeating the call waits for that";
        }
    }

    /** Succeeds also if the group exists with these initial members and properties. */
    public CompletableFuture<Void> create(String group, Set<NodeId> hosts, Map<String, String> properties) {
        return add(new Call("create", group, hosts) {
            @Override
            Optional<Incarnation> begin(Incarnation known) {
                if (known.isStopping() || restoring.containsKey(group)) {
                    return Optional.empty();
                } else if (known.isLive()) {
                    boolean hasHosts = known.initialHosts().equals(hosts)
                            || known.properties().containsKey(Restore.PROPERTY);
                    if (!hasHosts || !known.givenProperties().equals(properties)) {
                        throw taken();
                    }
                    return Optional.of(known);
                }
                hosts.forEach(this::checkTakesReplicas);
                Map<NodeId, String> initial = new TreeMap<>();
                hosts.forEach(host -> initial.put(catalog.roster().idOf(host), addressOf(host)));
                return Optional.of(new Incarnation(
                        known.number() + 1,
                        Phase.CREATING,
                        Configuration.of(initial),
                        properties,
                        Configuration.EMPTY,
                        List.of()));
            }

            private NotAppliedException taken() {
                return rejected(
                        "a group with other initial members or properties has this name; delete it first, or join it");
            }

            @Override
            boolean hasSucceeded(Name name) {
                Incarnation saved = name.saved.incarnation();
                if (saved.number() > begun.number() || (saved.number() == begun.number() && !saved.isLive())) {
                    throw new OutcomeUnknownException("group '" + group + "' was deleted while it was being created");
                } else if (saved.phase() == Phase.ACTIVE
                        && saved.number() == begun.number()
                        && !saved.isSameGroup(begun)) {
                    throw taken();
                }
                return saved.phase() == Phase.ACTIVE && saved.isSameGroup(begun);
            }

            @Override
            RequestException gaveUp(Name name, String when) {
                if (begun == null && (name.known.phase() == Phase.REPLACING || restoring.containsKey(group))) {
                    return rejected("a restore of it has not finished; see `balsa health`");
                }
                boolean hasRival = begun != null
                        && name.heard.values().stream()
                                .map(CatalogEntry::incarnation)
                                .anyMatch(other -> other.number() == begun.number() && !other.isSameGroup(begun));
                return hasRival
                        ? new OutcomeUnknownException("another host creates group '" + group
                                + "' with other members or properties; if neither call succeeds, delete the group")
                        : super.gaveUp(name, when);
            }
        });
    }

    /** Succeeds also if there is no such group. */
    public CompletableFuture<Void> delete(String group) {
        return add(new Call("delete", group, Set.of()) {
            @Override
            Optional<Incarnation> begin(Incarnation known) {
                return known.isLive() || known.phase() == Phase.REPLACING
                        ? Optional.of(known.in(Phase.DELETING)).filter(any -> canStop(catalog.name(group)))
                        : Optional.of(known);
            }

            @Override
            boolean hasSucceeded(Name name) {
                Incarnation saved = name.saved.incarnation();
                return !name.hasLeftovers
                        && (saved.number() > begun.number()
                                || (saved.number() == begun.number() && saved.phase() == Phase.DELETED));
            }
        });
    }

    /** Changes nothing, and succeeds if {@link #restore} could begin. */
    public CompletableFuture<Void> checkRestore(String group) {
        return add(new Call("restore", group, Set.of()) {
            private final MembersCheck members = new MembersCheck(catalog, host -> true);

            @Override
            Optional<Incarnation> begin(Incarnation known) {
                checkTakesReplicas(catalog.self);
                Name name = catalog.name(group);
                return Optional.of(known)
                        .filter(any -> members.poll(name) || MembersCheck.isOverdue(timeout))
                        .filter(any -> canStop(name) && known.equals(name.saved.incarnation()) && !name.isOnTrial);
            }

            @Override
            RequestException gaveUp(Name name, String when) {
                return name.isOnTrial
                        ? rejected("the application still opens the data of a cancelled restore; restart this host,"
                                + " or restore on another")
                        : super.gaveUp(name, when);
            }

            @Override
            boolean hasSucceeded(Name name) {
                return true;
            }
        });
    }

    /**
     * Tries the restored data, stops the group, creates its successor on this host, and adds the former hosts to that. It reports each timeout,
     * and keeps waiting. A {@link NotAppliedException} means that this call has not stopped the group.
     *
     * @param trial stops this host's replica, and opens and closes the data. Completes with the reason if that fails
     */
    public CompletableFuture<Void> restore(
            String group,
            Restore order,
            Supplier<CompletableFuture<Optional<String>>> trial,
            Consumer<RequestException> onTimeout) {
        RestoreCall call = new RestoreCall(group, order, trial, onTimeout);
        synchronized (catalog) {
            restoring.put(group, call);
            return add(call).whenComplete((done, failure) -> restoring.remove(group));
        }
    }

    /** Fails the restore in flight, if there is one. The steps that it has taken stay. Returns false if its trial still uses the data. */
    public boolean cancelRestore(String group) {
        synchronized (catalog) {
            RestoreCall call = restoring.get(group);
            if (call != null) {
                calls.remove(call);
                call.restartReplica(catalog.name(group));
                call.result.completeExceptionally(call.failure("a later restore has cancelled it"));
            }
            return catalog.names().stream().noneMatch(name -> name.isOnTrial && name.group.equals(group));
        }
    }

    private final class RestoreCall extends Call {
        private final Restore order;
        private final Incarnation wanted;
        private final Supplier<CompletableFuture<Optional<String>>> trial;
        private final Consumer<RequestException> onTimeout;
        private boolean hasOpened;
        private boolean hasStoppedGroup;

        /** Why the call fails, as soon as this host's replica runs again. */
        private Optional<String> whyFailed = Optional.empty();

        RestoreCall(
                String group,
                Restore order,
                Supplier<CompletableFuture<Optional<String>>> trial,
                Consumer<RequestException> onTimeout) {
            super("restore", group, Set.of());
            this.order = order;
            this.wanted = order.wanted();
            this.trial = trial;
            this.onTimeout = onTimeout;
        }

        @Override
        void poll(Name name) {
            if (whyFailed.isPresent()) {
                if (name.work.isDone()) {
                    throw failure(whyFailed.get());
                }
            } else if (!name.isOnTrial) {
                if (isOvertaken(name.known)) {
                    fail(name, "the name has been restored or created again meanwhile");
                } else {
                    super.poll(name);
                }
            }
        }

        @Override
        String afterTimeout() {
            return ". This host continues with it";
        }

        private boolean isOvertaken(Incarnation known) {
            return known.number() >= wanted.number() && !(known.isLive() && known.isSameGroup(wanted));
        }

        @Override
        Optional<Incarnation> begin(Incarnation known) {
            Name name = catalog.name(group);
            if (known.isSameGroup(wanted)) {
                return Optional.of(known);
            } else if (wanted.voters().stream().anyMatch(catalog.roster()::isLost)) {
                fail(name, "this host has been replaced meanwhile");
            } else if (known.phase() != Phase.REPLACING && !catalog.roster().takesReplicas(catalog.self)) {
                fail(name, "host " + catalog.self + " was drained or removed; add it again first");
            } else if (!canStop(name) || !name.work.isDone()) {
                return Optional.empty();
            } else if (!hasOpened) {
                tryData(name);
            } else if (known.isLive()) {
                recordIntent(name, known.in(Phase.REPLACING));
                hasStoppedGroup = true;
            } else if (known.phase() == Phase.DELETED || catalog.confirmations.isStopped(name)) {
                return Optional.of(wanted);
            }
            return Optional.empty();
        }

        private void tryData(Name name) {
            name.isOnTrial = true;
            catalog.then(name, trial.get(), whyNot -> {
                name.isOnTrial = false;
                hasOpened = whyNot.isEmpty();
                whyNot.ifPresent(why -> fail(name, "the trial of the restored data has failed: " + why));
                // Hosts may have gone down meanwhile.
                name.heard.clear();
                catalog.ask(name);
                timeout.restart();
            });
        }

        @Override
        void recordIntent(Name name, Incarnation next) {
            try {
                super.recordIntent(name, next);
            } catch (NotAppliedException unsaved) {
                restartReplica(name);
                throw unsaved;
            }
        }

        private void fail(Name name, String why) {
            whyFailed = Optional.of(why);
            restartReplica(name);
        }

        /** Starts the replica that the trial or a recovery has stopped. */
        void restartReplica(Name name) {
            name.needsRestart = name.saved.replica().isPresent() && !order.isFor(name.saved);
            catalog.advance(name);
        }

        RequestException failure(String why) {
            return hasStoppedGroup || begun != null
                    ? new OutcomeUnknownException("the call to " + what + " has failed: " + why)
                    : rejected(why);
        }

        @Override
        boolean hasSucceeded(Name name) {
            if (!order.isFor(name.saved) || name.known.phase() != Phase.ACTIVE) {
                return false;
            }
            // Also if the replica has not started, so that they get theirs once it does.
            for (NodeId former : order.former().voters()) {
                NodeId host = Incarnation.hostOf(former);
                if (catalog.roster().takesReplicas(host) && !name.known.hosts().contains(host)) {
                    name.known =
                            name.known.with(new Move(catalog.roster().idOf(host), addressOf(host), Optional.empty()));
                }
            }
            catalog.advance(name);
            if (!name.known.equals(name.saved.incarnation())) {
                return false;
            }
            Optional<String> startFailure = catalog.host.startFailure(group);
            if (startFailure.isPresent()) {
                throw failure("the restored replica did not start: " + startFailure.get()
                        + ". Remove the cause and restart this host; or " + Restore.WAY_BACK);
            }
            // It may have moved away already.
            return catalog.host.running(group).isPresent()
                    || name.saved.replica().isEmpty();
        }

        @Override
        void timeOut(Name name) {
            if (whyFailed.isPresent()) {
                throw failure(whyFailed.get());
            } else if (name.isOnTrial) {
                onTimeout.accept(
                        new OutcomeUnknownException("the application has not opened the restored data of group '"
                                + group + "' yet, and this host's replica is stopped until it has"));
            } else {
                onTimeout.accept(gaveUp(name, "yet"));
                restartReplica(name);
            }
            timeout.restart();
        }
    }

    /**
     * Adds a voter on a host. Succeeds also if the move has been made.
     *
     * @param from the host whose voter it replaces, if any
     */
    public CompletableFuture<Void> move(String group, Optional<NodeId> from, NodeId to, Progress progress) {
        return add(new Call(from.isPresent() ? "move" : "join", group, Set.of(to)) {
            private final MembersCheck members =
                    new MembersCheck(catalog, host -> host.equals(to) || from.equals(Optional.of(host)));
            private boolean lags;
            private Collection<CompletableFuture<ClientResponse>> promotion = List.of();
            private Move move;
            private long copied = -1;
            private long reports;

            @Override
            Optional<Incarnation> begin(Incarnation known) {
                if (!known.isLive()) {
                    throw rejected("there is no such group");
                } else if (known.members().isEmpty()) {
                    return Optional.empty();
                }
                Optional<String> conflict = catalog.name(group).conflict(catalog.self);
                if (conflict.isPresent()) {
                    throw rejected(conflict.get());
                }
                lags = !members.poll(catalog.name(group));
                if (lags) {
                    return Optional.empty();
                }
                List<NodeId> voters = known.voters().stream()
                        .filter(id -> !members.isDemoted(id))
                        .toList();
                Optional<NodeId> leaving = from.flatMap(known::memberOn);
                Optional<NodeId> present = known.memberOn(to);
                if (present.filter(id -> catalog.isLost(catalog.name(group), id))
                        .isPresent()) {
                    // The leader replaces it.
                    return Optional.empty();
                }
                boolean votes = present.filter(voters::contains).isPresent();
                boolean hasLeft = from.isEmpty()
                        || (leaving.isEmpty()
                                && known.members().removed().stream()
                                        .map(Incarnation::hostOf)
                                        .anyMatch(from.get()::equals));
                if (votes && !hasLeft) {
                    throw rejected("node " + to + " has a replica already");
                } else if (!votes
                        && from.isPresent()
                        && leaving.filter(voters::contains).isEmpty()) {
                    throw rejected("node " + from.get() + " is not among its voters, " + voters);
                } else if (!votes) {
                    checkTakesReplicas(to);
                } else if (from.isEmpty() && to.equals(catalog.self) && hasFailedReplica()) {
                    throw rejected(
                            "this host's replica is still a voter, but has halted or failed to start. To rebuild it, first call"
                                    + " changeMembers(new MembershipChange.Remove(NodeId.of(\""
                                    + present.orElseThrow().value()
                                    + "\"))) on another host");
                }
                NodeId joining = present.or(() -> catalog.roster().nextReplicaOn(to, known.members()))
                        .orElseThrow(
                                () -> rejected("it can return only to a host whose name has at most 50 characters"));
                Set<NodeId> peers = catalog.host.peers();
                if (known.isListed()
                        && joining.isOnNewDisk()
                        && !known.members().members().stream()
                                .map(Incarnation::hostOf)
                                .allMatch(host -> host.equals(catalog.self) || peers.contains(host))) {
                    // A released version would close its connection to the returning host.
                    return Optional.empty();
                }
                move = new Move(joining, addressOf(to), leaving);
                return Optional.of(known.with(move));
            }

            /** Without {@code eachGroup}, the application may be about to restart it. */
            private boolean hasFailedReplica() {
                return catalog.isAutomatic
                        && catalog.host
                                .running(group)
                                .map(replica -> replica.node().halted().isCompletedExceptionally())
                                .orElseGet(
                                        () -> catalog.host.startFailure(group).isPresent());
            }

            /** The catalog can't record a move to a demoted voter, so this call asks the leader itself. */
            private boolean isPromotedAgain(Name name) {
                if (promotion.stream().anyMatch(response -> response.getNow(null) instanceof ClientResponse.Done)) {
                    return move.leaving()
                            .filter(name.saved.incarnation().members()::isMember)
                            .isEmpty();
                } else if (promotion.stream().allMatch(CompletableFuture::isDone)) {
                    MembershipChange change = move.leaving()
                            .<MembershipChange>map(leaving -> new MembershipChange.Replace(leaving, move.joining()))
                            .orElse(new MembershipChange.Promote(move.joining()));
                    promotion = catalog.submitToReplicas(name, new ClientRequest.ChangeMembership(change))
                            .values();
                }
                return false;
            }

            @Override
            RequestException gaveUp(Name name, String when) {
                return lags && !isClosed ? rejected(MembersCheck.LAGS) : super.gaveUp(name, when);
            }

            @Override
            String afterTimeout() {
                if (members.isDemoted(move.joining())) {
                    return ". Repeat the call to continue";
                }
                boolean hasStarted = copied > 0 || (to.equals(catalog.self) && catalog.isAutomatic);
                return (hasStarted ? "" : ManualStarts.ELSEWHERE) + super.afterTimeout();
            }

            @Override
            boolean hasSucceeded(Name name) {
                Incarnation saved = name.saved.incarnation();
                if (!name.known.isLive() || !name.known.isSameGroup(begun)) {
                    throw rejected("it was deleted");
                } else if (members.isDemoted(move.joining()) && !isPromotedAgain(name)) {
                    return false;
                }
                Long index = name.learners.get(move.joining());
                if (index != null && name.reports != reports) {
                    // Any report counts as progress, since the index does not advance while a snapshot is sent.
                    timeout.restart();
                    if (index > copied) {
                        copied = index;
                        progress.copied(index, name.lastIndex);
                    }
                }
                reports = name.reports;
                if (!saved.isSameGroup(begun) || !move.isOver(saved.members())) {
                    return false;
                } else if (!saved.members().isVoter(move.joining())
                        || move.leaving().filter(saved.members()::isMember).isPresent()) {
                    throw new OutcomeUnknownException("another change has overtaken the call to " + what
                            + "; its members are now " + saved.members().members());
                }
                return !name.hasLeftovers;
            }
        });
    }

    private CompletableFuture<Void> add(Call call) {
        synchronized (catalog) {
            if (isClosed) {
                return CompletableFuture.failedFuture(call.rejected("node " + catalog.self + " is closed"));
            } else if (calls.size() >= MAX_CALLS) {
                return CompletableFuture.failedFuture(
                        new BusyException(MAX_CALLS + " calls that create, move or delete groups are in flight"));
            }
            Name name = catalog.name(call.group);
            name.heard.clear();
            name.settled = null;
            name.hasCall = true;
            catalog.ask(name);
            call.roundTrip = catalog.roundTrips.begin();
            call.steps = name.steps;
            calls.add(call);
            return call.result;
        }
    }

    /** Call this after each {@link GroupCatalog#tick}. */
    public void tick() {
        synchronized (catalog) {
            Set<NodeId> reachable = calls.isEmpty() ? Set.of() : catalog.reachable();
            for (Call call : List.copyOf(calls)) {
                Name name = catalog.name(call.group);
                boolean hasHosts = call.canFinishWith(reachable, name);
                call.timeout.catchUp(hasHosts);
                try {
                    call.poll(name);
                    if (hasHosts && call.steps != name.steps) {
                        call.timeout.restart();
                    }
                    call.steps = name.steps;
                    if (!call.result.isDone() && call.timeout.tick()) {
                        call.timeOut(name);
                    }
                } catch (RequestException failure) {
                    call.result.completeExceptionally(failure);
                }
                name.hasCall = !call.result.isDone();
                if (call.result.isDone()) {
                    calls.remove(call);
                    catalog.forgetIfUnused(name);
                }
            }
        }
    }

    /** Fails all calls, including later ones. */
    public void close() {
        synchronized (catalog) {
            isClosed = true;
            calls.forEach(call -> call.result.completeExceptionally(
                    call.gaveUp(catalog.name(call.group), "before node " + catalog.self + " closed")));
            calls.clear();
        }
    }
}
