package io.balsa.typed.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.typed.Command;
import io.balsa.typed.StoredAs;
import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.codec.OrderLines;
import io.balsa.typed.internal.codec.SchemaLine;
import io.balsa.typed.internal.codec.SnapshotWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Until a group has adopted format 2, its members write and decide as those do that know only format 1. */
@SuppressWarnings("UnusedVariable") // Only snapshots read some fields.
class Format1GroupTest {
    static final class Line {
        int count;
    }

    static class Till {
        List<Line> lines = new ArrayList<>();
    }

    record Store(List<Line> lines) implements Command<Till, List<Line>> {
        @Override
        public List<Line> apply(Till till) {
            till.lines = lines;
            return List.of(lines.getFirst(), lines.getFirst());
        }
    }

    @StoredAs("Till")
    static final class CachingTill extends Till {
        final Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true);
    }

    private static final BuildSchema<Till> BUILD = new BuildSchema<>(Till::new, List.of(Store.class));
    private static final BuildSchema<Till> CACHING = new BuildSchema<>(CachingTill::new, List.of(Store.class));

    private static GroupSchema format1Of(BuildSchema<?> build) {
        return new GroupSchema(build.offered().lines().stream()
                .filter(line -> !line.equals(SchemaLine.FORMAT_2) && !OrderLines.isOne(line.text()))
                .toList());
    }

    /** A member that has applied the first adoption of a leader which knew only format 1. */
    private static TypedState<Till> begun(BuildSchema<Till> build) {
        GroupSchema schema = format1Of(build);
        byte[] initial = Cbor.bytes(to -> SnapshotWriter.write(to, build.newState(), build.state(), schema));
        TypedState<Till> state = new TypedState<>(build, _ -> {});
        state.apply(new Adoption(GroupSchema.EMPTY.fingerprint(), schema.texts(), Map.of(Adoption.WHOLE_STATE, initial))
                .encode());
        return state;
    }

    private static TypedState<Till> restarted(TypedState<Till> state, BuildSchema<Till> build) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        state.writeSnapshot(snapshot).readBack(new ByteArrayInputStream(snapshot.toByteArray()));
        TypedState<Till> restored = new TypedState<>(build, _ -> {});
        restored.readState(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())));
        return restored;
    }

    private static List<Line> call(TypedState<Till> member, Store command, GroupSchema knownToSender) {
        return BUILD.format().result(command, member.apply(BUILD.format().encode(command, knownToSender)));
    }

    @Test
    void aCommandWithASharedObjectWaitsForTheAdoption() {
        TypedState<Till> member = begun(BUILD);
        Store twice = new Store(Collections.nCopies(2, new Line()));

        assertThat(call(member, new Store(List.of(new Line())), GroupSchema.EMPTY))
                .hasSize(2);
        assertThatThrownBy(() -> call(member, twice, GroupSchema.EMPTY))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("until all members run the same build");

        member.apply(member.plan().command().orElseThrow());
        call(member, twice, GroupSchema.EMPTY);
        assertThat(member.value().lines.getFirst())
                .isSameAs(member.value().lines.getLast());
    }

    @Test
    void aCallerOfFormat1GetsCopies() {
        TypedState<Till> member = TypedState.adopted(BUILD, new Till());
        Store command = new Store(List.of(new Line()));

        List<Line> copies = call(member, command, format1Of(BUILD));
        List<Line> shared = call(member, command, BUILD.offered());

        assertThat(copies.getFirst()).isNotSameAs(copies.getLast());
        assertThat(shared.getFirst()).isSameAs(shared.getLast());
    }

    @Test
    void aSnapshotHasNothingThatOnlyFormat2CanHold() throws IOException {
        TypedState<Till> member = begun(BUILD);
        member.value().lines = Collections.unmodifiableList(new ArrayList<>(List.of(new Line())));

        assertThatThrownBy(() -> restarted(member, BUILD)).hasMessageContaining("Till.lines: ", "finish the upgrade");

        member.apply(member.plan().command().orElseThrow());
        assertThat(restarted(member, BUILD).value().lines).hasSize(1).isUnmodifiable();
    }

    @Test
    void aRefusedTypeStartsOnlyInAGroupThatHasItAlready() throws IOException {
        TypedState<Till> member = restarted(begun(CACHING), CACHING);
        member.apply(member.plan().command().orElseThrow());

        assertThat(restarted(member, CACHING).plan().obstacle()).isEmpty();
        assertThat(CACHING.objectionTo(CACHING.offered()).orElseThrow()).startsWith("Till.recent: a map in access");
        assertThatThrownBy(() -> restarted(begun(BUILD), CACHING))
                .hasMessageStartingWith("Till.recent: a map in access");
        assertThat(new TypedState<>(CACHING, _ -> {}).plan().command()).isEmpty();
    }
}
