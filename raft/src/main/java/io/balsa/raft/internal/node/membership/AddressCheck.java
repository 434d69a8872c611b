package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;

/**
 * Refuses a new member whose address another member has, and a new address at which the member does not answer. The core compares only the
 * addresses in its configuration. Those of founders may be known to the transport only.
 */
public final class AddressCheck {
    private AddressCheck() {}

    /** The refusal of a request with a wrong address; empty for all others. */
    public static Optional<ClientResponse> refuse(
            NodeId self, ClientRequest request, Configuration members, Transport transport) {
        if (!(request instanceof ClientRequest.ChangeMembership change)) {
            return Optional.empty();
        }
        Optional<String> malformed = addressIn(change.change())
                .flatMap(address -> transport.identification().flatMap(peers -> peers.whyNoAddress(address)));
        if (malformed.isPresent()) {
            return Optional.of(new ClientResponse.Refused(false, malformed.get()));
        } else if (change.change() instanceof MembershipChange.AddLearner add) {
            return members.isMember(add.id()) || members.removed().contains(add.id())
                    ? Optional.empty()
                    : refuse(add, members, transport);
        }
        return change.change() instanceof MembershipChange.Move move && members.isMember(move.id())
                ? refuse(self, move, transport)
                : Optional.empty();
    }

    private static Optional<String> addressIn(MembershipChange change) {
        if (change instanceof MembershipChange.AddLearner add) {
            return Optional.of(add.address()).filter(address -> !address.isEmpty());
        }
        return change instanceof MembershipChange.Move move ? Optional.of(move.address()) : Optional.empty();
    }

    private static Optional<ClientResponse> refuse(NodeId self, MembershipChange.Move move, Transport transport) {
        if (move.id().equals(self)) {
            return Optional.of(new ClientResponse.Refused(
                    false, self + " leads, and can't check its own address; let another node lead first"));
        }
        return transport
                .tryAddress(move.id(), move.address())
                .map(why -> new ClientResponse.Refused(
                        true, move.id() + " is not reached at " + move.address() + ": " + why));
    }

    private static Optional<ClientResponse> refuse(
            MembershipChange.AddLearner add, Configuration members, Transport transport) {
        String address = add.address();
        return members.members().stream()
                .filter(member -> !members.addresses().containsKey(member))
                .filter(member -> !member.name().equals(add.id().name()))
                .filter(member -> transport
                        .addressOf(member)
                        .filter(address::equalsIgnoreCase)
                        .isPresent())
                .<ClientResponse>map(
                        member -> new ClientResponse.Refused(false, member + " is reached at " + address + " already"))
                .findFirst();
    }
}
