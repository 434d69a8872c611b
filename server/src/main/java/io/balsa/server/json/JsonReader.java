package io.balsa.server.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.balsa.server.ByteOrderMark;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads one JSON value. Objects become maps, arrays become lists, numbers become {@link BigDecimal}, and {@code null} stays {@code null}.
 * Refuses a field that comes twice in an object, since programs disagree on which one counts.
 */
public final class JsonReader {
    /** Deeper values would need more stack than a thread may have. */
    private static final int MAX_DEPTH = 32;

    /** A longer number takes long to convert. */
    private static final int MAX_NUMBER_CHARS = 64;

    /** Also a short number can have a very large exponent. */
    private static final int MAX_SCALE = 1_000;

    /** Each takes far more memory than its text. The largest transaction has less than a third of them. */
    public static final int MAX_TOKENS = 100_000;

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            // The names of fields come from clients, and the factory would keep them.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(MAX_NUMBER_CHARS)
                    // Without any limit, the parser does not count.
                    .maxTokenCount(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    /** Where a value began, in the words of Jackson, which does not know the source. */
    private static final Pattern PLACE = Pattern.compile(" \\((?:start marker )?at \\[Source: [^]]*]\\)");

    private JsonReader() {}

    /**
     * Reads a value.
     *
     * @param utf8 the whole text
     * @throws IllegalArgumentException with a message for the user, if the text is not one JSON value in UTF-8
     */
    public static Object read(byte[] utf8) {
        return read(ByteOrderMark.cutFrom(UnicodeText.decode("the text", utf8)));
    }

    /** Like {@link #read(byte[])}. */
    public static Object read(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new IllegalArgumentException("this is not valid JSON: it has no value");
            }
            Object value = value(parser);
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("this is not valid JSON: more text follows the value");
            }
            return value;
        } catch (StreamConstraintsException e) {
            throw new IllegalArgumentException(
                    "the JSON text has more than " + MAX_DEPTH + " levels, or a number of more than " + MAX_NUMBER_CHARS
                            + " characters",
                    e);
        } catch (JsonProcessingException e) {
            // The parser checks the names of fields itself, and UnicodeText checks the values.
            boolean isBrokenName = e.getOriginalMessage().contains("surrogate pair in field name")
                    || e.getOriginalMessage().contains("surrogate in field name");
            throw new IllegalArgumentException(
                    "this is not valid JSON: "
                            + (isBrokenName
                                    ? "the name of a field has half of a surrogate pair"
                                    : PLACE.matcher(e.getOriginalMessage()).replaceAll(""))
                            + (e.getLocation() == null
                                    ? ""
                                    : ", at character " + (e.getLocation().getCharOffset() + 1)),
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException("a text is in memory", e);
        }
    }

    private static Object value(JsonParser parser) throws IOException {
        if (parser.currentTokenCount() > MAX_TOKENS) {
            throw new IllegalArgumentException(
                    "the JSON text has more than " + MAX_TOKENS + " names, values and brackets");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = whole(parser.currentName());
                    parser.nextToken();
                    fields.put(name, value(parser));
                }
                yield fields;
            }
            case START_ARRAY -> {
                List<Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value(parser));
                }
                yield items;
            }
            case VALUE_STRING -> whole(parser.getText());
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            default -> number(parser.getDecimalValue());
        };
    }

    /** Two escapes may be the halves of one character, but one alone is none. */
    private static String whole(String string) {
        UnicodeText.require("a string of the JSON text", string);
        return string;
    }

    private static BigDecimal number(BigDecimal number) {
        if (Math.abs(number.scale()) > MAX_SCALE) {
            throw new IllegalArgumentException("the JSON text has a number with a very large exponent");
        }
        return number;
    }
}
