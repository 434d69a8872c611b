package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Quorum;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.KnownMembers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the members with which a server begins, until its log or a snapshot names others. The list of the caller decides only as long as the
 * server has no data. After that, its data does, so an edited list founds no second group.
 *
 * <p>The record of the members is older than any data: it is written before the server may take part. So a crash leaves no data without it.
 */
public final class InitialMembers {
    private final NodeId self;
    /** The members that the caller names. Empty if the server joins a group. */
    private final Configuration listed;

    private final HardStateStorage storage;
    private final KnownMembers known;
    private final Set<NodeId> absent;
    private final Set<NodeId> accepted;

    /** @param accepted servers whose data directories this one has accepted, also in earlier runs */
    public InitialMembers(
            NodeId self,
            Configuration listed,
            HardStateStorage storage,
            KnownMembers known,
            Set<NodeId> absent,
            Set<NodeId> accepted) {
        this.self = self;
        this.listed = listed;
        this.storage = storage;
        this.known = known;
        this.absent = absent;
        this.accepted = accepted;
    }

    /** The members with which a server began whose log or snapshot names others. They count again if that entry is replaced. */
    public Configuration ofLogWithMembers() {
        return storage.loadFounders().map(this::atPresentAddresses).orElse(listed);
    }

    /**
     * The members of a server whose log names none. Makes them durable if they are not.
     *
     * @param hasData whether the server has ever taken part
     */
    public Configuration ofLogWithoutMembers(boolean hasData) {
        Optional<Configuration> recorded = storage.loadFounders();
        if (hasData && recorded.isPresent()) {
            return atPresentAddresses(recorded.get());
        }
        Configuration members = hasData ? ofFormerVersion() : ofNewServer(recorded.orElse(Configuration.EMPTY));
        if (!recorded.equals(Optional.of(members))) {
            storage.saveFounders(members);
        }
        return members;
    }

    /** A server on a copy of the data of another one may be no member. It then waits to be added. */
    private Configuration atPresentAddresses(Configuration recorded) {
        return recorded.isMember(self) ? recorded.withAddresses(listed.addresses()) : Configuration.EMPTY;
    }

    /**
     * A founder that this server has accepted may have founded the group already, with all nodes in the earlier list. So a shorter list comes
     * too late. Nodes in a list may still be corrected. The members of a former group are founders too. They refuse this server when they meet
     * it.
     */
    private Configuration ofNewServer(Configuration earlier) {
        if (listed.isEmpty()) {
            return listed;
        }
        boolean comesTooLate = listed.voters().size() < earlier.voters().size()
                && earlier.voters().stream().anyMatch(accepted::contains);
        Configuration founders = comesTooLate ? with(listed, earlier, earlier.voters()) : listed;
        Configuration before = known.load();
        Set<String> names = founders.voters().stream().map(NodeId::name).collect(Collectors.toSet());
        names.add(self.name());
        return with(
                founders,
                before,
                before.members().stream()
                        .filter(member -> !names.contains(member.name()) && !absent.contains(member))
                        .toList());
    }

    /**
     * Former versions of Balsa kept no record. The list counts then, unless its members could decide without a majority of the servers that
     * this one knows. Those were members too: a group whose members were changed has them in its log.
     */
    private Configuration ofFormerVersion() {
        List<NodeId> known = accepted.stream()
                .filter(peer -> !listed.isMember(peer) && !peer.isOnNewDisk())
                .toList();
        int voters = listed.voters().size();
        int all = voters + known.size();
        boolean couldDecideAlone = voters > 0 && Quorum.majority(voters) + Quorum.majority(all) <= all;
        return couldDecideAlone ? with(listed, Configuration.EMPTY, known) : listed;
    }

    /** A group with more voters, which have their addresses in another configuration. */
    private static Configuration with(Configuration group, Configuration other, Collection<NodeId> more) {
        List<NodeId> voters = new ArrayList<>(group.voters());
        voters.addAll(more);
        Map<NodeId, String> addresses = new TreeMap<>(other.addresses());
        addresses.keySet().retainAll(more);
        addresses.putAll(group.addresses());
        return new Configuration(voters, List.of(), List.of(), List.of(), addresses);
    }
}
