package io.balsa.raft.internal.storage.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules for all storages of term and vote. Each implementation runs these tests. */
public abstract class HardStateStorageContract {
    protected HardStateStorage storage;

    protected abstract HardStateStorage create();

    protected abstract HardStateStorage reopen(HardStateStorage opened);

    @BeforeEach
    void createStorage() {
        storage = create();
    }

    @AfterEach
    void closeStorage() {
        storage.close();
        storage.close();
    }

    @Test
    void aServerThatHasNeverRunHasTheInitialState() {
        assertThat(storage.load()).isEqualTo(HardState.INITIAL);
        storage = reopen(storage);
        assertThat(storage.load()).isEqualTo(HardState.INITIAL);
    }

    @Test
    void theLastSavedStateIsLoaded() {
        HardState voted = new HardState(7, Optional.of(NodeId.of("node-1.example_com")));
        HardState notVoted = new HardState(Long.MAX_VALUE, Optional.empty());
        for (HardState state : new HardState[] {voted, notVoted, voted}) {
            storage.save(state);
            assertThat(storage.load()).isEqualTo(state);
            storage = reopen(storage);
            assertThat(storage.load()).isEqualTo(state);
        }
    }

    @Test
    void theLastFoundersAreLoaded() {
        assertThat(storage.loadFounders()).isEmpty();
        Configuration founders =
                Configuration.of(Map.of(NodeId.of("n1"), "10.0.0.1:7101", NodeId.of("n2"), "db.example.com:7101"));
        for (Configuration saved : new Configuration[] {founders, Configuration.EMPTY, founders}) {
            storage.saveFounders(saved);
            assertThat(storage.loadFounders()).contains(saved);
            storage = reopen(storage);
            assertThat(storage.loadFounders()).contains(saved);
        }
    }
}
