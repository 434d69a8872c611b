package io.balsa.typed;

import static io.balsa.typed.Snapshots.restored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** An adoption changes the state in place, wherever a changed type is held. */
@SuppressWarnings({"UnusedVariable", "SameNameButDifferent"}) // Builds have equal names.
class ConversionTest {
    record Key(String id) {}

    static final class Cell {
        long value;
    }

    static class Holders<K, C> {
        final Map<K, C> byKey = new HashMap<>();
        final Map<String, K> byName = new TreeMap<>();
        final Set<K> sorted = new TreeSet<>(Comparator.comparing(String::valueOf));
        List<K> immutable = List.of();
        Optional<K> optional = Optional.empty();
        C shared;
    }

    static final class Store extends Holders<Key, Cell> {
        Key[] array = {new Key("a")};
    }

    @StoredAs("Key")
    record LongerKey(String id, int shard) {}

    @StoredAs("Cell")
    static final class LargerCell {
        long value;
        final List<String> history = new ArrayList<>(List.of("created"));
    }

    @StoredAs("Store")
    static final class LargerStore extends Holders<LongerKey, LargerCell> {
        LongerKey[] array = {};
        UUID id = UUID.randomUUID();
    }

    @StoredAs("Key")
    record ShorterKey(String id, @Retired int shard) {}

    @StoredAs("Store")
    static final class ShrinkingStore extends Holders<ShorterKey, LargerCell> {
        ShorterKey[] array = {};
        UUID id;
    }

    @Test
    void copiesAgreeAfterTheAdoptionWhateverEachWroteIntoNewMembers() {
        Store old = new Store();
        old.shared = new Cell();
        old.shared.value = 5;
        old.byKey.put(new Key("a"), old.shared);
        byte[] snapshot = Snapshots.write(Schema.of(Store::new), old);
        Schema<LargerStore> schema = Schema.of(LargerStore::new);
        List<TypedState<LargerStore>> copies = List.of(restored(schema, snapshot), restored(schema, snapshot));
        for (int i = 0; i < copies.size(); i++) {
            LargerStore store = copies.get(i).value();
            LongerKey key = new LongerKey("b", i);
            store.byKey.put(key, store.shared);
            store.byName.put("b", key);
            store.sorted.add(key);
            store.immutable = List.of(key);
            store.optional = Optional.of(key);
            store.array[0] = key;
            store.shared.history.add("copy " + i);
        }
        LargerStore second = copies.get(1).value();
        LargerCell cell = second.shared;

        byte[] adoption = copies.getFirst().plan().command().orElseThrow();
        copies.forEach(copy -> copy.apply(adoption));

        assertThat(Snapshots.write(copies.get(1))).isEqualTo(Snapshots.write(copies.get(0)));
        assertThat(second.byKey.get(new LongerKey("b", 0))).isSameAs(cell).isSameAs(second.shared);
        assertThat(cell.value).isEqualTo(5);
        assertThat(cell.history).containsExactly("created");
        assertThat(copies.get(1).plan().command()).isEmpty();
    }

    @Test
    void aRetiredComponentStaysWhileKeysDifferByIt() {
        LargerStore store = new LargerStore();
        store.byKey.put(new LongerKey("a", 1), null);
        store.byKey.put(new LongerKey("a", 2), null);
        var state = restored(Schema.of(ShrinkingStore::new), Snapshots.write(Schema.of(LargerStore::new), store));

        assertThat(state.plan().command()).isEmpty();
        assertThat(state.plan().obstacle().orElseThrow())
                .contains("Store.byKey: it would keep only 1 of its 2 entries. Its keys may differ only by a member");
    }

    @StoredAs("Key")
    record OtherKey(String id, @Retired int shard, String zone) {}

    @StoredAs("Store")
    static final class RekeyedStore extends Holders<OtherKey, LargerCell> {
        OtherKey[] array = {};
        UUID id;
    }

    @Test
    void itAlsoStaysIfTheKeyGainsAnotherComponent() {
        LargerStore store = new LargerStore();
        store.byKey.put(new LongerKey("a", 1), null);
        store.byKey.put(new LongerKey("a", 2), null);
        var state = restored(Schema.of(RekeyedStore::new), Snapshots.write(Schema.of(LargerStore::new), store));

        assertThat(state.plan().obstacle().orElseThrow()).contains("Store.byKey: it would keep only 1 of its 2");
        state.apply(state.plan().command().orElseThrow());
        assertThat(state.value().byKey).containsOnlyKeys(new OtherKey("a", 1, null), new OtherKey("a", 2, null));
    }

    static class Evicting<K> {
        int limit = 9;
        final Map<K, Long> recent = new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, Long> eldest) {
                return size() > limit;
            }
        };
    }

    static final class Cache extends Evicting<LongerKey> {}

    @StoredAs("Cache")
    static final class ShrinkingCache extends Evicting<ShorterKey> {}

    @Test
    void aRehearsalLeavesAMapThatIsAboveItsLimitAsItWas() {
        var state = restored(Schema.of(ShrinkingCache::new), Snapshots.write(Schema.of(Cache::new), new Cache()));
        List.of("a", "b", "c").forEach(id -> state.value().recent.put(new ShorterKey(id, 1), 1L));
        state.value().limit = 1;

        assertThat(state.plan().obstacle().orElseThrow()).contains("Cache.recent: a restore would evict");
        assertThat(state.value().recent).hasSize(3);
    }

    @Test
    void anAdoptionDropsNothingThatACommandHasStoredSinceItsPlan() {
        var schema = Schema.of(BankBuilds.WithRetiredConstant::new);
        var state = restored(schema, Snapshots.write(Schema.of(BankBuilds.Bank::new), new BankBuilds.Bank()));
        byte[] adoption = state.plan().command().orElseThrow();

        state.value().put("bob", false, 1);
        state.apply(adoption);

        assertThat(Snapshots.read(schema, Snapshots.write(state))
                        .users
                        .get("bob")
                        .tier())
                .isEqualTo(BankBuilds.RetiringTier.IRON);
    }

    static final class Block {
        Block previous;
    }

    static final class Chain {
        final Map<Integer, Block> blocks = new HashMap<>();
    }

    @StoredAs("Block")
    static final class BlockWithFee {
        BlockWithFee previous;
        long fee = 1;
    }

    @StoredAs("Chain")
    static final class ChainWithFees {
        final Map<Integer, BlockWithFee> blocks = new HashMap<>();
        final BlockWithFee root = new BlockWithFee();
        BlockWithFee current = root;
    }

    @Test
    void aLongChainOfObjectsIsConvertedAndAddedFieldsKeepSharing() {
        Chain chain = new Chain();
        for (int i = -20_000; i < 0; i++) {
            chain.blocks.put(i, new Block());
            chain.blocks.get(i).previous = chain.blocks.get(i - 1);
        }
        var state = restored(Schema.of(ChainWithFees::new), Snapshots.write(Schema.of(Chain::new), chain));
        state.value().blocks.values().forEach(block -> block.fee = 9);

        state.apply(state.plan().command().orElseThrow());

        assertThat(state.value().blocks.values()).allMatch(block -> block.fee == 1);
        assertThat(state.value().current).isSameAs(state.value().root);
    }

    @StoredAs("Chain")
    static final class TimedChain implements Timed {
        final Map<Integer, Block> blocks = new HashMap<>();
        transient long calls;

        @Override
        public void advance(long index, long timeMillis) {
            calls++;
        }
    }

    @Test
    void aStateGetsTheTimeFromTheAdoptionOnAndThenNeedsIt() {
        var state = restored(Schema.of(TimedChain::new), Snapshots.write(Schema.of(Chain::new), new Chain()));
        state.advance(1, 1);
        state.apply(state.plan().command().orElseThrow());
        state.advance(2, 2);

        assertThat(state.value().calls).isEqualTo(1);
        assertThatThrownBy(() -> restored(Schema.of(Chain::new), Snapshots.write(state)))
                .hasMessageContaining("lacks 'Chain is timed'");
    }

    static final class Meter {
        Meter() {}
    }

    static final class Plant {
        final Meter meter = new Meter();
        final Map<String, Long> old = new TreeMap<>();
        Map<String, Long> sums;
    }

    @StoredAs("Meter")
    static final class SizedMeter {
        final long[] counts;

        SizedMeter() {
            this(4);
        }

        SizedMeter(int size) {
            counts = new long[size];
        }
    }

    @StoredAs("Plant")
    static final class SizedPlant {
        final SizedMeter meter = new SizedMeter(16);
        final Map<String, Long> old = new TreeMap<>();
        Map<String, Long> sums;
    }

    @StoredAs("Plant")
    static final class SharingPlant {
        final Meter meter = new Meter();
        final Map<String, Long> old = new TreeMap<>();
        Map<String, Long> sums;
        Meter current = meter;
    }

    @StoredAs("Plant")
    static final class RetiringPlant {
        final Meter meter = new Meter();

        @Retired
        final Map<String, Long> old = new TreeMap<>();

        Map<String, Long> sums;
    }

    @Test
    void aFieldWhoseInitialValueCannotBeCopiedIsNamedBeforeTheLog() {
        byte[] snapshot = Snapshots.write(Schema.of(Plant::new), new Plant());

        assertThatThrownBy(restored(Schema.of(SizedPlant::new), snapshot)::plan)
                .hasMessageStartingWith("Meter.counts: another constructor");
        assertThatThrownBy(restored(Schema.of(SharingPlant::new), snapshot)::plan)
                .hasMessageStartingWith("Plant.current: its initial value shares an object with Plant.meter");
    }

    @Test
    void aRetiredFieldTakesNothingFromAFieldThatSharesItsObject() {
        Plant plant = new Plant();
        plant.old.put("ann", 5L);
        plant.sums = plant.old;
        var state = restored(Schema.of(RetiringPlant::new), Snapshots.write(Schema.of(Plant::new), plant));

        state.apply(state.plan().command().orElseThrow());

        assertThat(state.value().sums).containsEntry("ann", 5L);
    }

    @Test
    void anAdoptionOfAnotherBaseHasNoEffect() {
        var schema = Schema.of(BankBuilds.Bank::new);
        var state = new TypedState<>(SchemaAccess.buildOf(schema), _ -> {});
        byte[] first = state.plan().command().orElseThrow();
        state.apply(first);
        state.value().put("ann", true, 5);

        state.apply(first);

        assertThat(state.value().total).isEqualTo(5);
    }
}
