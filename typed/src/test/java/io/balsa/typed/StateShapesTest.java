package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.SampleStates.Scene;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each state either comes back exactly, or is refused with the name of its field. */
class StateShapesTest {
    /** What the types or the constructor show, by the beginning of the message. */
    private static final Map<String, String> REFUSED_AT_THE_START = Map.ofEntries(
            Map.entry("NonFinalComparator", "NonFinalComparator.m: only the collection of a final field"),
            Map.entry("NoDefaultConstructor", "NoDefaultConstructor.l: Owned must be a record, or a static class"),
            Map.entry("ObjectValues", "ObjectValues.m: java.lang.Object is not supported"),
            Map.entry("OpenInterface", "OpenInterface.s: Shape may have unknown subclasses"),
            Map.entry("SeededRandom", "SeededRandom.r: java.util.Random is not supported"),
            Map.entry("Atomic", "Atomic.n: java.util.concurrent.atomic.AtomicLong is not supported"),
            Map.entry("KeySetView", "KeySetView.keys: a restore can't refill"),
            Map.entry("FinalNumber", "FinalNumber.limit: a restore can't set a final long"),
            Map.entry("SharedStore", "SharedStore.m: all objects of SharedStore share it"),
            Map.entry("OrderByAnotherConstructor", "Side.prices: a restore calls the constructor without parameters"),
            Map.entry("LimitByAnotherConstructor", "Recent.m: a restore calls the constructor without parameters"),
            Map.entry("EndlessGenerics", "Nest<List<"));

    /** What only a value shows. */
    private static final Map<String, String> REFUSED_IN_A_SNAPSHOT = Map.of(
            "NestedComparator", "NestedComparator.m: only the collection of a final field",
            "NestedAccessOrder", "NestedAccessOrder.l: a map in access order",
            "AccessOrder", "AccessOrder.m: a map in access order",
            "DeepChain", "Node.next: its values are nested more than 500 levels deep",
            "ChangingConstructor", "Salted.s: the constructor changes it again",
            "CheckedThenEmptied", "CheckedThenEmptied.c: the constructor of Cart throws",
            "SharesWithCopyingRecord", "SharesWithCopyingRecord.b: its object is shared with a record",
            "LoweredLimit", "LoweredLimit.cache: a restore would evict its eldest entry",
            "SubclassInField", "SubclassInField.l: it holds a io.balsa.typed.SampleStates$Dog, which is a subclass");

    /** The guide leaves these to the application, and the simulator finds them. */
    private static final Set<String> UNDETECTED = Set.of("HashIterated", "EagerTransient");

    static Stream<String> exact() {
        return Arrays.stream(SampleStates.class.getDeclaredClasses())
                .filter(type -> Scene.class.isAssignableFrom(type) && !type.isInterface())
                .filter(type -> type != SampleStates.HugeString.class)
                .map(Class::getSimpleName)
                .filter(name -> !REFUSED_AT_THE_START.containsKey(name)
                        && !REFUSED_IN_A_SNAPSHOT.containsKey(name)
                        && !UNDETECTED.contains(name))
                .sorted();
    }

    static Set<String> refusedAtTheStart() {
        return REFUSED_AT_THE_START.keySet();
    }

    static Set<String> refusedInASnapshot() {
        return REFUSED_IN_A_SNAPSHOT.keySet();
    }

    static Set<String> undetected() {
        return UNDETECTED;
    }

    private static Scene create(String name) {
        try {
            return Class.forName(SampleStates.class.getName() + "$" + name)
                    .asSubclass(Scene.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Scene filled(String name) {
        Scene scene = create(name);
        scene.fill();
        return scene;
    }

    @ParameterizedTest
    @MethodSource("exact")
    void aRestoredStateGoesOnLikeTheLiveOne(String name) {
        Schema<Scene> schema = Schema.of(() -> create(name));
        Scene live = filled(name);
        byte[] snapshot = Snapshots.write(schema, live);

        Scene restored = Snapshots.copy(schema, live);

        assertThat(Arrays.mismatch(Snapshots.write(schema, restored), snapshot)).isEqualTo(-1);
        assertThat(String.valueOf(restored.go())).isEqualTo(String.valueOf(live.go()));
        assertThat(Arrays.mismatch(Snapshots.write(schema, restored), Snapshots.write(schema, live)))
                .isEqualTo(-1);
    }

    @ParameterizedTest
    @MethodSource("refusedAtTheStart")
    void aTypeThatWouldNotComeBackIsRefusedAtTheStart(String name) {
        assertThatThrownBy(() -> Schema.of(() -> create(name)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(REFUSED_AT_THE_START.get(name));
    }

    @ParameterizedTest
    @MethodSource("refusedInASnapshot")
    void aValueThatWouldNotComeBackFailsItsSnapshot(String name) {
        Schema<Scene> schema = Schema.of(() -> create(name));

        assertThatThrownBy(() -> Snapshots.write(schema, filled(name)))
                .hasMessageStartingWith(REFUSED_IN_A_SNAPSHOT.get(name));
    }

    @ParameterizedTest
    @MethodSource("undetected")
    void hashOrderAndTransientFieldsAreNotRestored(String name) {
        Schema<Scene> schema = Schema.of(() -> create(name));
        Scene live = filled(name);

        Scene restored = Snapshots.read(schema, Snapshots.write(schema, live));

        assertThat(String.valueOf(restored.go())).isNotEqualTo(String.valueOf(live.go()));
    }

    /** It exceeds Jackson's default limit. Its snapshot is a file, since the heap could not hold all copies. */
    @Tag("slow")
    @Test
    void aHugeStringComesBack(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("snapshot");
        BuildSchema<Scene> build = SchemaAccess.buildOf(Schema.of(() -> create("HugeString")));
        try (DataOutputStream output = new DataOutputStream(Files.newOutputStream(file))) {
            TypedState.adopted(build, filled("HugeString")).writeState(output);
        }
        TypedState<Scene> restored = new TypedState<>(build, _ -> {});

        try (DataInputStream input = new DataInputStream(Files.newInputStream(file))) {
            restored.readState(input);
        }

        assertThat(restored.value().go()).isEqualTo(101_000_000);
    }

    @Test
    void aStateMustBeANewObjectOfAClassOfTheApplication() {
        Scene only = create("TreeAsMap");

        assertThatThrownBy(() -> Schema.of(() -> only)).hasMessageContaining("must return a new object");
        assertThatThrownBy(() -> Schema.of(TreeMap::new)).hasMessageContaining("a named class of your own");
        assertThatThrownBy(() -> Schema.of(() -> new SampleStates.Point(1, 2)))
                .hasMessageContaining("a named class of your own");
    }

    @Test
    void theProbeForAccessOrderLeavesTheMapAsItWas() {
        var state = (SampleStates.NestedAccessOrder) filled("NestedAccessOrder");

        assertThatThrownBy(() -> Snapshots.write(Schema.of(SampleStates.NestedAccessOrder::new), state))
                .hasMessageContaining("access order");
        assertThat(state.l.getFirst().keySet()).containsExactly("a", "b");
    }
}
