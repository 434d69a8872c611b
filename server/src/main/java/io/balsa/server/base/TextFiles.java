package io.balsa.server.base;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads text strictly: as UTF-8, unless a byte-order mark names another form of Unicode. The mark is dropped. */
public final class TextFiles {
    /** What a message says of a file in another encoding. */
    public static final String NOT_UTF_8 = "is not UTF-8; save it as UTF-8";

    private static final int MAX_MARK_BYTES = 4;
    private static final Pattern LINE_END = Pattern.compile("\r?\n");

    private TextFiles() {}

    /** The text of a stream. Bytes of another encoding cause a {@link java.nio.charset.CharacterCodingException}. */
    public static Reader open(InputStream content) throws IOException {
        // SnakeYAML looks for the mark in its first read, and a pipe may deliver less than that at once.
        return new YamlUnicodeReader(
                new SequenceInputStream(new ByteArrayInputStream(content.readNBytes(MAX_MARK_BYTES)), content));
    }

    /**
     * The text of a file.
     *
     * @param what the text in the message
     * @throws IllegalArgumentException if it has another encoding. The message has nothing of the content
     */
    public static String decode(String what, byte[] content) {
        StringWriter text = new StringWriter(content.length);
        try (Reader reader = open(new ByteArrayInputStream(content))) {
            reader.transferTo(text);
        } catch (IOException malformed) {
            throw new IllegalArgumentException(what + " " + NOT_UTF_8, malformed);
        }
        return text.toString();
    }

    /** The lines that hold something, without their ends. Spaces count only if there is nothing else, since a password may consist of them. */
    public static List<String> filledLines(String text) {
        List<String> lines =
                LINE_END.splitAsStream(text).filter(line -> !line.isEmpty()).toList();
        return lines.stream().allMatch(String::isBlank)
                ? lines
                : lines.stream().filter(line -> !line.isBlank()).toList();
    }
}
