package io.balsa.simulation.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.Lineage;
import org.junit.jupiter.api.Test;

/** Old copies of data directories, in histories that take too many faults for a seed of the usual duration. */
class OldCopiesTest {
    private final ScriptedCluster script = new ScriptedCluster();
    private final LostDirectories directories = script.cluster.nemesis().directories();

    @Test
    void anOldCopyStaysExcludedHoweverOftenItRestarts() {
        SimulatedNode node = script.node(2);
        assertThat(directories.restore(node, script.copy(node))).isTrue();
        for (int start = 0; start < 2 * Lineage.MAX_MARKS; start++) {
            node.kill();
            node.start();
        }
        script.settle();
        assertThat(node.status().orElseThrow().exclusion()).isPresent();
    }

    @Test
    void aVoterThatJoinedWhileAServerWasDownFormsNoMajorityWithItsOldCopy() {
        SimulatedNode first = script.node(0);
        SimulatedNode.Copy copy = script.copy(first);
        first.kill();
        script.settle();
        script.replace(script.node(2));
        SimulatedNode joiner = script.node(3);
        assertThat(joiner.directory().knownPeers().hasMet(first.id())).isFalse();
        script.node(1).kill();
        script.node(2).kill();

        first.restore(copy);
        first.start();
        script.settle();
        assertThat(first.status().orElseThrow().exclusion()).isPresent();
        assertThat(joiner.status().orElseThrow().leader()).isEmpty();
    }

    /** Two such copies would elect a leader while the others are down, and no protocol could prevent that. */
    @Test
    void oldCopiesAreNeverAMajorityOfAFormerConfiguration() {
        SimulatedNode first = script.node(0);
        SimulatedNode second = script.node(1);
        assertThat(directories.restore(first, script.copy(first))).isTrue();
        SimulatedNode.Copy ofFormerConfiguration = script.copy(second);
        script.replace(first);

        assertThat(directories.restore(second, ofFormerConfiguration)).isFalse();
        assertThat(directories.wipe(second)).isFalse();

        first.loseDisk();
        assertThat(directories.restore(second, ofFormerConfiguration)).isTrue();
    }
}
