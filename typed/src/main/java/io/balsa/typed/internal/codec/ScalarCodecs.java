package io.balsa.typed.internal.codec;

import static java.lang.Math.toIntExact;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.balsa.typed.internal.base.TimeZones;
import io.balsa.typed.internal.base.UnfitValueException;
import java.io.IOException;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The codecs of the JDK's immutable types, and of Protobuf's messages. */
final class ScalarCodecs {
    /** Samples are chosen among about this many values. */
    private static final int FEW = 8;

    /** Each pair shares a bucket of a small hash table, so that a command that depends on its order shows that. */
    private static final List<String> NAMES = List.of("ann", "dan", "bob", "mia", "eve", "max", "joe", "zoe");

    /** Adding to a {@link BigDecimal} writes these zeros out. A decimal of IEEE 754 has at most 6,176. */
    private static final int MAX_IMPLIED_ZEROS = 20_000;

    private static final Map<Class<?>, Codec> ALL = new HashMap<>();

    static {
        primitive(
                boolean.class,
                Boolean.class,
                false,
                JsonGenerator::writeBoolean,
                in -> in.from.getBooleanValue(),
                RandomGenerator::nextBoolean);
        primitive(
                byte.class,
                Byte.class,
                (byte) 0,
                (to, it) -> to.writeNumber((int) it),
                in -> (byte) intIn(in, Byte.MIN_VALUE, Byte.MAX_VALUE),
                random -> (byte) few(random));
        primitive(
                short.class,
                Short.class,
                (short) 0,
                (to, it) -> to.writeNumber((int) it),
                in -> integer(in).getShortValue(),
                random -> (short) few(random));
        primitive(
                char.class,
                Character.class,
                '\0',
                (to, it) -> to.writeNumber((int) it),
                ScalarCodecs::readChar,
                random -> (char) ('b' + few(random)));
        primitive(
                int.class,
                Integer.class,
                0,
                (to, it) -> to.writeNumber((int) it),
                in -> integer(in).getIntValue(),
                ScalarCodecs::few);
        primitive(
                long.class,
                Long.class,
                0L,
                (to, it) -> to.writeNumber((long) it),
                in -> integer(in).getLongValue(),
                random -> (long) few(random));
        // CPUs differ in the bits of the NaNs that they compute.
        primitive(
                float.class,
                Float.class,
                0f,
                (to, it) -> to.writeNumber(it.isNaN() ? Float.NaN : it),
                in -> in.at(JsonToken.VALUE_NUMBER_FLOAT).getFloatValue(),
                random -> few(random) / 2f);
        primitive(
                double.class,
                Double.class,
                0d,
                (to, it) -> to.writeNumber(it.isNaN() ? Double.NaN : it),
                in -> in.at(JsonToken.VALUE_NUMBER_FLOAT).getDoubleValue(),
                random -> few(random) / 2d);
        add(
                Void.class,
                (_, _) -> {},
                in -> {
                    in.at(JsonToken.VALUE_NULL);
                    return null;
                },
                _ -> null);
        add(
                String.class,
                ScalarCodecs::writeString,
                ScalarCodecs::readString,
                random -> NAMES.get(random.nextInt(NAMES.size())));
        add(
                ByteString.class,
                (to, it) -> to.writeBinary(it.toByteArray()),
                in -> ByteString.copyFrom(readBytes(in)),
                random -> ByteString.copyFromUtf8("k" + random.nextInt(FEW)));
        // Parsing decimal digits would take quadratic time.
        add(
                BigInteger.class,
                (to, it) -> to.writeBinary(it.toByteArray()),
                in -> new BigInteger(readBytes(in)),
                random -> BigInteger.valueOf(few(random)));
        add(
                BigDecimal.class,
                ScalarCodecs::writeDecimal,
                ScalarCodecs::readDecimal,
                random -> BigDecimal.valueOf(few(random), random.nextInt(3)));
        add(
                ZoneId.class,
                (to, it) -> to.writeString(it.getId()),
                in -> in.isUntrusted() ? ZoneId.of(readString(in)) : TimeZones.zoneOf(readString(in)),
                _ -> ZoneId.of("Europe/Paris"));
        add(
                ZonedDateTime.class,
                (to, it) -> to.writeString(it.toString()),
                in -> in.isUntrusted() ? ZonedDateTime.parse(readString(in)) : TimeZones.timeOf(readString(in)),
                random -> Instant.ofEpochSecond(few(random)).atZone(ZoneId.of("Europe/Paris")));
        numbers(
                UUID.class,
                2,
                it -> new long[] {it.getMostSignificantBits(), it.getLeastSignificantBits()},
                n -> new UUID(n[0], n[1]));
        numbers(
                Instant.class,
                2,
                it -> new long[] {it.getEpochSecond(), it.getNano()},
                n -> Instant.ofEpochSecond(n[0], n[1]));
        numbers(
                Duration.class,
                2,
                it -> new long[] {it.toSeconds(), it.toNanosPart()},
                n -> Duration.ofSeconds(n[0], n[1]));
        numbers(
                Period.class,
                3,
                it -> new long[] {it.getYears(), it.getMonths(), it.getDays()},
                n -> Period.of(toIntExact(n[0]), toIntExact(n[1]), toIntExact(n[2])));
        numbers(Year.class, 1, it -> new long[] {it.getValue()}, n -> Year.of(toIntExact(n[0])));
        numbers(
                YearMonth.class,
                2,
                it -> new long[] {it.getYear(), it.getMonthValue()},
                n -> YearMonth.of(toIntExact(n[0]), toIntExact(n[1])));
        numbers(
                MonthDay.class,
                2,
                it -> new long[] {it.getMonthValue(), it.getDayOfMonth()},
                n -> MonthDay.of(toIntExact(n[0]), toIntExact(n[1])));
        numbers(ZoneOffset.class, 1, it -> new long[] {it.getTotalSeconds()}, n -> offset(n[0]));
        numbers(LocalDate.class, 1, it -> new long[] {it.toEpochDay()}, n -> LocalDate.ofEpochDay(n[0]));
        numbers(LocalTime.class, 1, it -> new long[] {it.toNanoOfDay()}, n -> LocalTime.ofNanoOfDay(n[0]));
        numbers(
                LocalDateTime.class,
                2,
                it -> new long[] {
                    it.toLocalDate().toEpochDay(), it.toLocalTime().toNanoOfDay()
                },
                ScalarCodecs::dateTime);
        numbers(
                OffsetTime.class,
                2,
                it -> new long[] {it.toLocalTime().toNanoOfDay(), it.getOffset().getTotalSeconds()},
                n -> LocalTime.ofNanoOfDay(n[0]).atOffset(offset(n[1])));
        numbers(
                OffsetDateTime.class,
                3,
                it -> new long[] {
                    it.toLocalDate().toEpochDay(),
                    it.toLocalTime().toNanoOfDay(),
                    it.getOffset().getTotalSeconds()
                },
                n -> dateTime(n).atOffset(offset(n[2])));
    }

    private ScalarCodecs() {}

    static Optional<Codec> of(Class<?> type) {
        return Optional.ofNullable(ALL.get(type));
    }

    /** The codec of a class that Protobuf has generated. */
    static Codec ofMessage(Class<?> type) throws ReflectiveOperationException {
        MessageLite empty = (MessageLite) type.getMethod("getDefaultInstance").invoke(null);
        return new ScalarCodec<>(
                type.getSimpleName(),
                MessageLite.class,
                null,
                (to, message) -> to.writeBinary(serialize(message)),
                in -> parse(empty, readBytes(in)),
                _ -> empty);
    }

    static byte[] serialize(MessageLite message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        output.useDeterministicSerialization();
        try {
            message.writeTo(output);
        } catch (IOException failure) {
            throw new UnfitValueException(failure.toString());
        }
        return bytes;
    }

    private static MessageLite parse(MessageLite empty, byte[] bytes) {
        try {
            return empty.getParserForType().parsePartialFrom(bytes);
        } catch (IOException failure) {
            throw new UnfitValueException(failure.toString());
        }
    }

    /** UTF-8 can't hold half of a surrogate pair, as {@code substring} makes one. Such a string is a list of chars. */
    private static void writeString(JsonGenerator to, String text) {
        for (int i = 0; i < text.length(); ) {
            int codePoint = text.codePointAt(i);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                to.writeArray(text.chars().toArray(), 0, text.length());
                return;
            }
            i += Character.charCount(codePoint);
        }
        to.writeString(text);
    }

    private static String readString(ValueReader in) {
        if (!in.from.hasToken(JsonToken.START_ARRAY)) {
            return in.at(JsonToken.VALUE_STRING).getString();
        }
        StringBuilder text = new StringBuilder();
        while (in.nextElement()) {
            text.append(readChar(in));
        }
        return text.toString();
    }

    private static void writeDecimal(JsonGenerator to, BigDecimal value) {
        to.writeStartArray(null, 2).writeNumber(value.scale());
        to.writeBinary(value.unscaledValue().toByteArray()).writeEndArray();
    }

    private static BigDecimal readDecimal(ValueReader in) {
        in.at(JsonToken.START_ARRAY);
        int scale = in.next(JsonToken.VALUE_NUMBER_INT).getIntValue();
        in.next();
        BigInteger digits = new BigInteger(readBytes(in));
        if (in.isUntrusted() && Math.abs((long) scale) > MAX_IMPLIED_ZEROS + digits.bitLength() / 3) {
            throw new UnfitValueException("its exponent stands for more than " + MAX_IMPLIED_ZEROS + " zeros");
        }
        in.next(JsonToken.END_ARRAY);
        return new BigDecimal(digits, scale);
    }

    static byte[] readBytes(ValueReader in) {
        return in.at(JsonToken.VALUE_EMBEDDED_OBJECT).getBinaryValue();
    }

    private static JsonParser integer(ValueReader in) {
        return in.at(JsonToken.VALUE_NUMBER_INT);
    }

    private static char readChar(ValueReader in) {
        return (char) intIn(in, Character.MIN_VALUE, Character.MAX_VALUE);
    }

    private static int intIn(ValueReader in, int min, int max) {
        int value = integer(in).getIntValue();
        if (value < min || value > max) {
            throw new UnfitValueException("a number is out of range");
        }
        return value;
    }

    private static int few(RandomGenerator random) {
        return random.nextInt(-1, FEW);
    }

    private static ZoneOffset offset(long seconds) {
        return ZoneOffset.ofTotalSeconds(toIntExact(seconds));
    }

    private static LocalDateTime dateTime(long[] numbers) {
        return LocalDate.ofEpochDay(numbers[0]).atTime(LocalTime.ofNanoOfDay(numbers[1]));
    }

    /** Adds a type that consists of some integers, for each of which the values from 1 to 8 are valid. */
    private static <T> void numbers(Class<T> type, int count, Function<T, long[]> split, Function<long[], T> join) {
        Function<ValueReader, T> reader = in -> {
            in.at(JsonToken.START_ARRAY);
            long[] numbers = new long[count];
            for (int i = 0; i < count; i++) {
                numbers[i] = in.next(JsonToken.VALUE_NUMBER_INT).getLongValue();
            }
            in.next(JsonToken.END_ARRAY);
            return join.apply(numbers);
        };
        add(
                type,
                (to, value) -> to.writeArray(split.apply(value), 0, count),
                reader,
                random -> join.apply(random.longs(count, 1, FEW + 1).toArray()));
    }

    private static <T> void add(
            Class<T> type,
            BiConsumer<JsonGenerator, T> writer,
            Function<ValueReader, T> reader,
            Function<RandomGenerator, T> sampler) {
        ALL.put(type, new ScalarCodec<>(type.getSimpleName(), type, null, writer, reader, sampler));
    }

    private static <T> void primitive(
            Class<?> primitive,
            Class<T> box,
            T zero,
            BiConsumer<JsonGenerator, T> writer,
            Function<ValueReader, T> reader,
            Function<RandomGenerator, T> sampler) {
        ALL.put(primitive, new ScalarCodec<>(primitive.getName(), box, zero, writer, reader, sampler));
        add(box, writer, reader, sampler);
    }
}
