package io.balsa.typed.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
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
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/** A schema with each kind of type. The result of each call is a copy of its values. */
final class FuzzedCalls {
    private FuzzedCalls() {}

    static final class State {}

    sealed interface Values {}

    record Numbers(
            boolean flag,
            byte tiny,
            short small,
            char letter,
            int count,
            long large,
            float single,
            double wide,
            Long boxed,
            BigInteger huge,
            BigDecimal decimal)
            implements Values {}

    record Texts(String text, ByteString bytes, UUID id, BitSet bits, Struct message) implements Values {}

    record Times(
            Instant instant,
            Duration duration,
            Period period,
            LocalDate date,
            LocalTime time,
            LocalDateTime local,
            OffsetDateTime offset,
            OffsetTime offsetTime,
            ZonedDateTime zoned,
            ZoneId zone,
            ZoneOffset zoneOffset,
            Year year,
            YearMonth month,
            MonthDay day,
            DayOfWeek weekday)
            implements Values {}

    record Vectors(byte[] bytes, int[] numbers, String[] texts, long[][] matrix) implements Values {}

    record Groups(
            List<String> list,
            Set<Long> set,
            SortedSet<String> sorted,
            Deque<Integer> deque,
            PriorityQueue<Long> queue,
            EnumSet<Color> colors,
            Set<Set<Tree>> sets)
            implements Values {}

    record Maps(
            Map<String, List<Integer>> map,
            HashMap<Tree, Color> hashed,
            TreeMap<Long, String> sorted,
            EnumMap<Color, Long> byColor,
            Map<List<String>, Long> byList)
            implements Values {}

    record Tree(Optional<Tree> left, Values right, Node node) implements Values {}

    record Positive(int number) implements Values {
        Positive {
            if (number <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    enum Color {
        RED,
        GREEN
    }

    static final class Node {
        final List<Node> children = new ArrayList<>();
        String label;
    }

    record Put(Values values) implements Command<State, Values> {
        @Override
        public Values apply(State state) {
            return values;
        }
    }

    record Get(Values values) implements Query<State, Values> {
        @Override
        public Values read(State state) {
            return values;
        }
    }
}
