package io.balsa.server;

import io.balsa.statemachine.session.UnicodeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads text as people save it. That is UTF-8, before which editors on Windows put a byte-order mark, or UTF-16 with such a mark, which {@code >} writes
 * in Windows PowerShell. The mark is no part of the text.
 */
public final class TextFiles {
    private static final String NOT_UTF_16 = " begins like UTF-16, but is not; save it as UTF-8";
    private static final Pattern LINE_END = Pattern.compile("\r?\n");

    private TextFiles() {}

    /**
     * The text of a file or a stream.
     *
     * @param what the text in the message
     * @throws IllegalArgumentException if it has another encoding. The message has at most one byte of the content
     */
    public static String decode(String what, byte[] content) {
        if (!isUtf16(content)) {
            return ByteOrderMark.cutFrom(UnicodeText.decode(what, content));
        }
        try {
            return StandardCharsets.UTF_16
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(what + NOT_UTF_16, e);
        }
    }

    /** The lines that hold something, without their ends. Spaces count only if there is nothing else, since a password may consist of them. */
    public static List<String> filledLines(String text) {
        List<String> lines =
                LINE_END.splitAsStream(text).filter(line -> !line.isEmpty()).toList();
        return lines.stream().allMatch(String::isBlank)
                ? lines
                : lines.stream().filter(line -> !line.isBlank()).toList();
    }

    /** A stream of any length in UTF-8. It is only converted if it is UTF-16, so the caller still checks the bytes, and skips a mark. */
    public static InputStream utf8(InputStream content) throws IOException {
        PushbackInputStream input = new PushbackInputStream(content, 2);
        byte[] start = input.readNBytes(2);
        input.unread(start);
        return isUtf16(start) ? new Encoded(new InputStreamReader(input, StandardCharsets.UTF_16.newDecoder())) : input;
    }

    private static boolean isUtf16(byte[] content) {
        return content.length >= 2
                && ((content[0] == (byte) 0xFF && content[1] == (byte) 0xFE)
                        || (content[0] == (byte) 0xFE && content[1] == (byte) 0xFF));
    }

    /** The characters of a reader in UTF-8. */
    private static final class Encoded extends InputStream {
        private final Reader reader;
        private final char[] characters = new char[1 << 13];
        private ByteArrayInputStream bytes = new ByteArrayInputStream(new byte[0]);

        Encoded(Reader reader) {
            this.reader = reader;
        }

        @Override
        public int read() throws IOException {
            fill();
            return bytes.read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            fill();
            return bytes.read(into, offset, length);
        }

        private void fill() throws IOException {
            if (bytes.available() > 0) {
                return;
            }
            try {
                int count = Math.max(0, reader.read(characters, 0, characters.length - 1));
                if (count > 0 && Character.isHighSurrogate(characters[count - 1])) {
                    characters[count++] = (char) reader.read();
                }
                bytes = new ByteArrayInputStream(new String(characters, 0, count).getBytes(StandardCharsets.UTF_8));
            } catch (CharacterCodingException e) {
                throw new IOException("the text" + NOT_UTF_16, e);
            }
        }
    }
}
