package io.balsa.spring.internal.jpa;

import java.math.BigDecimal;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Date;

/** What a database may do to a value that it stores. */
final class Rounding {
    private Rounding() {}

    static boolean isLargeObject(Object value) {
        return value instanceof Blob || value instanceof Clob;
    }

    /** Whether two values may differ without another writer. After a write, the snapshot has more digits than the column. */
    @SuppressWarnings("JavaUtilDate")
    static boolean mayBeStoredAs(Object written, Object stored) {
        if (written instanceof BigDecimal exact && stored instanceof BigDecimal rounded) {
            return exact.scale() > rounded.scale()
                    && exact.subtract(rounded).abs().compareTo(rounded.ulp()) < 0;
        }
        if (written instanceof Date exact && stored instanceof Timestamp rounded) {
            return mayBeStoredAs(Instant.ofEpochMilli(exact.getTime()), rounded.toInstant());
        }
        if (written instanceof Temporal exact
                && stored instanceof Temporal rounded
                && exact.isSupported(ChronoField.NANO_OF_SECOND)) {
            int nanos = rounded.get(ChronoField.NANO_OF_SECOND);
            Duration precision =
                    Duration.ofNanos(nanos == 0 ? 1_000_000_000 : nanos % 1_000_000 == 0 ? 1_000_000 : 1_000);
            return Duration.between(exact, rounded).abs().compareTo(precision) < 0;
        }
        return isLargeObject(written);
    }
}
