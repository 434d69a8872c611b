package io.balsa.typed;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.protobuf.Timestamp;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** State classes as applications write them, including some that no snapshot can bring back. */
// These classes misuse the JDK on purpose, and only snapshots read some of their fields.
@SuppressWarnings({
    "UnusedVariable",
    "UnusedMethod",
    "MissingBraces",
    "AssignmentExpression",
    "ObjectToString",
    "StringSplitter",
    "ClassCanBeStatic"
})
final class SampleStates {
    private SampleStates() {}

    /** A state that can fill itself, and then take further steps. */
    interface Scene {
        void fill();

        /** Returns what the steps have shown, which is compared as text. */
        Object go();
    }

    record Point(int x, int y) {}

    record User(String id, String mail) {}

    enum Tier {
        GOLD,
        SILVER,
        IRON
    }

    static final class Account {
        long cents;
        final List<String> log = new ArrayList<>();
    }

    record Job(int prio, String name) {}

    static class TreeAsMap implements Scene {
        Map<String, Long> m = new TreeMap<>();

        @Override
        public void fill() {
            m.put("b", 1L);
            m.put("z", 1L);
        }

        @Override
        public Object go() {
            m.put("a", 2L);
            return m;
        }
    }

    static class FinalTreeAsMap implements Scene {
        final Map<String, Long> m = new TreeMap<>();

        @Override
        public void fill() {
            m.put("b", 1L);
        }

        @Override
        public Object go() {
            m.put("a", 2L);
            return m;
        }
    }

    static class NestedTreeSet implements Scene {
        final Map<String, Set<String>> m = new TreeMap<>();

        @Override
        public void fill() {
            m.computeIfAbsent("k", _ -> new TreeSet<>()).addAll(List.of("pear", "zoo"));
        }

        @Override
        public Object go() {
            m.get("k").addAll(List.of("apple", "fig"));
            return m;
        }
    }

    static class FinalComparator implements Scene {
        final TreeMap<String, Long> m = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

        @Override
        public void fill() {
            m.put("Bob", 1L);
        }

        @Override
        public Object go() {
            return m.get("bob");
        }
    }

    static class NonFinalComparator implements Scene {
        TreeMap<String, Long> m = new TreeMap<>(Comparator.comparing(String::strip));

        @Override
        public void fill() {
            m.put("a", 1L);
            m.put("b", 1L);
        }

        @Override
        public Object go() {
            return m;
        }
    }

    static class NestedComparator implements Scene {
        final Map<String, TreeSet<Long>> m = new TreeMap<>();

        @Override
        public void fill() {
            m.computeIfAbsent("k", _ -> new TreeSet<>(Comparator.<Long>comparingLong(Math::abs)))
                    .addAll(List.of(1L, 2L));
        }

        @Override
        public Object go() {
            return m;
        }
    }

    static class HashLookup implements Scene {
        final Map<String, Long> m = new HashMap<>();

        @Override
        public void fill() {
            for (long i = 0; i < 999; i++) m.put("k" + i, i);
            m.values().removeIf(v -> v % 99 != 0);
        }

        @Override
        public Object go() {
            return new TreeMap<>(m);
        }
    }

    static class HashIterated extends HashLookup {
        @Override
        public Object go() {
            return m;
        }
    }

    static class ConcurrentHash implements Scene {
        final Map<UUID, String> m = new ConcurrentHashMap<>();

        @Override
        public void fill() {
            m.put(new UUID(1, 2), "x");
        }

        @Override
        public Object go() {
            return m.get(new UUID(1, 2)) + m.getClass();
        }
    }

    static class AccessOrder implements Scene {
        final Map<String, Long> m = new LinkedHashMap<>(16, .75f, true);

        @Override
        public void fill() {
            m.put("a", 1L);
            m.put("b", 1L);
            m.put("c", 1L);
            m.get("a");
        }

        @Override
        public Object go() {
            m.get("b");
            return m;
        }
    }

    static class NestedAccessOrder implements Scene {
        final List<Map<String, Long>> l = new ArrayList<>();

        @Override
        public void fill() {
            l.add(new LinkedHashMap<>(16, .75f, true));
            l.get(0).put("a", 1L);
            l.get(0).put("b", 1L);
        }

        @Override
        public Object go() {
            l.get(0).get("a");
            return l;
        }
    }

    static class Evicting implements Scene {
        final Map<String, Long> m = new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Long> e) {
                return size() > 2;
            }
        };

        @Override
        public void fill() {
            m.put("a", 1L);
            m.put("b", 1L);
        }

        @Override
        public Object go() {
            m.put("c", 1L);
            return m;
        }
    }

    static class PriorityTies implements Scene {
        final Queue<Job> q = new PriorityQueue<>(Comparator.comparingInt(Job::prio));

        @Override
        public void fill() {
            var r = new Random(1);
            for (int i = 0; i < 200; i++) {
                q.add(new Job(r.nextInt(3), "j" + i));
                if (i % 3 == 0) q.poll();
            }
        }

        @Override
        public Object go() {
            return Stream.generate(q::poll).limit(q.size()).toList();
        }
    }

    static class QueueAndStack implements Scene {
        Deque<String> q = new ArrayDeque<>();

        @Override
        public void fill() {
            q.add("a");
            q.push("b");
        }

        @Override
        public Object go() {
            return q + "" + q.getClass();
        }
    }

    static class Enums implements Scene {
        Map<Tier, Long> m = new EnumMap<>(Tier.class);
        Set<Tier> s = EnumSet.noneOf(Tier.class);

        @Override
        public void fill() {
            m.put(Tier.IRON, 1L);
        }

        @Override
        public Object go() {
            m.put(Tier.GOLD, 1L);
            s.add(Tier.IRON);
            return m + "" + s + s.getClass();
        }
    }

    static class RecordKeys implements Scene {
        final Map<Point, String> m = new HashMap<>();

        @Override
        public void fill() {
            m.put(new Point(1, 2), "x");
            m.put(new Point(0, 0), "y");
        }

        @Override
        public Object go() {
            return m.get(new Point(1, 2)) + m.get(new Point(0, 0));
        }
    }

    static class OptionalAndNull implements Scene {
        Optional<String> a = Optional.of("init");
        Optional<String> b;
        Optional<String> c;
        String s = "init";
        List<String> l = new ArrayList<>();

        @Override
        public void fill() {
            a = Optional.empty();
            c = Optional.of("x");
            s = null;
            l.add(null);
        }

        @Override
        public Object go() {
            return a + " " + b + c + s + l;
        }
    }

    static class NullKey implements Scene {
        final Map<String, String> m = new HashMap<>();

        @Override
        public void fill() {
            m.put(null, "x");
            m.put("a", null);
        }

        @Override
        public Object go() {
            return m.get(null) + m.containsKey("a");
        }
    }

    static class Decimals implements Scene {
        List<BigDecimal> l = new ArrayList<>();

        @Override
        public void fill() {
            Stream.of("1.50", "1E+3", "0.000", "9".repeat(2000)).forEach(s -> l.add(new BigDecimal(s)));
        }

        @Override
        public Object go() {
            return l;
        }
    }

    static class Times implements Scene {
        Instant i;
        OffsetDateTime o;
        Duration d;
        LocalDate l;
        UUID u;

        @Override
        public void fill() {
            i = Instant.ofEpochSecond(-5, 123456789);
            o = OffsetDateTime.parse("2027-01-08T10:00+02:00");
            d = Duration.ofNanos(-1);
            l = LocalDate.MAX;
            u = new UUID(-1, 3);
        }

        @Override
        public Object go() {
            return "" + i + o + d + l + u;
        }
    }

    static class NestedArrays implements Scene {
        final Map<String, byte[]> m = new TreeMap<>();
        final int[][] board = new int[2][2];

        @Override
        public void fill() {
            m.put("a", new byte[] {1, -1});
            board[1][1] = 4;
        }

        @Override
        public Object go() {
            return Arrays.toString(m.get("a")) + Arrays.deepToString(board);
        }
    }

    record Reals(double d, float f) {}

    static class NaNs implements Scene {
        List<Reals> l = new ArrayList<>();

        @Override
        public void fill() {
            l.add(new Reals(Double.NaN, 0.1f));
            l.add(new Reals(-0.0, Float.NEGATIVE_INFINITY));
        }

        @Override
        public Object go() {
            return l;
        }
    }

    static class HalfSurrogate implements Scene {
        String s;

        @Override
        public void fill() {
            s = "hi \uD83D\uDE00 \uD83D\uDE00".substring(0, 7);
        }

        @Override
        public Object go() {
            return s.chars().boxed().toList();
        }
    }

    static class HugeString implements Scene {
        String s;

        @Override
        public void fill() {
            s = "x".repeat(101_000_000);
        }

        @Override
        public Object go() {
            return s.length();
        }
    }

    static class LongKey implements Scene {
        final Map<String, Long> m = new TreeMap<>();

        @Override
        public void fill() {
            m.put("x".repeat(60_000), 1L);
        }

        @Override
        public Object go() {
            return m.size();
        }
    }

    record Node(String v, Node next) {}

    static class DeepChain implements Scene {
        Node head;

        @Override
        public void fill() {
            for (int i = 0; i < 2000; i++) head = new Node("v", head);
        }

        @Override
        public Object go() {
            int n = 0;
            for (Node x = head; x != null; x = x.next) n++;
            return n;
        }
    }

    static class Preloaded implements Scene {
        final List<String> admins = new ArrayList<>(List.of("root"));
        final Map<String, Long> m = new TreeMap<>(Map.of("house", 9L));
        long next = 1000;

        @Override
        public void fill() {
            m.remove("house");
            admins.add("ann");
            next = 0;
        }

        @Override
        public Object go() {
            return admins + "" + m + next;
        }
    }

    static class PrivateFields implements Scene {
        private long n;
        private final List<String> l = new ArrayList<>();

        public long getDouble() {
            return 2 * n;
        }

        @Override
        public void fill() {
            n = 3;
            l.add("a");
        }

        @Override
        public Object go() {
            return n + "" + l;
        }
    }

    static final class Owned {
        final String owner;
        long cents;

        Owned(String o) {
            owner = o;
        }
    }

    static class NoDefaultConstructor implements Scene {
        final List<Owned> l = new ArrayList<>();

        @Override
        public void fill() {
            l.add(new Owned("a"));
        }

        @Override
        public Object go() {
            return l.get(0).owner;
        }
    }

    static class Base {
        private long id;

        long next() {
            return ++id;
        }
    }

    static class Inherited extends Base implements Scene {
        String s;

        @Override
        public void fill() {
            next();
            s = "a";
        }

        @Override
        public Object go() {
            return next() + s;
        }
    }

    static class Animal {
        String name;

        @Override
        public String toString() {
            return "animal";
        }
    }

    static class Dog extends Animal {
        @Override
        public String toString() {
            return "dog";
        }
    }

    static class SubclassInField implements Scene {
        final List<Animal> l = new ArrayList<>();

        @Override
        public void fill() {
            l.add(new Dog());
        }

        @Override
        public Object go() {
            return l;
        }
    }

    static class ObjectValues implements Scene {
        final Map<String, Object> m = new TreeMap<>();

        @Override
        public void fill() {
            m.put("a", 1L);
            m.put("p", new Point(1, 2));
        }

        @Override
        public Object go() {
            return m + "" + m.get("a").getClass();
        }
    }

    interface Shape {}

    record Square(int a) implements Shape {}

    static class OpenInterface implements Scene {
        Shape s;

        @Override
        public void fill() {
            s = new Square(1);
        }

        @Override
        public Object go() {
            return s;
        }
    }

    sealed interface Result<T> {}

    record Ok<T>(T v) implements Result<T> {}

    record No<T>(String why) implements Result<T> {}

    static class SealedGeneric implements Scene {
        final List<Result<Long>> l = new ArrayList<>();

        @Override
        public void fill() {
            l.add(new Ok<>(1L));
            l.add(new No<>("x"));
        }

        @Override
        public Object go() {
            return l + "" + ((Ok<?>) l.get(0)).v.getClass();
        }
    }

    static class IndexOfMutable implements Scene {
        final Map<String, Account> byId = new TreeMap<>();
        final Map<String, Account> byMail = new HashMap<>();

        @Override
        public void fill() {
            var a = new Account();
            byId.put("1", a);
            byMail.put("m", a);
        }

        @Override
        public Object go() {
            byId.get("1").cents += 5;
            return byMail.get("m").cents;
        }
    }

    static class IndexOfRecords implements Scene {
        final Map<String, User> byId = new TreeMap<>();
        final Map<String, User> byMail = new HashMap<>();

        @Override
        public void fill() {
            var a = new User("1", "m");
            byId.put("1", a);
            byMail.put("m", a);
        }

        @Override
        public Object go() {
            return byId.get("1").equals(byMail.get("m"));
        }
    }

    static class SharedList implements Scene {
        final Map<String, List<String>> m = new TreeMap<>();

        @Override
        public void fill() {
            var l = new ArrayList<String>();
            m.put("a", l);
            m.put("b", l);
        }

        @Override
        public Object go() {
            m.get("a").add("x");
            return m;
        }
    }

    static final class Order {
        final List<Line> lines = new ArrayList<>();
    }

    static final class Line {
        Order order;
    }

    static class Cycle implements Scene {
        Order o;

        @Override
        public void fill() {
            o = new Order();
            var l = new Line();
            l.order = o;
            o.lines.add(l);
        }

        @Override
        public Object go() {
            return o.lines.get(0).order == o;
        }
    }

    static class LazyTransient implements Scene {
        final List<Long> l = new ArrayList<>();
        transient Long sum;

        long sum() {
            return sum != null ? sum : (sum = l.stream().mapToLong(x -> x).sum());
        }

        @Override
        public void fill() {
            l.add(4L);
            sum();
        }

        @Override
        public Object go() {
            return sum();
        }
    }

    static class EagerTransient implements Scene {
        final List<Long> l = new ArrayList<>();
        transient long sum;

        @Override
        public void fill() {
            l.add(4L);
            sum += 4;
        }

        @Override
        public Object go() {
            return sum;
        }
    }

    static class SeededRandom implements Scene {
        final Random r = new Random(1);

        @Override
        public void fill() {
            r.nextInt();
        }

        @Override
        public Object go() {
            return r.nextInt();
        }
    }

    static class Atomic implements Scene {
        final AtomicLong n = new AtomicLong();

        @Override
        public void fill() {
            n.set(4);
        }

        @Override
        public Object go() {
            return n;
        }
    }

    record Team(Set<String> who, List<String> tags) {
        Team {
            who = Set.copyOf(who);
            tags = List.copyOf(tags);
        }
    }

    static class DefensiveCopies implements Scene {
        Team t;
        List<String> l;

        @Override
        public void fill() {
            t = new Team(Set.of("a", "b", "c"), List.of("x"));
            l = Stream.of("a").toList();
        }

        @Override
        public Object go() {
            try {
                l.add("b");
            } catch (UnsupportedOperationException e) {
                return new TreeSet<>(t.who) + "" + t.tags;
            }
            return "mutable";
        }
    }

    record Salted(String s) {
        Salted {
            s = "id-" + s;
        }
    }

    static class ChangingConstructor implements Scene {
        Salted s;

        @Override
        public void fill() {
            s = new Salted("a");
        }

        @Override
        public Object go() {
            return s;
        }
    }

    record Cart(List<String> items) {
        Cart {
            if (items.isEmpty()) throw new IllegalArgumentException("empty");
        }
    }

    static class CheckedThenEmptied implements Scene {
        Cart c;

        @Override
        public void fill() {
            c = new Cart(new ArrayList<>(List.of("a")));
            c.items.clear();
        }

        @Override
        public Object go() {
            return c;
        }
    }

    static class KeySetView implements Scene {
        final Map<String, Long> m = new TreeMap<>();
        final Set<String> keys = m.keySet();

        @Override
        public void fill() {
            m.put("a", 1L);
        }

        @Override
        public Object go() {
            m.put("b", 1L);
            return keys;
        }
    }

    static class ArraysAsList implements Scene {
        List<String> l;

        @Override
        public void fill() {
            l = Arrays.asList("a,b".split(","));
        }

        @Override
        public Object go() {
            return l;
        }
    }

    record Login(String name, @JsonIgnore String hash) {}

    static class RestAnnotations implements Scene {
        Login l;

        @Override
        public void fill() {
            l = new Login("a", "secret");
        }

        @Override
        public Object go() {
            return l;
        }
    }

    static class ProtobufMessages implements Scene {
        final List<Timestamp> l = new ArrayList<>();

        @Override
        public void fill() {
            l.add(Timestamp.newBuilder().setSeconds(4).build());
        }

        @Override
        public Object go() {
            return l.get(0).getSeconds();
        }
    }

    static final class Folder {
        String name;
        Folder parent;
        final List<Folder> children = new ArrayList<>();

        Folder add(String childName) {
            Folder child = new Folder();
            child.name = childName;
            child.parent = this;
            children.add(child);
            return child;
        }
    }

    static class TreeOfNodes implements Scene {
        final Folder root = new Folder();
        Folder selected;

        @Override
        public void fill() {
            selected = root;
            for (int i = 0; i < 240; i++) {
                selected.add("leaf");
                selected = selected.add("d" + i);
            }
        }

        @Override
        public Object go() {
            int depth = 0;
            Folder at = selected;
            for (; at.parent != null; at = at.parent) {
                depth += at.parent.children.indexOf(at);
            }
            return depth + " " + List.of(root).contains(at);
        }
    }

    sealed interface Term {}

    record Sum(Term left, Term right) implements Term {}

    enum Constant implements Term {
        ONE {
            @Override
            public String toString() {
                return "1";
            }
        }
    }

    static class TreeOfRecords implements Scene {
        Term term = Constant.ONE;

        @Override
        public void fill() {
            for (int i = 0; i < 490; i++) {
                term = new Sum(Constant.ONE, term);
            }
        }

        @Override
        public Object go() {
            int depth = 0;
            for (Term at = term; at instanceof Sum sum; at = sum.right) {
                depth++;
            }
            return depth;
        }
    }

    static class FixedListIsShared implements Scene {
        List<String> a;
        List<String> b;

        @Override
        public void fill() {
            a = Arrays.asList("x", null);
            b = a;
        }

        @Override
        public Object go() {
            a.set(1, "y");
            return b + " " + b.getClass();
        }
    }

    static class Bits implements Scene {
        final BitSet seats = new BitSet();
        BitSet view;
        BitSet other = new BitSet();

        @Override
        public void fill() {
            seats.set(3);
            seats.set(700);
            view = seats;
        }

        @Override
        public Object go() {
            view.set(1);
            return seats + " " + other;
        }
    }

    record Dates(
            Period period,
            LocalTime time,
            LocalDateTime local,
            OffsetTime offsetTime,
            ZonedDateTime zoned,
            ZoneId zone,
            ZoneOffset offset,
            Year year,
            YearMonth month,
            MonthDay day,
            DayOfWeek weekday,
            Instant instant,
            Duration duration,
            BigInteger big) {}

    static class AllOfJavaTime implements Scene {
        Dates dates;

        @Override
        public void fill() {
            ZoneId paris = ZoneId.of("Europe/Paris");
            dates = new Dates(
                    Period.of(-1, 14, 40),
                    LocalTime.MAX,
                    LocalDateTime.MIN,
                    OffsetTime.MAX,
                    LocalDateTime.parse("2026-10-25T02:30").atZone(paris).withLaterOffsetAtOverlap(),
                    paris,
                    ZoneOffset.ofTotalSeconds(-61),
                    Year.of(Year.MAX_VALUE),
                    YearMonth.of(12_345, 2),
                    MonthDay.of(2, 29),
                    DayOfWeek.FRIDAY,
                    Instant.MIN,
                    Duration.ofSeconds(Long.MIN_VALUE, 1),
                    BigInteger.TEN.pow(99).negate());
        }

        @Override
        public Object go() {
            return dates;
        }
    }

    static class RankedByLaterField implements Scene {
        final Map<String, Integer> scores = new HashMap<>();
        final Set<String> ranking = new TreeSet<>(Comparator.comparing(scores::get));

        @Override
        public void fill() {
            scores.putAll(Map.of("a", 2, "b", 1));
            ranking.addAll(List.of("a", "b"));
        }

        @Override
        public Object go() {
            return ranking;
        }
    }

    static class EvictsByLaterField implements Scene {
        int limit = 1;
        final Map<String, Long> cache = new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                return size() > limit;
            }
        };

        @Override
        public void fill() {
            limit = 2;
            cache.put("a", 1L);
            cache.put("b", 1L);
        }

        @Override
        public Object go() {
            cache.put("c", 1L);
            return cache;
        }
    }

    static final class Person {
        final Set<Person> friends = new HashSet<>();
        String name;

        @Override
        public boolean equals(Object other) {
            return other instanceof Person person && name.equals(person.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    static class CycleThroughHashKeys implements Scene {
        final Person ann = new Person();
        Person bob;

        @Override
        public void fill() {
            ann.name = "ann";
            bob = new Person();
            bob.name = "bob";
            ann.friends.add(bob);
            bob.friends.add(ann);
        }

        @Override
        public Object go() {
            return bob.friends.contains(ann) + " " + ann.friends.contains(bob);
        }
    }

    record Basket(List<String> items) {
        Basket {
            items = new ArrayList<>(items);
        }
    }

    static class IndexOfCopyingRecords implements Scene {
        Basket a;
        Basket b;

        @Override
        public void fill() {
            a = new Basket(List.of("x"));
            b = a;
        }

        @Override
        public Object go() {
            a.items.add("y");
            return b;
        }
    }

    static class SharesWithCopyingRecord implements Scene {
        Basket a;
        List<String> b;

        @Override
        public void fill() {
            a = new Basket(List.of("x"));
            b = a.items;
        }

        @Override
        public Object go() {
            b.add("y");
            return a;
        }
    }

    static class GenericArray implements Scene {
        Map<String, List<Long>[]> m = new TreeMap<>();
        char[] c;
        byte b;

        @Override
        public void fill() {
            m.put("a", null);
            c = new char[] {'\uFFFF'};
            b = -1;
        }

        @Override
        public Object go() {
            return m + Arrays.toString(c) + b;
        }
    }

    static class OtherCollections implements Scene {
        List<String> copied = new CopyOnWriteArrayList<>();
        Map<String, String> single;
        List<String> withNull;
        Set<String> none = Set.of();

        @Override
        public void fill() {
            copied.add("a");
            single = Collections.singletonMap("a", null);
            withNull = Stream.of("a", null).toList();
        }

        @Override
        public Object go() {
            return "" + copied + copied.getClass() + single + withNull + none;
        }
    }

    static class TiesInHashSet implements Scene {
        final Set<Account> s = new HashSet<>();

        @Override
        public void fill() {
            s.add(new Account());
            s.add(new Account());
        }

        @Override
        public Object go() {
            return s.size();
        }
    }

    static class FinalNumber implements Scene {
        final long limit = Long.parseLong("1");

        @Override
        public void fill() {}

        @Override
        public Object go() {
            return limit;
        }
    }

    static class SharedStore implements Scene {
        static final Map<String, Long> STORE = new TreeMap<>();
        final Map<String, Long> m = STORE;

        @Override
        public void fill() {}

        @Override
        public Object go() {
            return m;
        }
    }

    static class ReadOnlyView implements Scene {
        List<String> l = new ArrayList<>();

        @Override
        public void fill() {
            l = Collections.unmodifiableList(l);
        }

        @Override
        public Object go() {
            return l;
        }
    }

    record Nest<T>(Nest<List<T>> deeper) {}

    static class EndlessGenerics implements Scene {
        Nest<String> n;

        @Override
        public void fill() {}

        @Override
        public Object go() {
            return n;
        }
    }

    static final class Customer {
        final List<Purchase> purchases = new ArrayList<>();
        long spendLimit;
    }

    record Purchase(Customer customer, long cents) {
        Purchase {
            if (cents > customer.spendLimit) {
                throw new IllegalArgumentException("above the limit");
            }
        }
    }

    static class ConstructorReadsItsParent implements Scene {
        final Customer customer = new Customer();

        @Override
        public void fill() {
            customer.spendLimit = 9;
            customer.purchases.add(new Purchase(customer, 5));
        }

        @Override
        public Object go() {
            return customer.purchases.getFirst().cents;
        }
    }

    static final class Member {
        Club club;
        Set<Member> friends = Set.of();
        User who;

        @Override
        public boolean equals(Object other) {
            return other instanceof Member member && who.equals(member.who);
        }

        @Override
        public int hashCode() {
            return who.hashCode();
        }
    }

    record Club(Set<Member> members) {
        Club {
            members = Set.copyOf(members);
        }
    }

    static class CyclesThroughImmutableSets implements Scene {
        Member ann;
        Member bob;

        @Override
        public void fill() {
            ann = new Member();
            ann.who = new User("1", "a");
            bob = new Member();
            bob.who = new User("2", "b");
            ann.friends = Set.of(bob);
            bob.friends = Set.of(ann);
            ann.club = new Club(Set.of(ann, bob));
        }

        @Override
        public Object go() {
            return bob.friends.contains(ann) + " " + ann.club.members.contains(ann) + ann.club.members.size();
        }
    }

    static final class Tags {
        final Set<String> all = new TreeSet<>(Comparator.comparingInt(String::length));

        @Override
        public boolean equals(Object other) {
            return other instanceof Tags tags && all.equals(tags.all);
        }

        @Override
        public int hashCode() {
            return all.hashCode();
        }
    }

    static class KeyWithComparator implements Scene {
        final Map<Tags, Long> m = new HashMap<>();
        Tags tags;

        @Override
        public void fill() {
            tags = new Tags();
            tags.all.add("a");
            m.put(tags, 1L);
        }

        @Override
        public Object go() {
            return m.get(tags);
        }
    }

    static class RankedBySortedField implements Scene {
        final Map<String, Integer> scores = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        final Set<String> ranking = new TreeSet<>(Comparator.comparing(scores::get));

        @Override
        public void fill() {
            scores.putAll(Map.of("a", 2, "b", 1));
            ranking.addAll(List.of("a", "b"));
        }

        @Override
        public Object go() {
            return ranking;
        }
    }

    static final class Side {
        final Set<Long> prices;

        Side() {
            this(1);
        }

        Side(long sign) {
            prices = new TreeSet<>(Comparator.comparingLong(price -> sign * price));
        }
    }

    static class OrderByAnotherConstructor implements Scene {
        Side bids;

        @Override
        public void fill() {
            bids = new Side(-1);
        }

        @Override
        public Object go() {
            return bids.prices;
        }
    }

    static final class Recent {
        final Map<String, Long> m;

        Recent() {
            this(2);
        }

        Recent(int limit) {
            m = new LinkedHashMap<>() {
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                    return size() > limit;
                }
            };
        }
    }

    static class LimitByAnotherConstructor implements Scene {
        Recent recent;

        @Override
        public void fill() {
            recent = new Recent(100);
        }

        @Override
        public Object go() {
            return recent.m;
        }
    }

    static final class Named {
        final Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

        Named() {}

        Named(String alias) {
            aliases.add(alias);
        }
    }

    static class ConvenientConstructor implements Scene {
        Named named;

        @Override
        public void fill() {
            named = new Named("Ann");
        }

        @Override
        public Object go() {
            return named.aliases.contains("ann");
        }
    }

    static class LenientImmutables implements Scene {
        List<String> none = Collections.emptyList();
        Map<String, String> empty = Collections.emptyMap();
        List<String> streamed = Stream.of("a").toList();

        @Override
        public void fill() {}

        @Override
        public Object go() {
            return none.remove("a") + empty.get(null) + streamed.contains(null);
        }
    }

    static class IndexBeforeItsRoot implements Scene {
        final Map<String, Folder> byName = new TreeMap<>();
        final Folder root = new Folder();
        Folder current = root;
        final List<String> log = new ArrayList<>();
        List<String> alias = log;

        @Override
        public void fill() {
            byName.put("a", root.add("a"));
        }

        @Override
        public Object go() {
            byName.get("a").parent.add("b");
            current.add("c");
            alias.add("x");
            return root.children.size() + " " + log;
        }
    }

    record Route(List<Person> hops) {}

    static class KeysThatDifferDeepInside implements Scene {
        final Map<Route, Long> m = new HashMap<>();

        @Override
        public void fill() {
            for (String name : List.of("a", "b")) {
                Person person = new Person();
                person.name = name;
                m.put(new Route(List.of(person)), 1L);
            }
        }

        @Override
        public Object go() {
            return m.size();
        }
    }

    static class RankedByFieldWithOwnOrder implements Scene {
        final Map<String, Long> scores = new TreeMap<>(Comparator.comparing(String::strip));
        final Set<String> ranking =
                new TreeSet<>(Comparator.<String, Long>comparing(name -> scores.getOrDefault(name, 0L))
                        .thenComparing(name -> name));

        @Override
        public void fill() {
            scores.putAll(Map.of("a", 2L, "b", 1L));
            ranking.addAll(List.of("a", "b"));
        }

        @Override
        public Object go() {
            return ranking;
        }
    }

    static class LoweredLimit extends EvictsByLaterField {
        @Override
        public void fill() {
            super.fill();
            limit = 1;
        }
    }

    static final class Seat {
        Person guest;
        int row;

        @Override
        public boolean equals(Object other) {
            return other instanceof Seat seat && guest.equals(seat.guest) && row == seat.row;
        }

        @Override
        public int hashCode() {
            return guest.hashCode() + row;
        }
    }

    static class KeysThatDifferByAnObject implements Scene {
        final Set<Seat> seats = new HashSet<>();

        @Override
        public void fill() {
            for (String name : List.of("a", "b")) {
                Seat seat = new Seat();
                seat.guest = new Person();
                seat.guest.name = name;
                seats.add(seat);
            }
        }

        @Override
        public Object go() {
            return seats.size();
        }
    }

    static final class Invoice {
        final List<Position> all = new ArrayList<>();
        final Set<Position> open = new HashSet<>();
        Person owner;
    }

    static final class Position {
        Invoice invoice;

        @Override
        public boolean equals(Object other) {
            return other instanceof Position position && invoice.equals(position.invoice);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(invoice.owner);
        }
    }

    static class KeyThatReadsItsUnfinishedParent implements Scene {
        final Invoice invoice = new Invoice();

        @Override
        public void fill() {
            invoice.owner = new Person();
            invoice.owner.name = "ann";
            Position position = new Position();
            position.invoice = invoice;
            invoice.all.add(position);
            invoice.open.add(position);
        }

        @Override
        public Object go() {
            return invoice.open.contains(invoice.all.getFirst());
        }
    }
}
