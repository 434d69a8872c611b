package io.balsa.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.typed.internal.member.TypedLayer;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a command or result carries arrives as it was sent, also from another build, or is refused before the log. */
@SuppressWarnings({"UnusedVariable", "SameNameButDifferent"}) // Builds have equal names.
class ObjectsInCallsTest {
    static final class Line {
        int count;
        Basket basket;
    }

    static final class Basket {
        final List<Line> lines = new ArrayList<>();
        final Map<String, Line> byItem = new TreeMap<>();
        final Line shipping = new Line();
        Line current = shipping;
        List<String> notes;
        List<String> sameNotes;
    }

    static final class Till {
        Basket basket;
    }

    record Store(Line first, Basket basket) implements Command<Till, Basket> {
        @Override
        public Basket apply(Till till) {
            till.basket = basket;
            return basket;
        }
    }

    private static final Schema<Till> TILL = Schema.of(Till::new, Store.class);

    private static void validate(Schema<?> schema, byte[] command) {
        new TypedLayer<>(SchemaAccess.buildOf(schema)).validate(command);
    }

    private static void validate(Schema<?> schema, Command<?, ?> command) {
        validate(schema, Calls.formatOf(schema).encode(command));
    }

    @Test
    void anObjectOfAClassStaysOneObjectAndACollectionIsCopied() {
        Basket basket = new Basket();
        Line line = new Line();
        line.basket = basket;
        basket.lines.add(line);
        basket.byItem.put("tea", line);
        basket.notes = new ArrayList<>(List.of("fragile"));
        basket.sameNotes = basket.notes;
        Till till = new Till();

        validate(TILL, new Store(line, basket));
        Basket result = Calls.call(TILL, Snapshots.adopted(TILL, till), new Store(line, basket));

        assertThat(List.of(till.basket, result)).allSatisfy(copy -> {
            assertThat(copy.byItem.get("tea")).isSameAs(copy.lines.getFirst()).isNotSameAs(line);
            assertThat(copy.lines.getFirst().basket).isSameAs(copy);
            assertThat(copy.current).isSameAs(copy.shipping);
            assertThat(copy.sameNotes).isEqualTo(copy.notes).isNotSameAs(copy.notes);
        });
    }

    record Pair(Line earlier, Basket later) implements Command<Till, Void> {
        @Override
        public Void apply(Till till) {
            return null;
        }
    }

    record Ring(List<Ring> next) implements Command<Till, Void> {
        @Override
        public Void apply(Till till) {
            return null;
        }
    }

    @Test
    void whatCannotArriveIsRefusedAtTheSenderWithItsCause() {
        var format = Calls.formatOf(Schema.of(Till::new, Pair.class, Ring.class));
        Basket basket = new Basket();
        Ring ring = new Ring(new ArrayList<>());
        ring.next().add(ring);

        assertThatThrownBy(() -> format.encode(new Pair(basket.shipping, basket)))
                .hasMessageStartingWith("Basket.shipping: another field holds its object too");
        assertThatThrownBy(() -> format.encode(ring)).hasMessageStartingWith("Ring.next: it contains itself");
    }

    static final class Node {
        Node left;
        Node right;

        @Override
        public boolean equals(Object other) {
            return other instanceof Node node && Objects.equals(left, node.left) && Objects.equals(right, node.right);
        }

        @Override
        public int hashCode() {
            return Objects.hash(left, right);
        }
    }

    record Graph(Set<Node> nodes) implements Command<Till, Void> {
        @Override
        public Void apply(Till till) {
            return null;
        }
    }

    record Nodes(List<Node> nodes) implements Command<Till, Void> {
        @Override
        public Void apply(Till till) {
            return null;
        }
    }

    record Unfold(int levels) implements Command<Till, Node> {
        @Override
        public Node apply(Till till) {
            Node top = null;
            for (int i = 0; i < levels; i++) {
                Node next = new Node();
                next.left = top;
                next.right = top;
                top = next;
            }
            return top;
        }
    }

    @Test
    void aCallerOfFormat1LosesAResultWhoseCopiesWouldFillTheHeap() {
        Schema<Till> schema = Schema.of(Till::new, Unfold.class);
        // In CBOR: [1, "Unfold", {"levels": 60}].
        byte[] response = Snapshots.adopted(schema, new Till())
                .apply(HexFormat.of().parseHex("830166556e666f6c64a1666c6576656c73183c"));

        assertThatThrownBy(() -> Calls.formatOf(schema).result(new Unfold(60), response))
                .hasMessageContaining("repeats shared objects too often");
    }

    record View(Line last, List<Line> lines) {}

    record Show() implements Command<Till, View> {
        @Override
        public View apply(Till till) {
            throw new UnsupportedOperationException("only the caller has this build");
        }
    }

    @StoredAs("View")
    record LargerView(Basket basket, Line last, List<Line> lines) {}

    @StoredAs("Show")
    record ShowMore() implements Command<Till, LargerView> {
        @Override
        public LargerView apply(Till till) {
            Basket basket = new Basket();
            for (int count = 1; count <= 3; count++) {
                basket.lines.add(new Line());
                basket.lines.getLast().count = count;
                basket.lines.getLast().basket = basket;
            }
            return new LargerView(basket, basket.lines.getLast(), basket.lines);
        }
    }

    @Test
    void anObjectArrivesAlsoIfItCameFirstInAComponentThatTheCallerLacks() {
        var member = Snapshots.adopted(Schema.of(Till::new, ShowMore.class), new Till());

        View view = Calls.call(Schema.of(Till::new, Show.class), member, new Show());

        assertThat(view.lines()).extracting(line -> line.count).containsExactly(1, 2, 3);
        assertThat(view.lines().getLast()).isSameAs(view.last());
        assertThat(view.last().basket.lines).isEqualTo(view.lines());
    }

    @Test
    void aGraphThatNoHashCodeCouldWalkIsRefused() {
        Schema<Till> schema = Schema.of(Till::new, Graph.class, Nodes.class);
        Node top = new Node();
        Graph graph = new Graph(new LinkedHashSet<>(List.of(top)));
        Node last = top;
        for (int i = 0; i < 60; i++) {
            last.left = new Node();
            last.right = last.left;
            last = last.left;
        }
        assertThatThrownBy(() -> validate(schema, graph)).hasMessageContaining("shared on too many paths");

        List<Node> chain = new ArrayList<>(List.of(new Node()));
        for (int i = 0; i < 1_000; i++) {
            chain.add(new Node());
            chain.getLast().left = chain.get(i);
        }
        assertThatThrownBy(() -> validate(schema, new Nodes(chain))).hasMessageContaining("in a chain of that length");

        top.left = top;
        top.right = null;
        assertThatThrownBy(() -> validate(schema, graph)).hasMessageContaining("follows a cycle");
    }

    record Item(String sku, Map<String, String> options, Set<String> tags, List<String> notes, BigDecimal price) {}

    record Order(List<Item> items) implements Command<Till, Void> {
        @Override
        public Void apply(Till till) {
            return null;
        }
    }

    private static Order order(int items, BigDecimal price) {
        return new Order(Collections.nCopies(items, new Item(null, Map.of(), Set.of(), List.of(), price)));
    }

    @Test
    void emptyRecordsAreChargedForTheHeapThatTheyTake() {
        Schema<Till> schema = Schema.of(Till::new, Order.class);

        validate(schema, order(50_000, BigDecimal.TEN));

        assertThatThrownBy(() -> validate(schema, order(300_000, null))).hasMessageContaining("too many objects");
    }

    record Price(ConcurrentMap<BigDecimal, Long> counts) implements Command<Till, Void> {
        @Override
        public Void apply(Till till) {
            return null;
        }
    }

    @Test
    void aCommandWhoseKeysWouldMergeOnArrivalIsRefused() {
        Price price = new Price(new ConcurrentHashMap<>(Map.of(new BigDecimal("1"), 1L, new BigDecimal("1.00"), 2L)));

        assertThatThrownBy(() -> validate(Schema.of(Till::new, Price.class), price))
                .hasMessageContaining("Price.counts: it would keep only 1 of its 2 entries");
    }

    @ParameterizedTest
    @CsvSource({"1e999999999, false", "1e-999999999, false", "0e99999999, false", "1e6176, true", "4.9e-324, true"})
    void aDecimalMayNotStandForFarMoreDigitsThanItHas(BigDecimal price, boolean isValid) {
        Schema<Till> schema = Schema.of(Till::new, Order.class);

        if (isValid) {
            validate(schema, order(1, price));
        } else {
            assertThatThrownBy(() -> validate(schema, order(1, price)))
                    .hasMessageContaining("Item.price: its exponent");
        }
    }

    static final class Diary {
        ZonedDateTime time;
        ZoneId zone;
    }

    record Meet(ZonedDateTime time, ZoneId zone) implements Command<Diary, Void> {
        @Override
        public Void apply(Diary diary) {
            diary.time = time;
            diary.zone = zone;
            return null;
        }
    }

    private static byte[] replacing(byte[] bytes, String text, String other) {
        return new String(bytes, ISO_8859_1).replace(text, other).getBytes(ISO_8859_1);
    }

    @Test
    void aTimeFromOtherZoneDataKeepsItsInstant() {
        Schema<Diary> schema = Schema.of(Diary::new, Meet.class);
        ZoneId paris = ZoneId.of("Europe/Paris");
        byte[] command = Calls.formatOf(schema).encode(new Meet(Instant.EPOCH.atZone(paris), paris));
        byte[] ofUnknownZone = replacing(command, "Paris", "Noway");
        Diary unknown = new Diary();
        Diary moved = new Diary();

        Snapshots.adopted(schema, unknown).apply(ofUnknownZone);
        Snapshots.adopted(schema, moved).apply(replacing(command, "T01:00+01:00", "T03:00+03:00"));

        assertThat(unknown.time)
                .hasToString(Instant.EPOCH.atZone(ZoneOffset.ofHours(1)).toString());
        assertThat(Snapshots.copy(schema, unknown).zone.getId()).isEqualTo("Europe/Noway");
        assertThat(moved.time).hasToString(Instant.EPOCH.atZone(paris).toString());
        assertThatThrownBy(() -> validate(schema, ofUnknownZone)).hasMessageContaining("Europe/Noway");
    }

    interface Old {
        final class Customer {
            String name;
        }

        final class Shop {
            final List<Customer> customers = new ArrayList<>();
        }

        record Enrol(Customer customer) implements Command<Shop, Boolean> {
            @Override
            public Boolean apply(Shop shop) {
                return shop.customers.add(customer);
            }
        }

        Schema<Shop> SCHEMA = Schema.of(Shop::new, Enrol.class);
    }

    interface New {
        final class Customer {
            String name;
            boolean isActive = true;
            UUID id = UUID.randomUUID();
            final List<String> roles = new ArrayList<>(List.of("buyer"));
        }

        final class Shop {
            final List<Customer> customers = new ArrayList<>();
        }

        record Enrol(Customer customer) implements Command<Shop, Boolean> {
            @Override
            public Boolean apply(Shop shop) {
                return shop.customers.add(customer);
            }
        }

        Schema<Shop> SCHEMA = Schema.of(Shop::new, Enrol.class);
    }

    private static <S> TypedState<S> beforeTheAdoption(Schema<S> next) {
        Old.Shop shop = new Old.Shop();
        shop.customers.add(new Old.Customer());
        return Snapshots.restored(next, Snapshots.write(Old.SCHEMA, shop));
    }

    @Test
    void aFieldThatTheSenderLacksGetsTheValueThatTheAdoptionRecorded() {
        TypedState<New.Shop> adopting = beforeTheAdoption(New.SCHEMA);
        adopting.apply(adopting.plan().command().orElseThrow());
        TypedState<New.Shop> member = Snapshots.restored(New.SCHEMA, Snapshots.write(adopting));
        New.Customer inactive = new New.Customer();
        inactive.isActive = false;
        inactive.id = null;
        inactive.roles.clear();

        Calls.call(Old.SCHEMA, member, new Old.Enrol(new Old.Customer()));
        Calls.call(New.SCHEMA, member, new New.Enrol(inactive));

        List<New.Customer> customers = member.value().customers;
        assertThat(customers.get(1)).usingRecursiveComparison().isEqualTo(customers.get(0));
        assertThat(customers.get(1).isActive).isTrue();
        assertThat(customers.get(2)).usingRecursiveComparison().isEqualTo(inactive);
    }

    interface Limited {
        final class Customer {
            String name;
            int limit = 500;
            Integer discount;
            List<String> notes = new ArrayList<>();
        }

        final class Shop {
            final List<Customer> customers = new ArrayList<>();
        }

        record Enrol(Customer customer) implements Command<Shop, Boolean> {
            @Override
            public Boolean apply(Shop shop) {
                return shop.customers.add(customer);
            }
        }

        Schema<Shop> SCHEMA = Schema.of(Shop::new, Enrol.class);

        static Enrol enrol(int limit, Integer discount) {
            Customer customer = new Customer();
            customer.limit = limit;
            customer.discount = discount;
            return new Enrol(customer);
        }
    }

    @Test
    void untilTheAdoptionANewFieldHasTheConstructorsValueAsAfterARestore() {
        TypedState<Limited.Shop> member = beforeTheAdoption(Limited.SCHEMA);

        Calls.call(Old.SCHEMA, member, new Old.Enrol(new Old.Customer()));

        assertThat(member.value().customers).extracting(it -> it.limit).containsExactly(500, 500);
    }

    @Test
    void oldAndNewMembersAgreeThatOnlyAValueUsesANewField() {
        for (TypedState<?> member : List.of(beforeTheAdoption(Limited.SCHEMA), beforeTheAdoption(Old.SCHEMA))) {
            assertThat(Calls.call(Limited.SCHEMA, member, Limited.enrol(0, null)))
                    .isTrue();
            for (Limited.Enrol using : List.of(Limited.enrol(500, null), Limited.enrol(0, 0))) {
                assertThatThrownBy(() -> Calls.call(Limited.SCHEMA, member, using))
                        .isInstanceOf(NotAppliedException.class);
            }
        }
    }
}
