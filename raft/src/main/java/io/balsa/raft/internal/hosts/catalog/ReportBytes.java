package io.balsa.raft.internal.hosts.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.port.MemberMessages;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/**
 * Fits a report of {@link HostAgreement} into a message, although its roster names each former host. Earlier versions ignore a compressed report,
 * so only one that is too large for them is compressed.
 */
final class ReportBytes {
    private static final byte[] COMPRESSED = {'!', 'z'};
    private static final int MAX_TEXT_BYTES = 4 << 20;

    private ReportBytes() {}

    static byte[] encode(String report) {
        byte[] text = report.getBytes(UTF_8);
        if (text.length <= MemberMessages.MAX_BYTES) {
            return text;
        }
        try (InputStream message = new SequenceInputStream(
                new ByteArrayInputStream(COMPRESSED), new DeflaterInputStream(new ByteArrayInputStream(text)))) {
            return message.readAllBytes();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Throws an {@link IllegalArgumentException} if the message is malformed. */
    static String decode(byte[] message) {
        if (message.length < COMPRESSED.length || message[1] != COMPRESSED[1]) {
            return new String(message, UTF_8);
        }
        try (InputStream input = new InflaterInputStream(
                new ByteArrayInputStream(message, COMPRESSED.length, message.length - COMPRESSED.length))) {
            byte[] text = input.readNBytes(MAX_TEXT_BYTES);
            if (input.read() >= 0) {
                throw new IllegalArgumentException("it has more than " + MAX_TEXT_BYTES + " bytes");
            }
            return new String(text, UTF_8);
        } catch (IOException e) {
            throw new IllegalArgumentException("it is malformed: " + e, e);
        }
    }
}
