package io.balsa.raft.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator names a server. The leader finds the one of several that had this name. */
@Tag("case-49")
class MemberNamesTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId BACK = N1.onNewDisk("00000001").orElseThrow();
    private static final NodeId OTHER = N1.onNewDisk("00000002").orElseThrow();

    private final Map<NodeId, String> onNewDisks = new TreeMap<>();
    private Configuration members = Configuration.of(List.of(N1, N2, N3));

    private final Transport transport = new RecordingTransport() {
        @Override
        public Map<NodeId, String> onNewDisks() {
            return Map.copyOf(onNewDisks);
        }
    };

    private MembershipChange resolve(MembershipChange change) {
        return ((ClientRequest.ChangeMembership)
                        new MemberNames(members, transport).resolve(new ClientRequest.ChangeMembership(change)))
                .change();
    }

    private Optional<ClientResponse> refuse(MembershipChange change) {
        return new MemberNames(members, transport).refuse(new ClientRequest.ChangeMembership(change));
    }

    @Test
    void aNameThatIsTakenMeansTheServerThatWaitsWithoutData() {
        MembershipChange add = new MembershipChange.AddLearner(N1, "");
        assertThat(refuse(add)).hasValueSatisfying(refusal -> assertThat(refusal.toString())
                .contains("tryAgain=true", "no node without data waits under the name n1"));
        onNewDisks.put(BACK, "host:1");
        onNewDisks.put(N2.onNewDisk("00000003").orElseThrow(), "host:2");
        assertThat(refuse(add)).isEmpty();
        MembershipChange added = new MembershipChange.AddLearner(BACK, "host:1");
        assertThat(resolve(add)).isEqualTo(added);
        members = new Configuration(List.of(N1, N2, N3), List.of(), List.of(BACK), List.of(), Map.of(BACK, "host:1"));
        assertThat(resolve(add)).as("repeated").isEqualTo(added);
        onNewDisks.put(OTHER, "host:3");
        assertThat(refuse(add)).hasValueSatisfying(refusal -> assertThat(refusal.toString())
                .contains("2 nodes without data wait under the name n1"));
    }

    @Test
    void aServerThatComesMeanwhileDoesNotLetTheNameMeanAMember() {
        ClientRequest add = new ClientRequest.ChangeMembership(new MembershipChange.AddLearner(N1, ""));
        MemberNames names = new MemberNames(members, transport);
        assertThat(names.resolve(add)).isEqualTo(add);
        onNewDisks.put(BACK, "host:1");
        assertThat(names.refuse(add))
                .hasValueSatisfying(refusal -> assertThat(refusal.toString()).contains("tryAgain=true"));
    }

    @Test
    void aRemovedNameIsAwaitedToo() {
        members = new Configuration(List.of(N2, N3), List.of(), List.of(), List.of(N1), Map.of());
        MembershipChange add = new MembershipChange.AddLearner(N1, "");
        assertThat(refuse(add)).hasValueSatisfying(refusal -> assertThat(refusal.toString())
                .contains("tryAgain=true", "no node without data waits under the name n1"));
        onNewDisks.put(BACK, "host:1");
        assertThat(refuse(add)).isEmpty();
        assertThat(resolve(add)).isEqualTo(new MembershipChange.AddLearner(BACK, "host:1"));
    }

    @Test
    void aNewNameMeansItself() {
        NodeId n4 = NodeId.of("n4");
        onNewDisks.put(n4.onNewDisk("00000004").orElseThrow(), "host:4");
        for (String address : List.of("", "host:5")) {
            MembershipChange add = new MembershipChange.AddLearner(n4, address);
            assertThat(refuse(add)).isEmpty();
            assertThat(resolve(add)).isEqualTo(add);
        }
    }

    @Test
    void aLateRemovalDoesNotStrikeTheSuccessor() {
        members = new Configuration(List.of(BACK, N2, N3), List.of(), List.of(), List.of(N1), Map.of());
        MembershipChange remove = new MembershipChange.Remove(N1);
        assertThat(resolve(remove)).isEqualTo(remove);
        assertThat(refuse(remove)).isEmpty();
    }

    @Test
    void anAddressAndALeaderMeanTheMemberThatHasTheNameNow() {
        members = new Configuration(List.of(BACK, N2, N3), List.of(), List.of(), List.of(N1), Map.of());
        assertThat(resolve(new MembershipChange.Move(N1, "a:1"))).isEqualTo(new MembershipChange.Move(BACK, "a:1"));
        assertThat(new MemberNames(members, transport).resolve(new ClientRequest.TransferLeadership(Optional.of(N1))))
                .isEqualTo(new ClientRequest.TransferLeadership(Optional.of(BACK)));
    }
}
