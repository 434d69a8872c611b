package io.balsa.raft.internal.network.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Compares the dates of certificates with the wall clock, as X.509 demands. */
final class CertificateDates {
    /** Operators should renew a certificate before this time is left, or before a part of its life is. */
    private static final Duration SOON = Duration.ofDays(30);

    /** Tools that renew certificates do it when a third of the life is left. */
    private static final int LAST_PART_OF_LIFE = 5;

    private CertificateDates() {}

    /** Only for the dates of the certificates that this package issues. */
    static Instant wallTime() {
        return Instant.now();
    }

    static Instant notBefore(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    static Instant notAfter(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** Why a certificate is not valid at this time; empty if it is. */
    static Optional<String> problem(X509Certificate certificate) {
        Instant now = Instant.now();
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            return Optional.of("expired on " + lastDay(certificate));
        } else if (now.isBefore(certificate.getNotBefore().toInstant())) {
            return Optional.of("is valid only from "
                    + certificate.getNotBefore().toInstant() + " on, and this machine's clock says "
                    + now.truncatedTo(ChronoUnit.SECONDS)
                    + "; check it, and the clock of the machine that issued the certificate");
        }
        return Optional.empty();
    }

    static boolean endsSoon(X509Certificate certificate) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration lastPart =
                Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(LAST_PART_OF_LIFE);
        Duration soon = lastPart.compareTo(SOON) < 0 ? lastPart : SOON;
        return Instant.now().plus(soon).isAfter(end);
    }

    /** For how long the certificate is still valid. */
    static Duration remaining(X509Certificate certificate) {
        return Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
    }

    /** The day, in UTC, on which the certificate expires. */
    static LocalDate lastDay(X509Certificate certificate) {
        return LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC);
    }
}
