package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.testrules.TestSeeds;
import io.balsa.typed.Shop.Add;
import io.balsa.typed.Shop.Batch;
import io.balsa.typed.internal.member.TypedLayer;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.CallFormat;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes of calls and results, from other builds and from clients that send anything. */
class CallFormatTest {
    private static final BuildSchema<Shop> BUILD = SchemaAccess.buildOf(Shop.SCHEMA);

    /** In CBOR: {@code [1, "Add",} and {@code [1, "Batch",}. */
    private static final String ADD = "830163416464";

    private static final String BATCH = "8301654261746368";
    private static final String ITEM = "646974656d";
    private static final String COUNT = "65636f756e74";
    private static final String ATTACHMENT = "6a6174746163686d656e74";

    private static Arguments bytes(String name, String hex) {
        return Arguments.of(name, HexFormat.of().parseHex(hex));
    }

    static Stream<Arguments> malformed() {
        String nestedBatch = "bf666f72646572739f82654261746368";
        return Stream.of(
                bytes("nothing", ""),
                bytes("text", "7465613d33"),
                bytes("a later format", "830263416464a0"),
                bytes("an unknown command", "830163466f6fa0"),
                bytes("the name of a class", "8301706a6176612e6c616e672e546872656164a0"),
                bytes("null", ADD + "f6"),
                bytes("an unknown component", ADD + "a2" + ITEM + "6161617801"),
                bytes("another type", ADD + "a1" + ITEM + "01"),
                bytes("null for a primitive", ADD + "a2" + ITEM + "6161" + COUNT + "f6"),
                bytes("too large a number", ADD + "a2" + ITEM + "6161" + COUNT + "1bffffffffffffffff"),
                bytes("what the constructor rejects", ADD + "a0"),
                bytes("an early end", ADD + "a1" + ITEM),
                bytes("more bytes", ADD + "a1" + ITEM + "616100"),
                bytes("references to strings", "d90100" + ADD + "a1" + ITEM + "6161"),
                bytes("a huge text", ADD + "a1" + ITEM + "7a7ffffff061"),
                bytes("a huge name", ADD + "a17a7ffffff061"),
                bytes("a huge binary", BATCH + "a1" + ATTACHMENT + "5a7ffffff000"),
                bytes("a huge list", BATCH + "a1666f72646572739a7ffffff0"),
                bytes("nested arrays", "9f".repeat(500_000)),
                bytes("nested tags", "c6".repeat(500_000)),
                bytes("nested commands", BATCH + nestedBatch.repeat(50_000)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("malformed")
    void malformedBytesAreRefused(String name, byte[] bytes) {
        assertThatThrownBy(() -> new TypedLayer<>(BUILD).validate(bytes), name).isInstanceOf(StateLayerException.class);
    }

    @Test
    void aLoggedCommandThatThisBuildCannotReadIsReportedInsteadOfBeingDropped() {
        TypedState<Shop> state = TypedState.adopted(BUILD, new Shop());

        Execution execution = state.execute(HexFormat.of().parseHex(ADD + "a0"));

        assertThat(execution.outcome()).isEqualTo(Execution.Outcome.UNREADABLE);
        assertThat(execution.command()).contains("an item needs a name");
    }

    @Tag("random")
    @Test
    void messagesOfAnySizeComeBackAndABadOneHarmsNoOther() {
        Random random = new Random(TestSeeds.seed());
        CallFormat format = BUILD.format();
        for (int i = 0; i < 500; i++) {
            String item = "a"
                    + List.of("a", "\u00E9", "\u20AC", "\uD83D\uDE00")
                            .get(random.nextInt(4))
                            .repeat(random.nextInt(1 << random.nextInt(17)));
            byte[] attachment = new byte[random.nextInt(1 << random.nextInt(20))];
            random.nextBytes(attachment);
            byte[] bytes = format.encode(new Batch(List.of(new Add(item, i)), attachment));
            byte[] spoiled = Arrays.copyOf(bytes, bytes.length + (random.nextBoolean() ? 1 : -1 - random.nextInt(20)));

            if (random.nextBoolean()) {
                assertThatThrownBy(() -> format.decodeCommand(spoiled, _ -> true))
                        .isInstanceOf(RuntimeException.class);
            }
            Batch decoded = (Batch) format.decodeCommand(bytes, _ -> true);

            assertThat(decoded.orders()).containsExactly(new Add(item, i));
            assertThat(Arrays.mismatch(decoded.attachment(), attachment)).isEqualTo(-1);
        }
    }

    record Receipt(String id) {}

    record Buy() implements Command<Shop, Receipt> {
        @Override
        public Receipt apply(Shop shop) {
            return new Receipt("r");
        }
    }

    enum Currency {
        EUR
    }

    @StoredAs("Receipt")
    record LongerReceipt(String id, Map<String, List<Currency>> taxes) {}

    @StoredAs("Buy")
    record BuyWithTaxes() implements Command<Shop, LongerReceipt> {
        @Override
        public LongerReceipt apply(Shop shop) {
            return new LongerReceipt("r", Map.of("vat", List.of(Currency.EUR)));
        }
    }

    private static <R> R callAcross(Command<Shop, R> command, Class<?> ofMember) {
        CallFormat caller =
                SchemaAccess.buildOf(Schema.of(Shop::new, command.getClass())).format();
        var member = TypedState.adopted(SchemaAccess.buildOf(Schema.of(Shop::new, ofMember)), new Shop());
        return caller.result(command, member.apply(caller.encode(command)));
    }

    @Test
    void aResultMayHaveMoreOrFewerComponentsThanItsCallerKnows() {
        assertThat(callAcross(new Buy(), BuyWithTaxes.class)).isEqualTo(new Receipt("r"));
        assertThat(callAcross(new BuyWithTaxes(), Buy.class)).isEqualTo(new LongerReceipt("r", Map.of()));
    }

    record Rank() implements Command<Shop, TreeSet<String>> {
        @Override
        public TreeSet<String> apply(Shop shop) {
            return new TreeSet<>(Comparator.reverseOrder());
        }
    }

    @Test
    void aResultThatCannotTravelSaysThatTheCommandWasApplied() {
        assertThatThrownBy(() -> callAcross(new Rank(), Rank.class))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageStartingWith("Rank was applied, but its result is lost");
    }

    record Cell(int x, int y) {}

    static final class Histogram {
        final long[] buckets = new long[1024];
    }

    record Plot(Set<Cell> cells, List<Histogram> histograms) implements Command<Shop, Void> {
        @Override
        public Void apply(Shop shop) {
            return null;
        }
    }

    @Test
    void aCommandThatWouldCostFarMoreThanItsSizeIsRefused() {
        BuildSchema<Shop> build = SchemaAccess.buildOf(Schema.of(Shop::new, Plot.class));
        Set<Cell> colliding = new LinkedHashSet<>();
        Set<Cell> grid = new LinkedHashSet<>();
        for (int i = 0; i < 1_000; i++) {
            colliding.add(new Cell(i, -31 * i));
            grid.add(new Cell(i / 10, i % 10));
        }
        byte[] emptyObjects =
                HexFormat.of().parseHex("830164506c6f74a16a686973746f6772616d739f" + "a0".repeat(500_000) + "ff");
        TypedLayer<Shop> layer = new TypedLayer<>(build);

        layer.validate(build.format().encode(new Plot(grid, List.of(new Histogram()))));
        assertThatThrownBy(() -> layer.validate(build.format().encode(new Plot(colliding, List.of()))))
                .hasMessageContaining("the same hash code");
        assertThatThrownBy(() -> layer.validate(emptyObjects)).hasMessageContaining("too many objects");
    }

    static final class Parcel {
        String label;
    }

    @StoredAs("Parcel")
    static final class ChangedParcel {
        String label;
        String note;

        @Retired
        int weight = 1;
    }

    record Send(Parcel parcel) implements Command<Shop, String> {
        @Override
        public String apply(Shop shop) {
            return parcel.label;
        }
    }

    @StoredAs("Send")
    record SendChanged(ChangedParcel parcel) implements Command<Shop, String> {
        @Override
        public String apply(Shop shop) {
            return parcel.label;
        }
    }

    @Test
    void emptyAndRetiredFieldsOfAClassAreNoUseOfThem() {
        ChangedParcel parcel = new ChangedParcel();
        parcel.label = "a";

        assertThat(callAcross(new SendChanged(parcel), Send.class)).isEqualTo("a");
    }

    record Descending() implements Command<Shop, NavigableMap<String, Long>> {
        @Override
        public NavigableMap<String, Long> apply(Shop shop) {
            return new TreeMap<>(shop.stock).descendingMap();
        }
    }

    @Test
    void aSortedResultNeverArrivesInAnotherOrder() {
        assertThatThrownBy(() -> callAcross(new Descending(), Descending.class))
                .hasMessageContaining("can keep its comparator");
    }

    record Anything() implements Command<Shop, Object> {
        @Override
        public Object apply(Shop shop) {
            return 1;
        }
    }

    @Test
    void aWrongCallIsRefusedAtTheStart() {
        assertThatThrownBy(() -> Schema.of(Shop::new, String.class))
                .hasMessageContaining("either a Command or a Query");
        assertThatThrownBy(() -> Schema.of(Shop::new, BankBuilds.Put.class))
                .hasMessage("Put: it is for the state Book, and not for Shop");
        assertThatThrownBy(() -> Schema.of(Shop::new, Anything.class))
                .hasMessageStartingWith("the result of Anything: java.lang.Object");
        assertThatThrownBy(() -> Schema.of(Shop::new, Buy.class, BuyWithTaxes.class))
                .hasMessageContaining("have the same name");
    }
}
