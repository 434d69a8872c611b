package io.balsa.simulation.internal.state;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.concurrent.TimeUnit;

/**
 * Not for applications. Stands in for the JDK's clocks in classes that {@code Reloading} has loaded, which is why it is public. Each loader has
 * its own copy of this class. A method is named after the class and the method that it replaces.
 */
public final class OtherClock extends Clock {
    private static long millis;
    private static long stepMillis;

    private final ZoneId zone;

    private OtherClock(ZoneId zone) {
        this.zone = zone;
    }

    /** Sets the time, and by how much each reading moves it. */
    public static synchronized void set(long newMillis, long newStepMillis) {
        millis = newMillis;
        stepMillis = newStepMillis;
    }

    @Override
    public ZoneId getZone() {
        return zone;
    }

    @Override
    public Clock withZone(ZoneId other) {
        return new OtherClock(other);
    }

    @Override
    public Instant instant() {
        return instantNow();
    }

    public static synchronized long systemCurrentTimeMillis() {
        millis += stepMillis;
        return millis;
    }

    public static long systemNanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(systemCurrentTimeMillis());
    }

    public static Instant instantNow() {
        return Instant.ofEpochMilli(systemCurrentTimeMillis());
    }

    public static Clock clockSystem(ZoneId zone) {
        return new OtherClock(zone);
    }

    public static Clock clockSystemUTC() {
        return clockSystem(ZoneOffset.UTC);
    }

    public static Clock clockSystemDefaultZone() {
        return clockSystemUTC();
    }

    public static LocalDate localDateNow() {
        return LocalDate.now(clockSystemUTC());
    }

    public static LocalDate localDateNow(ZoneId zone) {
        return LocalDate.now(clockSystem(zone));
    }

    public static LocalTime localTimeNow() {
        return LocalTime.now(clockSystemUTC());
    }

    public static LocalTime localTimeNow(ZoneId zone) {
        return LocalTime.now(clockSystem(zone));
    }

    public static LocalDateTime localDateTimeNow() {
        return LocalDateTime.now(clockSystemUTC());
    }

    public static LocalDateTime localDateTimeNow(ZoneId zone) {
        return LocalDateTime.now(clockSystem(zone));
    }

    public static OffsetDateTime offsetDateTimeNow() {
        return OffsetDateTime.now(clockSystemUTC());
    }

    public static OffsetDateTime offsetDateTimeNow(ZoneId zone) {
        return OffsetDateTime.now(clockSystem(zone));
    }

    public static ZonedDateTime zonedDateTimeNow() {
        return ZonedDateTime.now(clockSystemUTC());
    }

    public static ZonedDateTime zonedDateTimeNow(ZoneId zone) {
        return ZonedDateTime.now(clockSystem(zone));
    }

    public static Year yearNow() {
        return Year.now(clockSystemUTC());
    }

    public static Year yearNow(ZoneId zone) {
        return Year.now(clockSystem(zone));
    }

    public static YearMonth yearMonthNow() {
        return YearMonth.now(clockSystemUTC());
    }

    public static YearMonth yearMonthNow(ZoneId zone) {
        return YearMonth.now(clockSystem(zone));
    }
}
