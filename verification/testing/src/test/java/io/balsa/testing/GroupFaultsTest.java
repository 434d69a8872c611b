package io.balsa.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.port.ReadConsistency;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each fault does to a state of one's own. */
@BalsaCluster(nodes = 3)
class GroupFaultsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    /** Reservations that end after ten minutes. */
    static final class Reservations implements ReplicatedState {
        private final TreeMap<String, Long> endMillis = new TreeMap<>();
        private long nowMillis;

        @Override
        public void advance(long index, long timeMillis) {
            nowMillis = timeMillis;
            endMillis.values().removeIf(end -> end <= timeMillis);
        }

        @Override
        public byte[] apply(byte[] seat) {
            boolean isFree = endMillis.putIfAbsent(
                            new String(seat, UTF_8),
                            nowMillis + Duration.ofMinutes(10).toMillis())
                    == null;
            return new byte[] {(byte) (isFree ? 1 : 0)};
        }

        @Override
        public long nextDeadlineMillis() {
            return endMillis.isEmpty() ? Long.MAX_VALUE : Collections.min(endMillis.values());
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(endMillis.size());
            for (var reservation : endMillis.entrySet()) {
                output.writeUTF(reservation.getKey());
                output.writeLong(reservation.getValue());
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int i = input.readInt(); i > 0; i--) {
                endMillis.put(input.readUTF(), input.readLong());
            }
        }

        int size() {
            return endMillis.size();
        }
    }

    private TestGroup<Reservations> group;

    @BeforeEach
    void begin(TestGroup<Reservations> ofTest) {
        group = ofTest;
    }

    private static boolean reserve(RaftGroup<Reservations> member, String seat) {
        return member.propose(seat.getBytes(UTF_8)).join()[0] == 1;
    }

    private String follower() {
        String leader = group.leader();
        return group.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private int copyAt(String node) {
        return group.member(node)
                .read(ReadConsistency.LOCAL, Reservations::size)
                .join();
    }

    @Test
    @Tag("slow")
    void timePassesForTheState() {
        assertThat(reserve(group.member(follower()), "7a")).isTrue();
        group.advance(Duration.ofMinutes(9));
        assertThat(reserve(group.member(follower()), "7a")).isFalse();
        group.advance(Duration.ofMinutes(1));
        assertThat(group.member(follower()).read(Reservations::size).join()).isZero();
    }

    @Test
    void theStateOutlivesItsKilledLeader() {
        String killed = group.leader();
        assertThat(reserve(group.member(killed), "7a")).isTrue();
        group.kill(killed);
        assertThat(group.leader()).isNotEqualTo(killed);
        assertThat(reserve(group.member(group.leader()), "7a")).isFalse();
        group.heal();
        assertThat(group.member(killed).read(Reservations::size).join()).isEqualTo(1);
    }

    @Test
    void aMemberThatIsCutOffKeepsAnOldCopyUntilItIsConnected() {
        String cut = group.leader();
        group.cutOff(cut);
        assertThat(group.leader()).isNotEqualTo(cut);
        assertThat(reserve(group.member(group.leader()), "7a")).isTrue();
        assertThat(copyAt(cut)).isZero();
        group.heal();
        assertThat(copyAt(cut)).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void aLeaderThatWasPausedFindsAnother() {
        String paused = group.leader();
        group.pause(paused, HOUR);
        assertThat(group.leader()).isNotEqualTo(paused);
        await().until(() -> !group.member(paused).isLeader());
        assertThat(reserve(group.member(paused), "7a")).isTrue();
        // A member tells of its role on a thread of its own.
        await().untilAsserted(() -> assertThat(group.story())
                .anyMatch(event -> event.endsWith(paused + " stands still for 3600 s"))
                .anyMatch(event -> event.endsWith(paused + " leads no more")));
    }
}
