package io.balsa.server.keyfiles;

import io.balsa.server.json.JsonReader;
import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;

/**
 * The text of an import, of any length, with its line numbers. It drops a byte-order mark at the start of a line,
 * where {@code cat} leaves those of the files that it joins. It waits for no input beyond the current line, since a
 * pipe may be slow.
 */
final class ImportText extends Reader {
    static final int END = -1;

    static final String NOT_TEXT =
            "this is not UTF-8 text; save it as UTF-8, or if it is a backup, use `balsa backup restore`";

    private static final char UNFILLED = '\uFFFF';

    private final Reader source;
    private final char[] buffer = new char[1 << 13];
    private int position;
    private int limit;
    private long line = 1;
    /** The character before {@link #position}. */
    private char last = '\n';

    ImportText(Reader source) {
        this.source = source;
    }

    /** The line of the next character, from 1 on. */
    long line() {
        return line;
    }

    /** The next character if {@code ahead} is 0, or the one after it, or {@link #END}. */
    int peek(int ahead) throws IOException {
        while (position + ahead >= limit) {
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            limit -= position;
            position = 0;
            Arrays.fill(buffer, limit, buffer.length, UNFILLED);
            try {
                int count = source.read(buffer, limit, buffer.length - limit);
                if (count < 0) {
                    return END;
                }
                limit += count;
            } catch (CharacterCodingException malformed) {
                // The reader does not say how much it decoded first, which the line of the error depends on.
                // Its next read fails again.
                int decoded = CharBuffer.wrap(buffer).toString().indexOf(UNFILLED, limit);
                if (decoded <= limit) {
                    throw malformed;
                }
                limit = decoded;
            }
        }
        return buffer[position + ahead];
    }

    /** Skips white space, and returns the next character, which stays. */
    int skipSpace() throws IOException {
        while (" \t\r\n\uFEFF".indexOf(peek(0)) >= 0) {
            take();
        }
        return peek(0);
    }

    /** The rest of a line that ends with LF, CR or both, without these. */
    String readLine() throws IOException {
        StringBuilder text = new StringBuilder();
        for (int next = read(); next != END && next != '\n'; next = read()) {
            if (next != '\r') {
                requireFits(text.append((char) next).length());
            } else if (peek(0) != '\n') {
                break;
            }
        }
        return text.toString();
    }

    @Override
    public int read() throws IOException {
        if (last == '\n' && peek(0) == '\uFEFF') {
            take();
        }
        return peek(0) == END ? END : take();
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        int count = 0;
        while (count < length && (count == 0 || (position < limit && last != '\n'))) {
            int next = read();
            if (next == END) {
                return END;
            }
            into[offset + count++] = (char) next;
        }
        return count;
    }

    private char take() {
        char next = buffer[position++];
        line += next == '\r' || (next == '\n' && last != '\r') ? 1 : 0;
        last = next;
        return next;
    }

    /** Rejects an entry that is too long for any key. */
    static void requireFits(int characters) {
        if (characters > JsonReader.MAX_CHARS) {
            throw new IllegalArgumentException(
                    "it has more than " + JsonReader.MAX_CHARS + " characters, so it is no line of an export");
        }
    }

    /** The source stays open. */
    @Override
    public void close() {}
}
