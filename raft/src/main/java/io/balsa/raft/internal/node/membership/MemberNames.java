package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the servers that an operator means. People know a server by its name. A server that came back under its name without its earlier
 * data has another id, see {@link NodeId#onNewDisk}.
 *
 * <p>Changes of voters and removals need the id itself. A late copy of such a request could otherwise strike the successor of the server that
 * it was meant for.
 */
public final class MemberNames {
    private final Configuration members;
    /** Read once: a server may come while a request is judged. */
    private final Map<NodeId, String> onNewDisks;

    public MemberNames(Configuration members, Transport transport) {
        this.members = members;
        this.onNewDisks = transport.onNewDisks();
    }

    /** The request with the id of the server that it means. */
    public ClientRequest resolve(ClientRequest request) {
        if (request instanceof ClientRequest.ChangeMembership change) {
            return new ClientRequest.ChangeMembership(resolve(change.change()));
        } else if (request instanceof ClientRequest.TransferLeadership transfer) {
            return new ClientRequest.TransferLeadership(transfer.target().map(id -> find(id, members.allVoters())));
        }
        return request;
    }

    private MembershipChange resolve(MembershipChange change) {
        if (change instanceof MembershipChange.AddLearner add) {
            return waiting(add).entrySet().stream()
                    .findFirst()
                    .map(found -> added(found.getKey(), add.address().isEmpty() ? found.getValue() : add.address()))
                    .orElse(add);
        } else if (change instanceof MembershipChange.Move move) {
            return new MembershipChange.Move(find(move.id(), members.members()), move.address());
        }
        return change;
    }

    /** A repeated request gets the address that the learner has already, so that it succeeds again. */
    private MembershipChange added(NodeId id, String address) {
        return new MembershipChange.AddLearner(id, members.addresses().getOrDefault(id, address));
    }

    private static NodeId find(NodeId asked, Collection<NodeId> among) {
        return among.contains(asked)
                ? asked
                : among.stream()
                        .filter(id -> id.name().equals(asked.value()))
                        .findFirst()
                        .orElse(asked);
    }

    /**
     * The servers without data that wait to come back under a name, with their addresses. One of them may be a learner already.
     * One that the group has only met, and never added, must be at the given address.
     */
    private Map<NodeId, String> waiting(MembershipChange.AddLearner add) {
        NodeId name = add.id();
        Map<NodeId, String> waiting = new TreeMap<>();
        onNewDisks.forEach((id, address) -> {
            if (id.name().equals(name.value())
                    && (isKnown(name) || address.equals(add.address()))
                    && !members.isVoter(id)
                    && !members.removed().contains(id)) {
                waiting.put(id, address);
            }
        });
        return waiting;
    }

    /** Whether a member has this name, or a removed one had it. */
    private boolean isKnown(NodeId name) {
        return isAmong(members.members(), name) || isAmong(members.removed(), name);
    }

    private static boolean isAmong(List<NodeId> ids, NodeId name) {
        return ids.stream().anyMatch(id -> id.name().equals(name.value()));
    }

    /** The refusal of a request for a server that does not wait, or for one of several; empty for all others. */
    public Optional<ClientResponse> refuse(ClientRequest request) {
        if (!(request instanceof ClientRequest.ChangeMembership change)
                || !(change.change() instanceof MembershipChange.AddLearner add)) {
            return Optional.empty();
        }
        int waiting = waiting(add).size();
        if (waiting > 1) {
            return Optional.of(new ClientResponse.Refused(
                    true, waiting + " nodes without data wait under the name " + add.id() + "; stop all but one"));
        }
        return waiting == 0 && add.address().isEmpty() && isKnown(add.id())
                ? Optional.of(new ClientResponse.Refused(
                        true,
                        "no node without data waits under the name " + add.id()
                                + "; start it with an empty data directory, and check that it reaches the leader"))
                : Optional.empty();
    }
}
