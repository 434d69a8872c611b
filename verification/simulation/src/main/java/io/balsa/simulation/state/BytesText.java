package io.balsa.simulation.state;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Bytes for people: as text if they are printable text, otherwise in hexadecimal. */
final class BytesText {
    private static final int LONGEST = 60;

    private BytesText() {}

    static String of(byte[] bytes) {
        String text = decoded(bytes);
        return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "… (" + bytes.length + " bytes)";
    }

    private static String decoded(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.codePoints().noneMatch(Character::isISOControl)) {
                return '"' + text + '"';
            }
        } catch (CharacterCodingException e) {
            // No text.
        }
        return "0x" + HexFormat.of().formatHex(bytes);
    }
}
