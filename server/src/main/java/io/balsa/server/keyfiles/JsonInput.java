package io.balsa.server.keyfiles;

import io.balsa.statemachine.StateLimit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Cuts UTF-8 of any length into lines or JSON values, each of a bounded size, and counts its lines. It checks no syntax inside a value; {@code
 * JsonReader} does that.
 */
final class JsonInput {
    static final int END = -1;

    /** The largest value has six times as many characters if all of them are escaped. */
    private static final long MAX_PIECE_BYTES = 8 * StateLimit.VALUE_BYTES.value();

    private static final int[] BYTE_ORDER_MARK = {0xEF, 0xBB, 0xBF};

    private final InputStream input;
    private final byte[] buffer = new byte[1 << 16];
    private int position;
    private int limit;
    private long line = 1;

    JsonInput(InputStream input) {
        this.input = input;
    }

    /** The line of the next byte, from 1 on. */
    long line() {
        return line;
    }

    /** A byte that is still to come, or {@link #END}, also if it is too far ahead. Reads no more than it needs, since a pipe may be slow. */
    int peek(int ahead) throws IOException {
        while (position + ahead >= limit) {
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            limit -= position;
            position = 0;
            int count = input.read(buffer, limit, buffer.length - limit);
            if (count <= 0) {
                return END;
            }
            limit += count;
        }
        return Byte.toUnsignedInt(buffer[position + ahead]);
    }

    private int read() throws IOException {
        int next = peek(0);
        if (next != END) {
            position++;
            line += next == '\n' ? 1 : 0;
        }
        return next;
    }

    /** Skips white space and byte-order marks, which {@code cat} also puts into the middle. Returns the next byte, which stays. */
    int skipSpace() throws IOException {
        while (true) {
            if (isSpace(peek(0))) {
                read();
            } else if (peek(0) == BYTE_ORDER_MARK[0]
                    && peek(1) == BYTE_ORDER_MARK[1]
                    && peek(2) == BYTE_ORDER_MARK[2]) {
                position += BYTE_ORDER_MARK.length;
            } else {
                return peek(0);
            }
        }
    }

    private static boolean isSpace(int character) {
        return character == ' ' || character == '\t' || character == '\r' || character == '\n';
    }

    /** Skips this character if it is the next one after white space. */
    boolean skip(char character) throws IOException {
        return skipSpace() == character && read() == character;
    }

    /** What comes before the first colon, up to some characters, with its white space. It stays in the input. */
    String peekToColon() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (int next = peek(0); next != END && next != ':' && text.size() < 80; next = peek(text.size())) {
            text.write(next);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    /** The rest of the line, without LF. */
    byte[] readLine() throws IOException {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        for (int next = read(); next != END && next != '\n'; next = read()) {
            add(piece, next);
        }
        return piece.toByteArray();
    }

    /** The next value, or the rest of the input if it is incomplete. */
    byte[] readValue() throws IOException {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        int depth = 0;
        boolean isInString = false;
        for (int next = skipSpace(); next != END; next = peek(0)) {
            if (depth == 0 && !isInString && ",:]}".indexOf(next) >= 0) {
                break;
            }
            add(piece, read());
            if (next == '"') {
                isInString = !isInString;
            } else if (isInString && next == '\\' && peek(0) != END) {
                add(piece, read());
            } else if (!isInString && (next == '{' || next == '[')) {
                depth++;
            } else if (!isInString && (next == '}' || next == ']') && --depth == 0) {
                break;
            }
        }
        return piece.toByteArray();
    }

    /** The rest of a line that ends with LF, CR or both, without these. */
    byte[] readTextLine() throws IOException {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        int next = read();
        for (; next != END && next != '\n' && next != '\r'; next = read()) {
            add(piece, next);
        }
        if (next == '\r' && peek(0) == '\n') {
            read();
        }
        return piece.toByteArray();
    }

    private static void add(ByteArrayOutputStream piece, int next) {
        requireFits(piece.size() + 1);
        piece.write(next);
    }

    /** Rejects a line or a value that is too long for any key. */
    static void requireFits(int bytes) {
        if (bytes > MAX_PIECE_BYTES) {
            throw new IllegalArgumentException(
                    "it has more than " + MAX_PIECE_BYTES + " bytes, so it is no line of an export");
        }
    }
}
