package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.Backoff;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order in which the addresses of a peer are tried, and the pauses between them. */
class DialPlanTest {
    private static final NodeId PEER = NodeId.of("b");
    private static final HostAndPort FILE = new HostAndPort("file", 1);
    private static final HostAndPort SNAPSHOT = new HostAndPort("snapshot", 1);
    private static final HostAndPort SAID = new HostAndPort("said", 1);

    private final PeerAddresses addresses = new PeerAddresses();
    private final DialPlan plan = new DialPlan(() -> addresses.of(PEER), Backoff.ofMillis(100, 400));

    @Test
    void theNewestAddressIsTriedFirst() {
        addresses.putFirst(PEER, FILE);
        addresses.putLast(PEER, SNAPSHOT);
        assertThat(addresses.of(PEER)).containsExactly(FILE, SNAPSHOT);
        assertThat(addresses.putSaid(PEER, SAID)).isTrue();
        assertThat(addresses.of(PEER)).containsExactly(SAID, FILE, SNAPSHOT);
        // A connection to this address fails, and the peer states it again.
        addresses.putFirst(PEER, SNAPSHOT);
        assertThat(addresses.putSaid(PEER, SAID)).isFalse();
        assertThat(addresses.of(PEER)).containsExactly(SNAPSHOT, SAID, FILE);
        assertThat(addresses.of(NodeId.of("c"))).isEmpty();
    }

    @Test
    void onlyAFewAddressesOfAPeerAreKept() {
        for (int port = 1; port <= 100; port++) {
            addresses.putSaid(PEER, new HostAndPort("said", port));
        }
        assertThat(addresses.of(PEER))
                .hasSize(PeerAddresses.MAX_PER_PEER)
                .startsWith(new HostAndPort("said", 100), new HostAndPort("said", 99));
    }

    @Test
    void allAddressesAreTriedBeforeEachPause() {
        addresses.putFirst(PEER, FILE);
        addresses.putLast(PEER, SNAPSHOT);
        for (long longest : List.of(100L, 200L, 400L, 400L)) {
            assertThat(plan.next()).isEqualTo(FILE);
            assertThat(plan.pauseMillis()).isZero();
            assertThat(plan.next()).isEqualTo(SNAPSHOT);
            assertThat(plan.pauseMillis()).isBetween(longest / 2, longest);
        }
        assertThat(plan.next()).isEqualTo(FILE);
        addresses.putSaid(PEER, SAID);
        plan.restart();
        assertThat(plan.next()).isEqualTo(SAID);
    }

    @Test
    void aShortConnectionDoesNotShortenThePauses() {
        for (int i = 0; i < 20; i++) {
            plan.pauseMillis();
            plan.workedFor(399);
        }
        assertThat(plan.pauseMillis()).isBetween(200L, 400L);
        plan.workedFor(400);
        assertThat(plan.pauseMillis()).isBetween(50L, 100L);
    }

    @Test
    void eachRoundTriesAnotherAddressOfAHostName() throws UnknownHostException {
        addresses.putFirst(PEER, FILE);
        addresses.putLast(PEER, SNAPSHOT);
        InetAddress one = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        InetAddress two = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        for (InetAddress expected : List.of(one, one, two, two, one)) {
            plan.next();
            assertThat(plan.choose(new InetAddress[] {one, two})).isEqualTo(expected);
        }
    }
}
