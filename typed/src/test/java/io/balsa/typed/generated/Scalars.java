package io.balsa.typed.generated;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.BigInteger;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The plain values of generated states: extremes, and neighbors that are easy to confuse or have one hash code. */
final class Scalars {
    private static final Map<Class<?>, List<?>> VALUES = new LinkedHashMap<>();

    static {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        ZonedDateTime repeatedHour = ZonedDateTime.of(2025, 10, 26, 2, 30, 0, 0, berlin);
        add(String.class, "", "a", "A", "Aa", "BB", "\0", "\u00E9", "\uD83D\uDE00", "long ".repeat(300));
        add(Boolean.class, false, true);
        add(Byte.class, (byte) 0, (byte) -1, Byte.MIN_VALUE, Byte.MAX_VALUE);
        add(Short.class, (short) 0, (short) -1, Short.MIN_VALUE, Short.MAX_VALUE);
        add(Character.class, '\0', 'a', '\uD83D', Character.MAX_VALUE);
        add(Integer.class, 0, 16, 32, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
        add(Long.class, 0L, -1L, 1L, 1L << 32, Long.MIN_VALUE, Long.MAX_VALUE);
        add(Float.class, 0f, -0f, 0.1f, Float.NaN, Float.MIN_VALUE, Float.NEGATIVE_INFINITY);
        add(Double.class, 0d, -0d, 0.1, Double.NaN, Double.MIN_VALUE, Double.POSITIVE_INFINITY);
        add(
                BigInteger.class,
                BigInteger.ZERO,
                BigInteger.TWO.pow(64),
                BigInteger.TWO.pow(200).negate());
        add(BigDecimal.class, BigDecimal.ONE, new BigDecimal("1.00"), new BigDecimal("-1e30"), new BigDecimal("0.0"));
        add(UUID.class, new UUID(0, 0), new UUID(-1, -1), new UUID(1, 2), new UUID(2, 1));
        add(Instant.class, Instant.EPOCH, Instant.ofEpochSecond(0, 1), Instant.MIN, Instant.MAX);
        add(Duration.class, Duration.ZERO, Duration.ofNanos(-1), Duration.ofSeconds(Long.MAX_VALUE));
        add(Period.class, Period.ZERO, Period.ofYears(1), Period.ofMonths(12), Period.of(1, -2, 3));
        add(LocalDate.class, LocalDate.EPOCH, LocalDate.MIN, LocalDate.MAX);
        add(LocalTime.class, LocalTime.MIN, LocalTime.NOON, LocalTime.MAX);
        add(LocalDateTime.class, LocalDateTime.MIN, LocalDateTime.MAX, repeatedHour.toLocalDateTime());
        add(OffsetTime.class, OffsetTime.MIN, OffsetTime.MAX);
        add(OffsetDateTime.class, OffsetDateTime.MIN, OffsetDateTime.MAX, repeatedHour.toOffsetDateTime());
        // A digest has only the instant, since the rest depends on a member's time zone data.
        add(
                ZonedDateTime.class,
                repeatedHour,
                repeatedHour.withLaterOffsetAtOverlap(),
                repeatedHour.plusDays(1).withFixedOffsetZone(),
                repeatedHour.withZoneSameLocal(ZoneId.of("UTC")));
        add(Year.class, Year.of(0), Year.of(Year.MIN_VALUE), Year.of(Year.MAX_VALUE));
        add(YearMonth.class, YearMonth.of(2024, 2), YearMonth.of(Year.MAX_VALUE, 12), YearMonth.of(-1, 1));
        add(MonthDay.class, MonthDay.of(2, 29), MonthDay.of(12, 31));
        add(ZoneId.class, berlin, ZoneId.of("UTC"), ZoneOffset.UTC, ZoneId.of("GMT+1"));
        add(ZoneOffset.class, ZoneOffset.UTC, ZoneOffset.MIN, ZoneOffset.ofTotalSeconds(1));
        add(ByteString.class, ByteString.EMPTY, ByteString.copyFrom(new byte[1]), ByteString.copyFrom(new byte[2000]));
    }

    private Scalars() {}

    private static void add(Class<?> type, Object... values) {
        VALUES.put(type, List.of(values));
    }

    static List<Class<?>> types() {
        return List.copyOf(VALUES.keySet());
    }

    static List<?> of(Class<?> type) {
        return VALUES.get(type);
    }
}
