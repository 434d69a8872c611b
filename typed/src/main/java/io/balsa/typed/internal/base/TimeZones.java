package io.balsa.typed.internal.base;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRulesException;

/** Reads what a JVM with other time zone data has written. Its zone may be unknown here. */
public final class TimeZones {
    private static final String PLACEHOLDER = "Etc/UTC";

    private TimeZones() {}

    /** Keeps the instant. The local time follows this JVM's rules, and an unknown zone becomes the written offset. */
    public static ZonedDateTime timeOf(String text) {
        int bracket = text.indexOf('[');
        OffsetDateTime time = OffsetDateTime.parse(bracket < 0 ? text : text.substring(0, bracket));
        try {
            return time.atZoneSameInstant(
                    bracket < 0 ? time.getOffset() : ZoneId.of(text.substring(bracket + 1, text.length() - 1)));
        } catch (ZoneRulesException _) {
            return time.toZonedDateTime();
        }
    }

    /** Keeps the ID. An unknown one gives a zone without rules. */
    public static ZoneId zoneOf(String id) {
        try {
            return ZoneId.of(id);
        } catch (ZoneRulesException _) {
            return withoutRules(id);
        }
    }

    /** The Javadoc of {@link ZoneId} promises such a zone for this very case, but only from deserialization. */
    private static ZoneId withoutRules(String id) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            try (ObjectOutputStream out = new ObjectOutputStream(bytes) {
                @Override
                public void writeUTF(String text) throws IOException {
                    super.writeUTF(text.equals(PLACEHOLDER) ? id : text);
                }
            }) {
                out.writeObject(ZoneId.of(PLACEHOLDER));
            }
            try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
                // The application's filter is meant for bytes from outside. These name only the JDK's own class.
                in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("java.time.*;!*"));
                return (ZoneId) in.readObject();
            }
        } catch (IOException | ClassNotFoundException e) {
            throw new UnfitValueException("this JVM does not know the time zone " + id, e, false);
        }
    }
}
