package io.balsa.spring.internal.jpa;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Stores the common values of attributes in a {@code long}, without loss. */
final class PackedValue {
    private static final long NANOS = 1_000_000_000;

    private PackedValue() {}

    /** Null if the value does not fit. */
    @SuppressWarnings("EnumOrdinal")
    static Long pack(Class<?> type, Object value) {
        if (type != value.getClass()) {
            return null;
        } else if (value instanceof Boolean flag) {
            return flag ? 1L : 0L;
        } else if (value instanceof Enum<?> constant) {
            return (long) constant.ordinal();
        } else if (value instanceof Double number) {
            return Double.doubleToLongBits(number);
        } else if (value instanceof BigDecimal number
                && number.precision() <= 16
                && number.scale() == (byte) number.scale()) {
            return (number.unscaledValue().longValue() << 8) | (number.scale() & 0xff);
        } else if (value instanceof LocalDate date) {
            return date.toEpochDay();
        } else if (value instanceof LocalDateTime time) {
            return pack(Instant.class, time.toInstant(ZoneOffset.UTC));
        } else if (value instanceof Instant time && Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / NANOS) {
            return time.getEpochSecond() * NANOS + time.getNano();
        }
        return null;
    }

    /** For any other type, the bits themselves. */
    static Object unpack(Class<?> type, long bits) {
        if (type == Boolean.class) {
            return bits == 1;
        } else if (type.isEnum()) {
            return type.getEnumConstants()[(int) bits];
        } else if (type == Double.class) {
            return Double.longBitsToDouble(bits);
        } else if (type == BigDecimal.class) {
            return BigDecimal.valueOf(bits >> 8, (byte) bits);
        } else if (type == LocalDate.class) {
            return LocalDate.ofEpochDay(bits);
        } else if (type == LocalDateTime.class) {
            return LocalDateTime.ofInstant(Instant.EPOCH.plusNanos(bits), ZoneOffset.UTC);
        }
        return type == Instant.class ? Instant.EPOCH.plusNanos(bits) : Long.valueOf(bits);
    }
}
