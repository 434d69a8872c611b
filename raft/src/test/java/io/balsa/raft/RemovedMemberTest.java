package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application adds a removed member again, and follows the advice of the rejection. */
@Tag("slow")
class RemovedMemberTest extends GroupFixture {
    private static final NodeId N2 = NodeId.of("n2");

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aWipedMemberReturnsUnderANewId(String name) throws Exception {
        Members members = new Members("n1", "n2");
        String address = members.addresses.get("n2");
        RaftGroup<Words> first = start(members.withoutHandover("n1", data).state(Words::new));
        RaftGroup<Words> removed = start(members.withoutHandover("n2", data).state(Words::new));
        get(Words.propose(first, "drink=tea"));
        get(first.changeMembers(new MembershipChange.Remove(N2)));
        removed.close();
        StoreDirectory.delete(data.resolve("n2"));
        RaftGroup<Words> wiped =
                start(members.withoutHandover("n2", data).join().state(Words::new));
        await(wiped::mustStartAgain);

        assertThatThrownBy(first.changeMembers(new MembershipChange.AddLearner(N2, address))::join)
                .hasMessageContainingAll("under a new ID", "restart it");

        wiped.close();
        members.addresses.put(name, members.addresses.remove("n2"));
        RaftGroup<Words> again =
                start(members.withoutHandover(name, data).join().state(Words::new));
        // Without an address, the request waits until the restarted member has connected.
        get(first.changeMembers(new MembershipChange.AddLearner(NodeId.of(name), name.equals("n2") ? "" : address)));

        assertThat(again.id()).isNotEqualTo(N2);
        assertThat(get(again.<String>read(state -> state.words.get("drink")))).isEqualTo("tea");
    }
}
