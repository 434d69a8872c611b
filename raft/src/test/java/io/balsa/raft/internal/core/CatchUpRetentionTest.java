package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower has installed the snapshot at index 2. It responds to heartbeats, but does not store entry 3. */
class CatchUpRetentionTest {
    private final CoreCluster cluster = CoreCluster.of(3);
    private final CoreServer leader = cluster.server("n1");
    private final CoreServer follower = cluster.server("n3");

    @BeforeEach
    void installSnapshot() {
        cluster.elect("n1");
        cluster.isolate(follower.id());
        cluster.propose("n1", "a");
        cluster.settle();
        compact();
        cluster.propose("n1", "b");
        cluster.settle();
        cluster.tamperWith(message ->
                message instanceof Message.AppendEntries append && append.to().equals(follower.id())
                        ? withoutEntries(append)
                        : message);
        cluster.heal();
        cluster.run(200);
        assertThat(follower.core().lastIndex()).isEqualTo(2);
    }

    private static Message withoutEntries(Message.AppendEntries append) {
        return new Message.AppendEntries(
                append.from(),
                append.to(),
                append.term(),
                append.prevLogIndex(),
                append.prevLogTerm(),
                List.of(),
                append.leaderCommit(),
                append.matchIndex(),
                append.round());
    }

    /** Takes a snapshot, and returns where the leader's log then begins. */
    private long compact() {
        SnapshotMetadata snapshot = leader.snapshotNow().orElseThrow();
        leader.snapshots().taken(snapshot, snapshot.index() + 1, false);
        leader.persist();
        return leader.core().firstIndex();
    }

    @Test
    void theNextSnapshotSparesItsEntries() {
        assertThat(compact()).isEqualTo(3);
    }

    @Test
    void aHostThatLacksSpaceDoesNot() {
        leader.core().limitCatchUp(4);

        assertThat(compact()).isEqualTo(4);
    }

    @Test
    void itKeepsThemWhileTheyCrossASlowLink() {
        cluster.isolate(follower.id());
        for (int halves = 0; halves < 24; halves++) {
            cluster.run(leader.options().electionTimeoutMillis() / 2);
            leader.core().signOfLife(follower.id());
        }

        assertThat(compact()).isEqualTo(3);
    }

    @Test
    void itLosesThemIfItStoresNothingForTenTimeouts() {
        cluster.run(10 * leader.options().electionTimeoutMillis());

        assertThat(compact()).isEqualTo(4);
    }
}
