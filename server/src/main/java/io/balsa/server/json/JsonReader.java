package io.balsa.server.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.balsa.server.base.TextFiles;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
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

    /** The limit of one value in a stream. A key's value has up to six characters per byte, if all are escaped. */
    public static final int MAX_CHARS = Math.toIntExact(8 * StateLimit.VALUE_BYTES.value());

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            // The names of fields come from clients, and the factory would keep them.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(MAX_NUMBER_CHARS)
                    // Without any limit, the parser does not count.
                    .maxTokenCount(Long.MAX_VALUE)
                    .maxNameLength(MAX_CHARS)
                    .maxStringLength(MAX_CHARS)
                    .build())
            .build();

    /** Where a value began, in the words of Jackson, which does not know the source. */
    private static final Pattern PLACE =
            Pattern.compile(" \\((?:start marker |for \\w+ starting )?at \\[Source: [^]]*]\\)");

    /** Jackson quotes a word that lacks its quotes, which may be a password. */
    private static final Pattern WORD = Pattern.compile("(?<=Unrecognized token) '[^']*'");

    private static final Pattern LINE_END_IN_STRING =
            Pattern.compile("Illegal unquoted character \\(\\(CTRL-CHAR, code 1[03]\\)");

    private final JsonParser parser;
    /** Where the value begins, from which its limits count. */
    private final long firstToken;

    private final long firstChar;

    private JsonReader(JsonParser parser) {
        this.parser = parser;
        this.firstToken = parser.currentTokenCount();
        this.firstChar = parser.currentLocation().getCharOffset();
    }

    /**
     * Reads a value.
     *
     * @param content the whole text
     * @throws IllegalArgumentException with a message for the user, if the text is not one JSON value in UTF-8
     */
    public static Object read(byte[] content) {
        return read(TextFiles.decode("the text", content));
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
        } catch (JsonProcessingException e) {
            throw failure(e, at -> "character " + (at.getCharOffset() + 1));
        } catch (IOException e) {
            throw new UncheckedIOException("a text is in memory", e);
        }
    }

    /** A parser for any number of values, for use with {@link #value} and {@link #failure}. */
    public static JsonParser parserOf(Reader text) throws IOException {
        return JSON.createParser(text);
    }

    /** Reads the value at the parser's current token, which may also be the one after an object's opening brace. */
    public static Object value(JsonParser parser) throws IOException {
        return new JsonReader(parser).value();
    }

    /** A message for the user, which quotes no value. It has no cause, since Jackson's message may quote one. */
    public static IllegalArgumentException failure(
            JsonProcessingException malformed, Function<JsonLocation, String> place) {
        if (malformed instanceof StreamConstraintsException) {
            return tooLarge();
        }
        String problem = malformed.getOriginalMessage();
        // The parser checks the names of fields itself, and UnicodeText checks the values.
        if (problem.contains("surrogate pair in field name") || problem.contains("surrogate in field name")) {
            problem = "the name of a field has half of a surrogate pair";
        } else if (LINE_END_IN_STRING.matcher(problem).lookingAt()) {
            problem = "the line ends inside a string";
        }
        JsonLocation at = malformed.getLocation();
        return new IllegalArgumentException("this is not valid JSON: "
                + WORD.matcher(PLACE.matcher(problem).replaceAll("")).replaceAll("")
                + (at == null ? "" : ", at " + place.apply(at)));
    }

    private static IllegalArgumentException tooLarge() {
        return new IllegalArgumentException(
                "the JSON text has more than " + MAX_DEPTH + " levels, a number of more than " + MAX_NUMBER_CHARS
                        + " characters, or a value of more than " + MAX_CHARS);
    }

    private Object value() throws IOException {
        if (parser.currentTokenCount() - firstToken >= MAX_TOKENS) {
            throw new IllegalArgumentException(
                    "the JSON text has more than " + MAX_TOKENS + " names, values and brackets");
        }
        if (parser.currentLocation().getCharOffset() - firstChar > MAX_CHARS) {
            throw tooLarge();
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                parser.nextToken();
                yield value();
            }
            case FIELD_NAME, END_OBJECT -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                for (; !parser.hasToken(JsonToken.END_OBJECT); parser.nextToken()) {
                    String name = whole(parser.currentName());
                    parser.nextToken();
                    fields.put(name, value());
                }
                yield fields;
            }
            case START_ARRAY -> {
                List<Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value());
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
