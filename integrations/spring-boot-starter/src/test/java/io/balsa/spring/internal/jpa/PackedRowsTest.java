package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The compact form in which the rows of loaded entities are kept. */
class PackedRowsTest {
    @Test
    void aValueIsPackedWithoutLossOrNotAtAll() {
        for (Object value : List.<Object>of(
                true,
                false,
                DayOfWeek.FRIDAY,
                -0.5,
                new BigDecimal("-99999999999999.90"),
                new BigDecimal("1E+5"),
                LocalDate.MIN,
                LocalDateTime.parse("2200-01-01T01:02:03.000000004"),
                Instant.ofEpochSecond(-5, 1))) {
            assertThat(PackedValue.unpack(value.getClass(), PackedValue.pack(value.getClass(), value)))
                    .isEqualTo(value);
        }
        for (Object value : List.<Object>of(
                new BigDecimal("99999999999999999"), new BigDecimal("1E-128"), LocalDateTime.MAX, Instant.MIN)) {
            assertThat(PackedValue.pack(value.getClass(), value)).isNull();
        }
    }

    @Test
    void eachKeyKeepsItsNumbersWhileOthersComeAndGo() {
        WeakIdentityMap<Object, Integer> map = new WeakIdentityMap<>();
        List<Object> keys = Stream.generate(Object::new).limit(3000).toList();
        for (int i = 0; i < keys.size(); i++) {
            map.put(keys.get(i), -1, new long[i % 4]);
            map.put(keys.get(i / 2), i / 2, numbers(i / 2));
            map.put(keys.get(i), i, numbers(i));
            if (i % 500 == 499) {
                map.removeIf(value -> value % 3 == 0);
            }
        }
        for (int i = 0; i < keys.size(); i++) {
            assertThat(map.get(keys.get(i))).isEqualTo(i % 3 == 0 ? null : i);
            assertThat(map.numbersOf(keys.get(i))).isEqualTo(i % 3 == 0 ? new long[0] : numbers(i));
        }
    }

    private static long[] numbers(int i) {
        return LongStream.range(i, (long) i + i % 7).toArray();
    }
}
