package io.balsa.server.json;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;

/** Writes maps, iterables, texts, numbers and booleans as JSON, in one line. */
public final class JsonWriter {
    private static final HexFormat HEX = HexFormat.of();

    /** The objects and arrays that are being written, the innermost first. */
    private final Deque<Open> open = new ArrayDeque<>();

    private StringBuilder json;
    /** The string that is being written, or null. */
    private String text;

    private int position;

    private static final class Open {
        private final Iterator<?> rest;
        private final boolean isObject;
        private final String end;
        private boolean hasItems;

        Open(Iterator<?> rest, boolean isObject, String end) {
            this.rest = rest;
            this.isObject = isObject;
            this.end = end;
        }
    }

    private JsonWriter() {}

    /**
     * Writes a value.
     *
     * @param value null, or a map, iterable, number or boolean; anything else is written as its text
     */
    public static String write(Object value) {
        return chunks("", Collections.singleton(value), "", Integer.MAX_VALUE).next();
    }

    /**
     * Writes values with commas between them, one chunk per call of {@code next}, so that the whole text is never in memory.
     *
     * @param before and {@code after} are written as they are
     * @param chunkChars the length of all chunks but the last one; a name or an escape may exceed it
     * @return at least one chunk
     */
    public static Iterator<String> chunks(String before, Iterable<?> values, String after, int chunkChars) {
        JsonWriter writer = new JsonWriter();
        writer.json = new StringBuilder(before);
        writer.open.push(new Open(values.iterator(), false, after));
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !writer.open.isEmpty();
            }

            @Override
            public String next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return writer.nextChunk(chunkChars);
            }
        };
    }

    private String nextChunk(int chunkChars) {
        while (!open.isEmpty() && json.length() < chunkChars) {
            if (text == null) {
                appendNext(open.element());
            } else {
                appendRestOfText(chunkChars);
            }
        }
        String chunk = json.toString();
        json = new StringBuilder();
        return chunk;
    }

    private void appendNext(Open container) {
        if (!container.rest.hasNext()) {
            json.append(open.pop().end);
            return;
        }
        if (container.hasItems) {
            json.append(',');
        }
        container.hasItems = true;
        Object next = container.rest.next();
        if (container.isObject) {
            Map.Entry<?, ?> field = (Map.Entry<?, ?>) next;
            beginText(field.getKey().toString());
            appendRestOfText(Integer.MAX_VALUE);
            json.append(':');
            next = field.getValue();
        }
        begin(next);
    }

    private void begin(Object value) {
        if (value instanceof Map<?, ?> map) {
            json.append('{');
            open.push(new Open(map.entrySet().iterator(), true, "}"));
        } else if (value instanceof Iterable<?> items) {
            json.append('[');
            open.push(new Open(items.iterator(), false, "]"));
        } else if (value == null || value instanceof Number || value instanceof Boolean) {
            json.append(value);
        } else {
            beginText(value.toString());
        }
    }

    private void beginText(String newText) {
        json.append('"');
        text = newText;
        position = 0;
    }

    private void appendRestOfText(int chunkChars) {
        for (; position < text.length() && json.length() < chunkChars; position++) {
            char c = text.charAt(position);
            switch (c) {
                case '"' -> json.append("\\\"");
                case '\\' -> json.append("\\\\");
                case '\n' -> json.append("\\n");
                case '\r' -> json.append("\\r");
                case '\t' -> json.append("\\t");
                default -> appendPlain(c);
            }
        }
        if (position == text.length()) {
            json.append('"');
            text = null;
        }
    }

    private void appendPlain(char c) {
        boolean isPrintableAscii = c >= ' ' && c <= '~';
        // A lone half of a surrogate pair can't be encoded in UTF-8; as an escape it can.
        if (!isPrintableAscii && (Character.isISOControl(c) || Character.isSurrogate(c) || changesItsSurroundings(c))) {
            json.append("\\u").append(HEX.toHexDigits(c));
        } else {
            json.append(c);
        }
    }

    /** Whether a character has no shape of its own. Some of them begin a line, or change the order in which a terminal shows others. */
    private static boolean changesItsSurroundings(char c) {
        int type = Character.getType(c);
        return type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR
                // No characters, which some readers refuse.
                || c >= '\uFFFE';
    }
}
