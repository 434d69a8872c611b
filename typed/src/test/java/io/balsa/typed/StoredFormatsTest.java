package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Formats are permanent. These bytes must stay readable, and a group must write those of the format that it has. */
@SuppressWarnings("UnusedVariable") // Only snapshots read some fields.
class StoredFormatsTest {
    private static final String COMMAND =
            "830164506f7374bf636b65796161656d61726b739f8264466c616763524544826454657874bf6261749f820506ff6474"
                    + "657874626869ffffff";
    private static final String FIRST_ADOPTION =
            "8201f6789c558f314ec4400c456139020d42145350a21c201ba58816242456bb023a848449ac606532931d3b105a0e41"
                    + "9b93200e43494f3b6412564033f27c3f7ffbbf17f7c0383f5acddfcabd8fcf920c0981eeefd67d3fdb9df9af7edfbfcc"
                    + "b29d57ef519341ee39b3e08a28b7ad118e1519b9b9ed0e265183204bac2e88255982abd2ee78ead4c367a097d02457e2"
                    + "c894277fa0f469821a4739c62aa3728139d5a01fce3494d1e5e9621338d5a0ab495805f5bf728d9dc8dab22887d23ac3"
                    + "2ab356239826885185cfb19af63e8ec2cf39bf274c5c6b5ac6620cd51d06cf088634ab46c81ad0c9b9610123e9666cc9"
                    + "f06c5dab5c0387a5438cca616e5da182e3b60e03de7f03c8718c12";
    private static final String MIGRATING_ADOPTION =
            "8201f6789c5590b14ec33010865fa30209ddc088323046a14329484854a0c286182ec9353571ecd477a1c9c89374e13d"
                    + "78065e80e7602b76d242592cfbbfcfffdd7f1f798a4cc797df9fefe9dbd79ab432c41b9e58747994d9c608c7a08c3c3d"
                    + "b7a341d428c412c3ad624966e8ca717b3a542afff0f40cebe4419c32c5d901345e0f50ed5446314c5431a54c55a897d7"
                    + "1a8b687e355d050e6a72951286a0fe571ea915b9b72ce0481a671826d66a425307312aa98b61e8fbda0bbb71fe4618b8"
                    + "c6344c791faa3d0a9e11fa3477b5286b50273786058d8c577d49fcb1772d338d1c9afa18ed68615d8502e76017205d4d"
                    + "39f87f7e33ab4a150e8319cca90fdb9e5897930be0c19ee002d20e96c8cbd251e60908d3edefa1f9f6e5d78a37c5ce6c"
                    + "bbfd018c38a568";
    private static final String SNAPSHOT =
            "62616c73612d7479706564019f73426f6172642e636f756e74733a20696e745b5d7818426f6172642e6c61746573743a"
                    + "204c6973743c4d61726b3e7824426f6172642e6d61726b733a204d61703c537472696e672c204c6973743c4d61726b3e"
                    + "3e77426f6172642e70726963653a20426967446563696d616c68466c61672e524544714d61726b207065726d69747320"
                    + "466c6167714d61726b207065726d697473205465787474506f73742072657475726e7320426f6f6c65616e70506f7374"
                    + "2e6b65793a20537472696e6776506f73742e6d61726b733a204c6973743c4d61726b3e70506f73742e756e757365643a"
                    + "20696e74781a546578742e61743a204f7074696f6e616c3c496e7374616e743e71546578742e746578743a2053747269"
                    + "6e676b636c61737320426f6172646b7265636f726420506f73746b7265636f72642054657874ff009f9f020102ff9f01"
                    + "8264466c6167635245448264546578749f9f820506ff626869ffff9f13616102ff8202420096ff";
    private static final String SNAPSHOT_2 =
            "62616c73612d7479706564029f73426f6172642e636f756e74733a20696e745b5d7818426f6172642e6c61746573743a"
                    + "204c6973743c4d61726b3e7824426f6172642e6d61726b733a204d61703c537472696e672c204c6973743c4d61726b3e"
                    + "3e77426f6172642e70726963653a20426967446563696d616c68466c61672e524544714d61726b207065726d69747320"
                    + "466c6167714d61726b207065726d697473205465787474506f73742072657475726e7320426f6f6c65616e70506f7374"
                    + "2e6b65793a20537472696e6776506f73742e6d61726b733a204c6973743c4d61726b3e70506f73742e756e757365643a"
                    + "20696e74781a546578742e61743a204f7074696f6e616c3c496e7374616e743e71546578742e746578743a2053747269"
                    + "6e676b636c61737320426f6172647818666f726d61742032206f6620747970656420737461746573781e6f7264657220"
                    + "6f6620426f6172642e6d61726b73203d20627920686173686b7265636f726420506f73746b7265636f72642054657874"
                    + "ff00bfff9fff9f9f020102ff9f018264466c6167635245448264546578749f9f820506ff626869ffff9f13616102ff82"
                    + "02420096ff";

    sealed interface Mark {}

    record Text(String text, Optional<Instant> at) implements Mark {}

    enum Flag implements Mark {
        RED
    }

    static final class Board {
        final Map<String, List<Mark>> marks = new HashMap<>();
        List<Mark> latest;
        BigDecimal price = new BigDecimal("1.50");
        final int[] counts = {1, 2};
    }

    record Post(String key, List<Mark> marks, int unused) implements Command<Board, Boolean> {
        @Override
        public Boolean apply(Board board) {
            board.latest = marks;
            return board.marks.put(key, marks) == null;
        }
    }

    private static final Schema<Board> SCHEMA = Schema.of(Board::new, Post.class);
    private static final Post POST =
            new Post("a", List.of(Flag.RED, new Text("hi", Optional.of(Instant.ofEpochSecond(5, 6)))), 0);

    @Test
    void aLogGivesItsSnapshot() throws IOException {
        HexFormat hex = HexFormat.of();
        TypedState<Board> state = new TypedState<>(SchemaAccess.buildOf(SCHEMA), _ -> {});
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

        state.apply(hex.parseHex(FIRST_ADOPTION));
        byte[] result = state.apply(hex.parseHex(COMMAND));
        state.writeState(new DataOutputStream(snapshot));

        assertThat(hex.formatHex(SchemaAccess.buildOf(SCHEMA).format().encode(POST)))
                .isEqualTo(COMMAND);
        assertThat(hex.formatHex(result)).isEqualTo("830100f5");
        assertThat(hex.formatHex(snapshot.toByteArray())).isEqualTo(SNAPSHOT);
    }

    @Test
    void aGroupWritesFormat2OnceItHasAdoptedIt() {
        TypedState<Board> state = Snapshots.restored(SCHEMA, HexFormat.of().parseHex(SNAPSHOT));
        assertThat(Snapshots.write(state)).asHexString().isEqualToIgnoringCase(SNAPSHOT);

        state.apply(state.plan().command().orElseThrow());

        assertThat(HexFormat.of().formatHex(Snapshots.write(state))).isEqualTo(SNAPSHOT_2);
    }

    @ParameterizedTest
    @ValueSource(strings = {SNAPSHOT, SNAPSHOT_2})
    void aSnapshotOpensWhole(String snapshot) {
        Board board = Snapshots.read(SCHEMA, HexFormat.of().parseHex(snapshot));

        assertThat(board.marks.get("a")).isEqualTo(POST.marks()).isSameAs(board.latest);
        assertThat(board.price).hasToString("1.50");
    }

    record Reprice() implements Migration<Board> {
        @Override
        public void apply(Board board) {
            board.price = board.price.add(BigDecimal.ONE);
        }
    }

    @Test
    void aMigrationInTheLogRunsAndTheSnapshotHasItsName() {
        HexFormat hex = HexFormat.of();
        Schema<Board> migrating = Schema.of(Board::new, Post.class, Reprice.class);
        TypedState<Board> state = Snapshots.restored(migrating, hex.parseHex(SNAPSHOT));

        state.apply(hex.parseHex(MIGRATING_ADOPTION));

        assertThat(state.value().price).hasToString("2.50");
        // The empty map of defaults, and then the array with that name.
        assertThat(hex.formatHex(Snapshots.write(state))).contains("bfff9f6752657072696365ff");
    }

    @Test
    void aLaterFormatIsRefused() {
        byte[] later = HexFormat.of().parseHex(SNAPSHOT);
        later["balsa-typed".length()] = 3;

        assertThatThrownBy(() -> Snapshots.read(SCHEMA, later)).hasMessageContaining("needs a later version of Balsa");
    }
}
