package io.balsa.raft.internal.hosts.placement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.storage.metadata.BootstrapPromises;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Decides whether this host consents when another one wants to bootstrap a group. Thread-safe; may wait for the disk.
 *
 * <p>A host with data of the group consents only to the initial members with which it began. A host without data consents to its own member
 * list, and records to whom. A group can only be running on hosts that got this consent. So a later list is safe if it includes all of them:
 * it needs their consent in turn, and those that have data reject it.
 */
public final class BootstrapConsent {
    /** Takes the place of a group's name in the record of {@link #doubt}. No group can have it. */
    private static final String DOUBTED = "+doubted";

    private final NodeSettings settings;
    private final BootstrapPromises promises;
    private final Predicate<String> hasDirectory;
    private final BiFunction<String, NodeId, Optional<String>> whyTaken;

    /** The initial members of each group that was started in this run; empty for a group that this host has joined. */
    private final Map<String, Set<NodeId>> initialMembers = new HashMap<>();

    private final Set<String> withData = new HashSet<>();

    /**
     * @param hasDirectory whether the data directory has a part for a group
     * @param whyTaken why the catalog rules out that a host bootstraps a group from its member list, if it does
     */
    public BootstrapConsent(
            NodeSettings settings,
            Predicate<String> hasDirectory,
            BiFunction<String, NodeId, Optional<String>> whyTaken) {
        this.whyTaken = whyTaken;
        this.settings = settings;
        this.promises = new BootstrapPromises(settings.dataDirectory());
        this.hasDirectory = hasDirectory;
    }

    /**
     * Notes that a group starts on this host.
     *
     * @return the hosts whose consent it needs; none unless it bootstraps
     * @throws IllegalStateException if this host has consented to a bootstrap by hosts that its list now lacks
     */
    synchronized Set<NodeId> start(String group, NodeData.Storage storage) {
        Set<NodeId> listed = settings.joining ? Set.of() : settings.listed();
        if (storage.hardState().load().term() > 0
                || storage.log().lastIndex() > 0
                || storage.snapshots().latest().isPresent()) {
            withData.add(group);
            initialMembers.put(
                    group,
                    storage.hardState()
                            .loadFounders()
                            .<Set<NodeId>>map(founders -> new TreeSet<>(founders.voters()))
                            .orElseGet(() -> mayHaveBegunWith(listed, storage) ? listed : Set.of()));
            return Set.of();
        }
        if (!settings.joining && !listed.containsAll(promises.of(group))) {
            throw new IllegalStateException("node " + settings.id + " has consented to bootstrap group '" + group
                    + "' with " + promises.of(group) + ", and its member list is now " + listed
                    + ". List the former members, or join() the group. If they never ran it, delete "
                    + promises.fileOf(group).orElseThrow());
        }
        withData.remove(group);
        initialMembers.put(group, listed);
        Set<NodeId> others = new TreeSet<>(listed);
        others.remove(settings.id);
        return others;
    }

    /** Records durably that a peer may have voted with another data directory than the one that this host will know. */
    void doubt(NodeId peer) {
        promises.add(DOUBTED, peer);
    }

    /** Whether this host's word may stand for that of the other initial members, any of which might know that the peer was wiped. */
    boolean mayVouchFor(NodeId peer) {
        return !promises.of(DOUBTED).contains(peer);
    }

    /** A restored group has begun with one member, whatever the list says. */
    private static boolean mayHaveBegunWith(Set<NodeId> listed, NodeData.Storage storage) {
        return storage.snapshots()
                .latest()
                .map(snapshot -> snapshot.metadata().configuration())
                .map(members -> listed.stream()
                        .allMatch(id -> members.isVoter(id) || members.removed().contains(id)))
                .orElse(true);
    }

    /**
     * Consents durably, or says why not.
     *
     * @param members the initial members with which {@code peer} wants to bootstrap the group
     * @return the objection, about this host as "it"; empty for consent
     */
    synchronized Optional<String> objection(String group, NodeId peer, Set<NodeId> members) {
        Optional<String> taken = whyTaken.apply(group, peer);
        if (taken.isPresent()) {
            return taken;
        }
        if (!initialMembers.containsKey(group) && hasDirectory.test(group)) {
            return Optional.of("it has data of group '" + group + "', and has not started that group");
        }
        Set<NodeId> own = initialMembers.getOrDefault(group, settings.joining ? Set.of() : settings.listed());
        if (own.isEmpty()) {
            return Optional.of(
                    "it joins group '" + group + "' instead of bootstrapping it; if the group exists, start this"
                            + " node with join(), and add it with changeMembers");
        }
        boolean hasData = withData.contains(group);
        if (!own.equals(members)) {
            return Optional.of("its group '" + group + "' has the initial members " + own + ", not " + members
                    + "; give all hosts the same list, or start this node with join(), and add it with changeMembers");
        }
        if (!hasData && !members.containsAll(promises.of(group))) {
            return Optional.of("it has consented to bootstrap group '" + group + "' with " + promises.of(group)
                    + "; start this node with join(), and add it with changeMembers");
        }
        if (!hasData) {
            promises.add(group, peer);
        }
        return Optional.empty();
    }
}
